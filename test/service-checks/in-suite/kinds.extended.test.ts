/** Every kind of state, on the servers that `.ci/extended store-kinds` installs for each of its slices. */
import { describe, expect, test } from 'vitest'
import { NEW_REDIS_BIN } from '../../support/databases.ts'
import { startMongodb, startMysql, startPostgres, startRedis } from '../../support/real-databases.ts'
import { checkRoutes, createDatabase, FAILS } from './kinds/check.ts'
import { PASSWORD } from './support.ts'

const SERVERS = process.env['PETREL_TEST_SERVERS']
const STARTERS = {
  postgres: () => startPostgres(PASSWORD),
  mysql: startMysql,
  mongodb: startMongodb,
  redis: () => startRedis(PASSWORD, NEW_REDIS_BIN),
}

async function check(store: keyof typeof STARTERS, variables: Record<string, string>, file: string = store) {
  return await checkRoutes(file, await createDatabase(await STARTERS[store]()), variables)
}

describe.runIf(SERVERS === 'newest')('on the newest servers', () => {
  test.each([
    // With a link, no statement of unknown effect gets a trial. A temporary table needs a pool with one session.
    ['postgres', { SKIPPED_KINDS: 'foreign_table,dblink,temporary_table' }],
    ['postgres', { KINDS: 'temporary_table,foreign_table,dblink' }],
    ['mysql', { SKIPPED_KINDS: 'temporary_table' }],
    ['mysql', { KINDS: 'temporary_table' }],
    ['mongodb', {}],
    ['redis', {}],
  ] as const)('only the correct route passes on %s with %j', async (store, variables) => {
    const results = Object.entries(await check(store, variables))
    const unnoticed = results.filter(([, result]) => result !== FAILS && !result.includes(':'))
    // The control cannot be raced with a route that may write anything and cannot be repeated.
    expect(unnoticed).toEqual([['control', expect.stringMatching(/^(?:passed|partly checked)$/)]])
  })

  test('composite keys are no schema change, and a trigger that MySQL refuses gets advice', async () => {
    const trigger = expect.stringContaining('log_bin_trust_function_creators')
    expect(await check('mysql', {}, 'mysql-routes')).toEqual({ first: 'passed', second: 'passed', trigger })
  })
})

test.runIf(SERVERS === 'oldest').each([
  ['postgres', 'materialized_view'],
  ['mysql', 'trigger'],
  ['mongodb', 'view'],
  ['redis', 'hash'],
] as const)('the oldest supported %s is checked', async (store, kind) => {
  expect(await check(store, { KINDS: kind })).toEqual({ control: 'passed', [kind]: FAILS })
})

describe.runIf(SERVERS === 'others')('on other servers', () => {
  test('PostgreSQL 13 is named as too old', async () => {
    expect(await check('postgres', { KINDS: 'text' })).toMatchObject({ text: 'old server: PostgreSQL 14' })
  })

  test('the sequences and histories of MariaDB are named', async () => {
    expect(await check('mysql', { KINDS: 'sequence,history' })).toEqual({
      control: 'passed',
      sequence: 'uncopied state: the sequence kind_sequence',
      history: 'uncopied state: the history of a system-versioned table',
    })
  })
})
