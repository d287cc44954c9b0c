/** Counts the work of a check, and shows that its shortcuts keep the verdict. */
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { PostgresDatabase } from '../../../stores/databases/postgres/relay/database.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { checkOut } from './checkout.ts'
import { PASSWORD, sql } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  const open = (name: string, options = {}) =>
    checkOut('mature', server(), { command: ['node', `costs/${name}.mjs`], ...options })

  test('does not read an unused table for each request', async () => {
    expect(await open('tables').check()).toMatchObject({ code: 0 })
    const [{ scans }] = await sql(
      `${server()}/postgres`,
      "SELECT pg_stat_get_numscans('unused'::regclass)::int AS scans",
    )
    // The test has 21 requests, and each needs the rows before and after it.
    expect(scans).toBeGreaterThan(0)
    expect(scans).toBeLessThan(8)
  })

  test('sees the rows that psql has written between two requests', async () => {
    const { findings } = await open('tables').check([], { PSQL: join(POSTGRES_BINS[0]!, 'psql') })
    expect(findings).toEqual(['race: POST /seats || POST /seats'])
  })

  test('refuses a large database without reading it', async () => {
    expect(await open('tables').check([], { LARGE: '1' })).toMatchObject({
      code: 2,
      suite: 'passed',
      obstacles: ['large database'],
    })
    expect(await sql(`${server()}/postgres`, "SELECT pg_stat_get_numscans('large'::regclass)::int AS n")).toEqual([
      { n: 0 },
    ])
  })

  test('reads only the written tables of a copy, until a full comparison shows another write', async () => {
    await sql(`${server()}/postgres`, 'CREATE DATABASE small')
    await sql(`${server()}/small`, 'CREATE TABLE named (n int); CREATE TABLE unnamed (n int)')
    const { hostname: host, port, username: user } = new URL(server())
    const database = new PostgresDatabase({
      kind: 'postgres',
      host,
      port: Number(port),
      user,
      password: PASSWORD,
      database: 'small',
    })
    onTestFinished(() => database.dropCopy().then(() => database.disconnect()))
    const image = await database.image()
    const copy = await database.copy()
    const tracker = await copy.load(image, 1_000_000, 1000, 10)
    const listChanged = async () => Object.keys((await tracker.changes()).tables)
    expect(await copy.confirmWrites()).toBe(true)

    await sql(`${server()}/${copy.name}`, 'INSERT INTO named VALUES (1); INSERT INTO unnamed VALUES (1)')
    copy.written.add(new Set(['named']))
    expect(await listChanged()).toEqual(['named'])
    expect(await copy.confirmWrites()).toBe(false)
    await tracker.reset()
    await sql(`${server()}/${copy.name}`, 'INSERT INTO unnamed VALUES (1)')
    expect(await listChanged()).toEqual(['unnamed'])
  })

  test('passes a route that stores the whole seconds of its database', async () => {
    expect(await open('clock').check()).toMatchObject({ code: 0, findings: [] })
  })

  test.skipIf(PACKAGES === undefined)('hashes passwords at their full cost only for the tests', async () => {
    const costs = open('passwords', { packages: PACKAGES })
    expect(await costs.check()).toMatchObject({ code: 0, suite: 'passed' })
    expect(JSON.parse(costs.read('full-hashes.json'))).toEqual({
      bcrypt: 2,
      bcryptjs: 2,
      argon2: 2,
      scrypt: 2,
      pbkdf2: 2,
    })
  })
})
