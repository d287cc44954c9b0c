import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { describe, expect, test } from 'vitest'
import { shellWords } from '../../../nodejs/helpers/command-line.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { NODE_TEST, PASSWORD, project, RACE, sql } from './support.ts'

const STATE =
  'SELECT n, (SELECT count(*)::int FROM sales) AS sales, last_value::int AS sequence FROM stock, sales_id_seq'

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  test('a finding has its line and a command that repeats it, holds no secret, and can be accepted', async () => {
    const shop = await project(server())
    const variables = { HAZARD: 'secret' }
    const { code, stdout } = await shop.start(['test', '--', ...NODE_TEST], variables).ended
    expect(code).toBe(1)
    expect(stdout).toMatch(/hazards\.cjs:\d+/)
    const reports = readdirSync(join(shop.folder, 'petrel-reports'), { recursive: true, withFileTypes: true })
    const written = reports
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
    expect(written.join()).toContain('[secret-')
    for (const secret of [PASSWORD, '4f9a2c7e1b']) expect(stdout + written.join()).not.toContain(secret)

    const repeat = shellWords(/npx petrel (test .*--finding.*)/.exec(stdout)![1]!)
    expect(await shop.start(repeat, variables).ended).toMatchObject({ code: 1, stdout: expect.stringContaining(RACE) })
    expect(await shop.start(['accept']).ended).toMatchObject({ code: 0 })
    const accepted = await shop.start(['test', '--', ...NODE_TEST], variables).ended
    expect(accepted).toMatchObject({ code: 0, stdout: expect.stringContaining('Only simulation checks') })
    expect(await shop.copies()).toBe(0)
  })

  test.each(['SIGKILL', 'SIGINT'] as const)(
    '%s during a trial leaves only what the test has written',
    async (signal) => {
      const shop = await project(server())
      const { child, ended } = shop.start(['test', '--', ...NODE_TEST], { HAZARD: 'half-done' })
      const sessions = (condition: string) =>
        sql(`${server()}/postgres`, `SELECT FROM pg_stat_activity WHERE datname LIKE 'petrel%' AND ${condition}`)
      await expect.poll(() => sessions("query LIKE 'INSERT INTO sales (note) V%'")).not.toEqual([])
      child.kill(signal)
      expect((await ended).code).toBe(signal === 'SIGINT' ? 130 : null)
      await expect.poll(() => sessions('true')).toEqual([])
      expect(await sql(shop.url, STATE)).toEqual([{ n: 49, sales: 1, sequence: 1 }])
      if (signal === 'SIGKILL') expect((await shop.check('half-done')).findings).toEqual(['half done: POST /take'])
      expect(await shop.copies()).toBe(0)
    },
  )

  test('a suite that fails on its own is no pass, and its output is shown', async () => {
    const { code, stdout, stderr } = await (
      await project(server())
    ).start(['test', '--', ...NODE_TEST], { HAZARD: 'failing' }).ended
    expect(code).toBe(2)
    expect(stdout).toContain('the tests fail on their own')
    expect(stderr).toContain('the test is wrong')
  })

  test('a route that the time budget has cut off is no pass', async () => {
    const { code, record } = await (await project(server())).check('pair', NODE_TEST, ['--time-budget', '1ms'])
    const cutOff = { status: 'not checked', gaps: [{ reason: 'not finished' }] }
    expect([code, record.routes]).toMatchObject([2, [cutOff, cutOff]])
  })

  test.runIf(EXTENDED)('an excluded route and ignored data do not fail', async () => {
    const shop = await project(server())
    const { code, record } = await shop.check('pair', NODE_TEST, ['--exclude', '* /label'])
    expect([code, record.routes!.map(({ status }) => status)]).toEqual([0, ['excluded', 'passed']])
    writeFileSync(join(shop.folder, 'petrel-test.json'), '{ "ignore": ["sales"] }')
    expect(await shop.check('half-done')).toMatchObject({ code: 0 })
    writeFileSync(join(shop.folder, 'petrel-test.json'), '{ "ignored": [] }')
    expect(await shop.start(['test', '--', 'node']).ended).toMatchObject({ code: 64 })
  })

  test.runIf(EXTENDED)('another program may be connected to the database', async () => {
    const shop = await project(server())
    const stranger = new pg.Client(shop.url)
    await stranger.connect()
    expect(await shop.check('race').finally(() => stranger.end())).toMatchObject({
      suite: 'passed',
      findings: [RACE],
    })
  })

  test.runIf(EXTENDED)('a role without the right to copy is told the grant', async () => {
    const shop = await project(server())
    await sql(shop.url, `CREATE ROLE plain LOGIN PASSWORD '${PASSWORD}' IN ROLE pg_read_all_data, pg_write_all_data`)
    const ENCODED_ADDRESS = Buffer.from(shop.url.replace('//postgres', '//plain')).toString('hex')
    const { code, suite, record } = await shop.check('race', NODE_TEST, [], { ENCODED_ADDRESS })
    expect([code, suite, record.problems.join()]).toEqual([
      2,
      'passed',
      expect.stringContaining('ALTER ROLE "plain" CREATEDB'),
    ])
  })

  test('a server that the tests start is checked, although a script replaces NODE_OPTIONS', async () => {
    const result = await (
      await project(server())
    ).check('', ['sh', '-c', 'NODE_OPTIONS=--no-warnings node starts-server.cjs'])
    expect(result, `${result.stderr}`).toMatchObject({ suite: 'passed', findings: [RACE] })
  })
})
