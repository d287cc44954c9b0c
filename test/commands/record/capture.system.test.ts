import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { problemTexts } from '../../../commands/record/gaps.ts'
import { databasesOf } from '../../../commands/record/record.ts'
import { type Capture, captureCommand } from '../../../commands/record/run-command.ts'
import { installInto } from '../../cli/support/projects.ts'
import { PASSWORD, project, sql, startPetrel } from '../../service-checks/in-suite/support.ts'
import { spawnSync } from '../../support/child-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const HABITS = join(ROOT, 'test/commands/record/fixtures/habits.cjs')
const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']

describe.skipIf(POSTGRES_BINS.length === 0)('petrel record', { timeout: 300_000 }, () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  async function capture(...habits: string[]): Promise<Capture> {
    vi.stubEnv('ENCODED_ADDRESS', Buffer.from((await project(server())).url).toString('hex'))
    onTestFinished(() => void vi.unstubAllEnvs())
    const order = { databases: undefined, allowsRemote: false, environments: [], needsSchema: true }
    const result = await captureCommand(
      [process.execPath, '--no-warnings', HABITS, ...habits],
      order,
      async (seen) => seen,
    )
    expect(result.capture.exitCode).toBe(0)
    return result.capture
  }

  test('logs in to a given database with the password of a variable', async () => {
    const { url } = await project(server())
    vi.stubEnv('ENCODED_ADDRESS', Buffer.from(url).toString('hex'))
    onTestFinished(() => void vi.unstubAllEnvs())
    const database = [url.replace(`:${PASSWORD}@`, '@')]
    const databases = databasesOf({ output: 'journeys', fixtures: true, database })
    const problemsWith = async (variables: Record<string, string>) => {
      const order = { databases, allowsRemote: false, environments: [variables], needsSchema: false }
      const command = [process.execPath, '--no-warnings', HABITS, 'raw-request']
      const { capture: seen } = await captureCommand(command, order, async (all) => all)
      return seen.problems.map(({ kind }) => kind)
    }
    expect(await problemsWith({})).toContain('unreadable database')
    expect(await problemsWith({ ANY_NAME: url })).toEqual([])
  })

  test("captures what was sent, and counts the requests that are not the tests' or have no end", async () => {
    const habits = [
      'app-per-test',
      'late-fake',
      'ack-first',
      'raw-request',
      'mail',
      'events',
      'own-transaction',
      'commit-last',
      'proxy',
      'job',
    ]
    const { streams, omissions, problems, initialRows } = await capture(...habits)
    const byPath = Object.fromEntries(streams.flat().map((exchange) => [exchange.target, exchange]))
    expect(Object.keys(byPath).sort().join(' ')).toBe(
      '/a /b /c /committed /during-job /hook /invitations /locking /orders /proxied /raw',
    )
    expect([omissions, problems]).toEqual([['sent by the service', 'no complete response'], []])
    expect(String(byPath['/hook']!.body)).toBe('first second')
    expect(byPath['/raw']).toMatchObject({ fakedMs: 5000, isFromSuite: true, changedRows: true })
    expect(byPath['/raw']!.headers.join(' ')).toContain('host,blue.shop.test if-none-match,* x-role,buyer x-role,staff')
    expect(Object.keys(byPath['/raw']!.program.firstVariables)).toEqual(['ENCODED_ADDRESS'])
    expect(byPath['/invitations']).toMatchObject({ mails: ['Subject: Hi\r\n\r\n.token\r\n'], changedRows: false })
    expect(byPath['/during-job']!.changedRows).toBe(false)
    expect(['/a', '/b', '/c', '/raw'].map((path) => byPath[path]!.isConcurrent)).toEqual([true, true, true, false])
    // The lock and the proxy belong to the recorded thread, which must keep running while the rows are read.
    expect([byPath['/locking']!.changedRows, byPath['/proxied']!.changedRows]).toEqual([true, true])
    expect(byPath['/locking']!.rowsBefore!.postgres!.tables['stock']).toBe(initialRows![0]!.postgres!.tables['stock'])
  })

  test('names an open transaction, a lock and a mocked login, each with the way out', async () => {
    const { streams, problems } = await capture('rollback', 'held-lock', 'mocked-login')
    expect(streams.flat().map(({ recordedWith }) => recordedWith)).toEqual(['open transaction', undefined, 'mocks'])
    expect(problemTexts(problems)).toEqual([
      expect.stringMatching(/lock timeout\. A test keeps a table locked/),
      expect.stringMatching(/^1 request ran inside a transaction that a test had opened.*let the tests commit/),
      expect.stringMatching(
        /^requests called mocks: userOf at \S+habits\.cjs:\d+ \(1 request\).*replaces the login.*petrel test/,
      ),
    ])
  })

  test("leaves out the schemas of the suite's other workers", async () => {
    const { streams, schemas } = await capture('own-schema')
    expect(Object.keys(streams[0]![0]!.fixtures!.postgres!.tables)).toEqual(['stock', 'worker_1.sales'])
    expect(schemas).toMatchObject([
      { schema: 'worker_1', text: expect.stringMatching(/^(?![^]*worker_2)[^]*TABLE worker_1\.sales/) },
    ])
  })

  test('writes a check without secrets, which finds the race, and keeps its schema up to date', async () => {
    const { url } = await project(server())
    const folder = temporaryFolder({
      'package.json': '{ "type": "module", "scripts": { "start": "node server.mjs" } }',
      'server.mjs': SERVICE,
      'suite.mjs': SUITE,
    })
    installInto(folder)
    symlinkSync(join(ROOT, 'node_modules/pg'), join(folder, 'node_modules/pg'))
    const variables = { DATABASE_URL: url, API_TOKEN: 'planted-7c1f9a2e4b', UNRELATED: 'planted-other' }
    const record = async (): Promise<string> =>
      (await startPetrel(folder, ['record', '--', 'node', 'suite.mjs'], variables).ended).stderr
    const read = (name: string): string => readFileSync(join(folder, 'journeys', name), 'utf8')
    expect(await record()).toMatch(
      /wrote journeys.check\.mjs\. The service starts[^]*stand-ins in "env": API_TOKEN\.[^]*run: node journeys.check\.mjs/,
    )
    expect(read('check.mjs') + read('schema.postgres.sql')).not.toMatch(new RegExp(`planted|UNRELATED|${PASSWORD}`))
    expect(read('check.mjs')).toMatch(/STEP: '2'[^]*checkJourneys/)
    const { status, stdout } = spawnSync(process.execPath, ['journeys/check.mjs'], {
      cwd: folder,
      encoding: 'utf8',
      timeout: 240_000,
    })
    expect([status, stdout]).toEqual([1, expect.stringContaining('race: POST /take || POST /take')])

    writeFileSync(join(folder, 'journeys/check.mjs'), '// mine')
    await sql(url, 'ALTER TABLE stock ADD colour text')
    await record()
    expect([read('check.mjs'), read('schema.postgres.sql')]).toEqual([
      '// mine',
      expect.stringContaining('colour text'),
    ])
  })

  const jest = ['node', 'node_modules/jest/bin/jest.js', '--config={"testRegex":"entries.spec","transform":{}}']
  test
    .skipIf(PACKAGES === undefined)
    .each([
      ...['inject-promise', 'inject-callback', 'hono-request', 'next', 'trpc', 'postgres-js'].map(
        (entry) => [entry, ['node', 'entries.mjs']] as const,
      ),
      ...['hono-request', 'next'].map((entry) => [entry, jest] as const),
    ])('records %s with its rows, under %j', async (HAZARD, command) => {
    const { folder, start } = await project(server(), PACKAGES)
    const { code, stderr } = await start(['record', '--no-check', '--trpc-path', '/', '--', ...command], { HAZARD })
      .ended
    expect([code, stderr]).toEqual([0, expect.stringMatching(/recorded [12] requests? to 1 route/)])
    const file = readdirSync(join(folder, 'journeys')).find((name) => name.startsWith('post-take'))!
    const { requests, fixtures } = JSON.parse(readFileSync(join(folder, 'journeys', file), 'utf8'))
    expect(requests[0]).toMatchObject({ path: '/take', json: { count: 2 }, changedRows: true })
    expect(fixtures).toHaveProperty('postgres')
  })
})

const SERVICE = `import { createServer } from 'node:http'
import pg from 'pg'
export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const take = async () => db.query('UPDATE stock SET n = $1', [(await db.query('SELECT n FROM stock')).rows[0].n - process.env.STEP])
export const server = createServer(({ headers }, response) => {
  if (headers['x-token'] !== process.env.API_TOKEN) return response.writeHead(401).end()
  take().then(() => response.end(), () => response.writeHead(500).end())
}).listen(process.env.PORT, '127.0.0.1')`

const SUITE = `import { once } from 'node:events'
Object.assign(process.env, { STEP: '2', PORT: '0' })
const { server } = await import('./server.mjs')
if (!server.listening) await once(server, 'listening')
await fetch('http://127.0.0.1:' + server.address().port + '/take', { method: 'POST', headers: { 'x-token': process.env.API_TOKEN } })
process.exit(0)`
