/** A route ends as FAIL or UNKNOWN whichever kind of state has its race, and other routes are not affected. */
import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { describe, expect, test } from 'vitest'
import { MONGODB_BIN, MYSQL_BINS, NEW_REDIS_BIN, POSTGRES_BINS } from '../../support/databases.ts'
import { sharedServer, startMongodb, startMysql, startPostgres, startRedis } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { checkRoutes, createDatabase, FAILS } from './kinds/check.ts'
import { PASSWORD, sql } from './support.ts'

async function checkKinds(store: string, serverUrl: string, expected: Record<string, string>) {
  const { control, ...results } = await checkRoutes(store, await createDatabase(serverUrl), {
    KINDS: Object.keys(expected).join(),
  })
  expect(control).toBe('passed')
  return results
}

describe.skipIf(POSTGRES_BINS.length === 0)('on PostgreSQL', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  test('state outside tables is named', async () => {
    const expected = {
      json_cast: FAILS,
      large_object: 'uncopied state: large objects',
      sequence: 'uncopied state: the position of a sequence',
      dynamic_large_object: 'uncopied state: the catalog pg_largeobject',
    }
    expect(await checkKinds('postgres', server(), expected)).toEqual(expected)
  })

  test('no trial writes through a link', async () => {
    const url = await createDatabase(server())
    expect(await checkRoutes('postgres', url, { KINDS: 'foreign_table,dblink' })).toEqual({
      control: 'passed',
      foreign_table: 'uncopied state: the foreign table kind_foreign_table',
      dblink: 'server-wide: dblink',
    })
    expect(await sql(url, 'TABLE kind_dblink UNION ALL TABLE kind_foreign_table')).toEqual([{ n: 1 }, { n: 1 }])
  })

  test('ordinary features are copied, and a repetition must write the values of its original', async () => {
    expect(await checkRoutes('postgres-routes', await createDatabase(server()))).toEqual({
      cached_sequence: 'passed',
      always_trigger: 'passed',
      publication: 'passed',
      purchase: FAILS,
      refresh: 'passed',
      other_value: 'other values: db/fees.amount',
      generated_values: 'passed',
    })
  })

  const realDump = join(POSTGRES_BINS[0] ?? '', 'pg_dump')
  test.each([
    ['is unusable', 'echo nonsense', {}],
    [
      'is newer than the server',
      `echo 'SET transaction_timeout = 0;'; exec ${realDump} "$@"`,
      { STRANGER: join(POSTGRES_BINS[0] ?? '', 'psql') },
    ],
  ])('a database with the setting of a module is copied if pg_dump %s', async (_, script, variables) => {
    const binaries = temporaryFolder({ pg_dump: `#!/bin/sh\n${script}\n` })
    chmodSync(join(binaries, 'pg_dump'), 0o755)
    const url = await createDatabase(server())
    await sql(url, `ALTER DATABASE ${new URL(url).pathname.slice(1)} SET pg_trgm.similarity_threshold = 0.2`)
    const results = await checkRoutes('postgres-template', url, { PETREL_POSTGRES_BIN: binaries, ...variables })
    expect(results).toEqual({ use: 'passed' })
  })
})

test.skipIf(MYSQL_BINS.length === 0)('on MySQL, a table of another engine is named', async () => {
  const expected = { csv: FAILS, merge: expect.stringMatching(/^uncopied state: the MRG_MyISAM table kind_merge/i) }
  expect(await checkKinds('mysql', await startMysql(), expected)).toEqual(expected)
})

test.skipIf(MONGODB_BIN === '')('on MongoDB, a time series is checked', async () => {
  const expected = {
    time_series: FAILS,
    stored_script: 'uncopied state: the collection system.js',
    index: 'uncopied state: a new index of kind_index',
  }
  expect(await checkKinds('mongodb', await startMongodb(), expected)).toEqual(expected)
})

describe.skipIf(NEW_REDIS_BIN === '')('on Redis', () => {
  test('a type that cannot be read is named', async () => {
    const expected = {
      bitmap: FAILS,
      vector_set: 'uncopied state: the vectorset key kind_vector_set',
      scripted_vector_set: 'uncopied state: the vectorset key kind_scripted_vector_set',
      consumer_group: 'uncopied state: a consumer group',
    }
    expect(await checkKinds('redis', await startRedis(PASSWORD, NEW_REDIS_BIN), expected)).toEqual(expected)
  })

  test('fields have lifetimes, and the copy is removed without FLUSHDB', async () => {
    const url = await startRedis(PASSWORD, NEW_REDIS_BIN, '--rename-command', 'FLUSHDB', '')
    expect(await checkRoutes('redis-routes', url, {}, [])).toEqual({ invite: FAILS, lease: 'passed' })
    const redis = new Redis(url)
    const keyspace = await redis.info('keyspace').finally(() => redis.disconnect())
    expect(keyspace.match(/^db\d+/gm)).toEqual(['db0'])
  })
})
