import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { EXTENDED, sample, sized } from '../../support/extended.ts'
import { sharedServer, startMongodb, startMysql, startPostgres, startRedis } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { query, runSideBySide } from './side-by-side.ts'
import { PASSWORD, RACE } from './support.ts'

const PASSES = { code: 0, suite: 'passed' }
const FINDS_RACE = { suite: 'passed', findings: [RACE], obstacles: [] }
const skips = (obstacle: string) => ({ code: 2, suite: 'passed', obstacles: [obstacle] })

const SCHEMA_CHOICES = [
  ["SELECT set_config('search_path', $1, false), set_config('TimeZone', 'UTC', false)", ['own']],
  ['SELECT enter()'],
  ["DO $$ BEGIN EXECUTE 'SET search_path = own'; END $$"],
  ["BEGIN; SET SCHEMA 'own'; SAVEPOINT one; SET search_path = public; ROLLBACK TO one; COMMIT"],
  ["UPDATE pg_settings SET setting = 'own' WHERE name = 'search_path'"],
]
const OTHER_SETTINGS = [
  ['SELECT set_config($1, $2, false)', ['app.tenant', "o'neil"]],
  ["SET TIME ZONE 'Asia/Tokyo'; SET lock_timeout = '1min'"],
  ['DO $$ BEGIN LISTEN "Sales"; END $$'],
  ['PREPARE one AS SELECT 1'],
  ['BEGIN ISOLATION LEVEL SERIALIZABLE; COMMIT'],
  ['SET ROLE postgres'],
]
const UNMOVABLE = [
  'CREATE TEMP TABLE scratch ()',
  'SELECT pg_advisory_lock_shared(1)',
  'DECLARE one CURSOR WITH HOLD FOR SELECT 1',
]

function breakPgDump() {
  const folder = temporaryFolder({ pg_dump: '#!/bin/sh\necho broken\n' })
  chmodSync(join(folder, 'pg_dump'), 0o755)
  return { PETREL_POSTGRES_BIN: folder }
}

const seed = Number(process.env['PETREL_TEST_SEED'] ?? 1)
const mixes = await fc.sample(fc.shuffledSubarray(OTHER_SETTINGS, { minLength: 3 }), { seed, numRuns: sized(2, 10) })

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test leaves what a plain run leaves', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  let databases = 0

  async function checkUnharmed(file: string, setUp: string, options = {}) {
    const { result, plain, checked } = await runSideBySide(server(), file, setUp, options)
    expect([result.suite, checked], `${result.stderr}`).toEqual(['passed', plain])
    return result
  }

  const checkSessions = (statements: unknown[], hasPgDump: boolean) =>
    checkUnharmed('sessions', 'mix', {
      variables: { STATEMENTS: JSON.stringify(statements), ...(!hasPgDump && breakPgDump()) },
    })

  test.each([...mixes.entries()])('with mix %i of the ways to set up a session', async (at, settings) => {
    const statements = [SCHEMA_CHOICES[at % SCHEMA_CHOICES.length], ...settings]
    expect(await checkSessions(statements, at % 2 === 1)).toMatchObject(FINDS_RACE)
  })

  test.each(sample(UNMOVABLE, 1))('without pg_dump, by refusing a session that has run %s', async (sql) => {
    expect(await checkSessions([[sql]], false)).toMatchObject(skips('session state'))
  })

  test.runIf(EXTENDED)('with pg_dump, by closing no session', async () => {
    expect(await checkSessions([[UNMOVABLE.join(';')]], true)).toMatchObject(FINDS_RACE)
  })

  test.runIf(EXTENDED)('if a request changes a setting of its session', async () => {
    expect(await checkUnharmed('sessions', 'setting-in-request')).toMatchObject(FINDS_RACE)
  })

  test.each<[string, object]>([
    ['message-port', skips('process')],
    ['role-in-function', skips('shared object')],
    ['open-files', PASSES],
    ...sized<[string, object][]>(
      [],
      [
        ['enum-and-cached-sequence', FINDS_RACE],
        ['shared-memory', skips('process')],
        ['channel-in-thread', PASSES],
        ['handle-stream', PASSES],
        ['extra-pipe', skips('process')],
        ['event-stream', PASSES],
        ['pooled-smtp', { obstacles: [] }],
      ],
    ),
  ])('with the set-up %s', async (setUp, expected) => {
    expect(await checkUnharmed('effects', setUp)).toMatchObject(expected)
  })

  test.runIf(EXTENDED)('except for one role that only a trial creates, which is named', async () => {
    const { result, checked } = await runSideBySide(server(), 'effects', 'role-on-error')
    expect(checked.newServerObjects).toBe(1)
    expect(result.record.problems.join()).toMatch(/the role tenant_\w+ changed on the server/)
  })

  test.each(['buffer', 'timed-buffer'])('except for the flush of a %s, which is withheld', async (setUp) => {
    const { result, plain, checked } = await runSideBySide(server(), 'effects', setUp)
    expect(checked.calls).toEqual(plain.calls.filter((call) => !/meter|used/.test(call)))
    expect(result.suite, `${result.stderr}`).toBe('passed')
    expect(result.outcome.withheldCalls).toEqual([expect.stringMatching(/^POST 127.0.0.1:\d+\/v1\/meter\/\*$/)])
  })

  test.skipIf(MYSQL_BINS.length === 0)('on MySQL', async () => {
    const mysql = await startMysql()
    const newDatabase = async () => {
      await query(`${mysql}/mysql`, `CREATE DATABASE shop${++databases}`)
      return `${mysql}/shop${databases}`
    }
    expect(await checkUnharmed('stores', 'mysql', { newDatabase })).toMatchObject(FINDS_RACE)
  })

  test.skipIf(MONGODB_BIN === '')('on MongoDB', async () => {
    const mongodb = await startMongodb()
    expect(
      await checkUnharmed('stores', 'mongodb', { newDatabase: async () => `${mongodb}/shop${++databases}` }),
    ).toMatchObject(FINDS_RACE)
  })

  test.skipIf(REDIS_BIN === '').each([
    ['0', FINDS_RACE],
    ['450', skips('memory limit')],
  ])('on Redis with a memory limit and %s large keys', async (LARGE_KEYS, expected) => {
    const newDatabase = async () => {
      const url = `${await startRedis(PASSWORD)}/0`
      await query(url, 'CONFIG SET maxmemory 8mb')
      await query(url, 'CONFIG SET maxmemory-policy allkeys-lru')
      return url
    }
    expect(await checkUnharmed('stores', 'redis', { newDatabase, variables: { LARGE_KEYS } })).toMatchObject(expected)
  })

  test.each(
    sample<[string, object]>(
      [
        ['unused-virtual-tables', FINDS_RACE],
        ['contentless', skips('embedded database')],
        ['full-text-triggers', FINDS_RACE],
        ['pragma-in-request', FINDS_RACE],
      ],
      2,
    ),
  )('on SQLite with %s', async (setUp, expected) => {
    expect(await checkUnharmed('stores', setUp)).toMatchObject(expected)
  })
})
