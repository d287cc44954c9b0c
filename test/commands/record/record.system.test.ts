import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { createConnection } from 'mysql2/promise'
import { Client } from 'pg'
import { describe, expect, test, vi } from 'vitest'
import { checkJourneys, type Database, mongodb, mysql, postgres } from '../../../runner/testing/index.ts'
import { endedBy, petrel } from '../../cli/support/petrel.ts'
import { reportOf, useVerboseReports } from '../../service-checks/script/support.ts'
import { startPetrel } from '../../service-checks/in-suite/support.ts'
import { ROOT } from '../../support/compiler.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { reservePorts } from '../../support/ports.ts'
import { startMongodb, startMysql, startPostgres } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const APPS = join(ROOT, 'test/service-checks/journeys/apps')
const NODE = process.execPath

function journeysIn(folder: string): Record<string, string> {
  const path = join(folder, 'journeys')
  return Object.fromEntries(readdirSync(path).map((name) => [name, readFileSync(join(path, name), 'utf8')]))
}

/** A program that serves, sends its own requests with `post`, and then runs `end`. */
function program(requests: string, end = 'server.close()'): string {
  return `const server = require('node:http').createServer((request, response) => {
      request.resume().on('end', () => response.writeHead(201, { 'content-encoding': 'gzip' }).end(require('node:zlib').gzipSync('{"id":"a1b2c3d4e5"}')))
    }).listen(0, '127.0.0.1', async () => {
      const post = (path, body) => fetch('http://127.0.0.1:' + server.address().port + path, { method: 'POST', body }).then((one) => one.text())
      ${requests}
      server.closeAllConnections()
      ${end}
    })`
}

describe('petrel record', () => {
  test("keeps the command's output and exit code, and no raw recording", () => {
    const requests =
      "await post('/notes'); await post('/notes/a1b2c3d4e5/stars'); await post('/large', 'x'.repeat(2 ** 21))"
    const folder = temporaryFolder({ 'a.cjs': program(requests, "console.log('done'); process.exit(7)") })
    const temporary = temporaryFolder()
    const { status, stdout, stderr } = petrel(folder, ['record', '--', NODE, 'a.cjs'], { TMPDIR: temporary })
    expect([status, stdout]).toEqual([7, 'done\n'])
    expect(stderr).toMatch(/body of more than 1 MiB.*recorded 2 requests to 2 routes/s)
    expect(Object.values(journeysIn(folder)).join()).toContain('"path": "/notes/{{notes.body.id}}/stars"')
    expect(readdirSync(temporary).filter((name) => name.startsWith('petrel-record'))).toEqual([])
  })

  test('counts the WebSocket connections that it leaves out', () => {
    const requests = `await post('/notes')
      server.on('upgrade', (_, socket) => socket.end('HTTP/1.1 101 Switching\\r\\nConnection: upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n'))
      const headers = { connection: 'upgrade', upgrade: 'websocket' }
      await new Promise((done) => require('node:http').get({ host: '127.0.0.1', port: server.address().port, headers }).on('upgrade', done))`
    const folder = temporaryFolder({ 'a.cjs': program(requests, 'process.exit(0)') })
    const { status, stderr } = petrel(folder, ['record', '--', NODE, 'a.cjs'])
    expect([status, stderr]).toEqual([0, expect.stringContaining('left out 1 WebSocket connection.')])
  })

  test('writes the journeys of a server that is interrupted', async () => {
    const end = "require('node:fs').writeFileSync('ready', '')"
    const folder = temporaryFolder({ 'a.cjs': program("await post('/notes')", end) })
    const { status } = await endedBy(folder, ['record', '--', NODE, 'a.cjs'], {}, ['SIGINT'], () =>
      readdirSync(folder).includes('ready'),
    )
    expect(status).toBe(130)
    expect(Object.keys(journeysIn(folder))).toEqual([expect.stringMatching(/^post-notes-/)])
  })

  test('Ctrl+C completes the recording of a server for other clients, and its check runs that server', async () => {
    const serve = `require('node:http').createServer((_, response) => response.end()).listen(process.env.PORT, '127.0.0.1', () => process.env.READY && require('node:fs').writeFileSync(process.env.READY, ''))`
    const folder = temporaryFolder({ 'package.json': '{}', 'a.cjs': serve })
    for (const path of ['old', 'new']) {
      const PORT = String(await reservePorts(1))
      const { child, ended } = startPetrel(folder, ['record', '--', NODE, 'a.cjs'], { PORT, READY: path })
      await vi.waitUntil(() => readdirSync(folder).includes(path), { timeout: 60_000 })
      await fetch(`http://127.0.0.1:${PORT}/${path}`, { method: 'POST' })
      child.kill('SIGINT')
      await ended
    }
    expect(Object.keys(journeysIn(folder))).toEqual(['check.mjs', expect.stringMatching(/^post-new-/)])
    expect(journeysIn(folder)['check.mjs']).toContain("api: { run: '../a.cjs'")
  })

  test('a signal just after the command has ended neither loses the journeys nor leaves the raw recording', () => {
    // The watcher is no child of Petrel. It signals once the command has been reaped.
    const watcher = "'while kill -0 ' + process.pid + '; do :; done; kill -INT ' + process.ppid"
    const end = `require('node:child_process').spawn('sh', ['-c', ${watcher}], { stdio: 'ignore' }); process.exit(0)`
    const folder = temporaryFolder({ 'a.cjs': program("for (let n = 0; n < 100; n++) await post('/notes')", end) })
    const temporary = temporaryFolder()
    expect(petrel(folder, ['record', '--', NODE, 'a.cjs'], { TMPDIR: temporary }).stderr).toContain(
      'recorded 100 requests',
    )
    expect(readdirSync(temporary).filter((name) => name.startsWith('petrel-record'))).toEqual([])
  })

  test('reaches a script that replaces NODE_OPTIONS, behind a runner that drops variables, without require(esm)', () => {
    const runner = `const { PATH, NODE_OPTIONS } = process.env
      require('node:child_process').execSync('NODE_OPTIONS=--no-experimental-require-module node a.cjs', { env: { PATH, NODE_OPTIONS } })`
    const folder = temporaryFolder({ 'a.cjs': program("await post('/notes')"), 'runner.cjs': runner })
    expect(petrel(folder, ['record', '--', NODE, 'runner.cjs']).stderr).toContain('recorded 1 request')
  })

  test('a command that passes without a request is no success', () => {
    const { status, stderr } = petrel(temporaryFolder(), ['record', '--', NODE, '-e', '1'])
    expect([status, stderr]).toEqual([2, expect.stringContaining('no requests were recorded')])
  })

  test('replaces only the files of the same recording', () => {
    const folder = temporaryFolder({ 'a.cjs': program('await post(process.env.TARGET)'), 'journeys/mine.json': '{}' })
    for (const [name, TARGET] of [
      ['one', '/a'],
      ['two', '/b'],
      ['one', '/c'],
    ] as const)
      petrel(folder, ['record', '--name', name, '--', NODE, 'a.cjs'], { TARGET })
    expect(Object.keys(journeysIn(folder)).map((name) => name.slice(0, 6))).toEqual(['mine.j', 'post-b', 'post-c'])
  })

  test('imports a HAR file, and says what it lacks', () => {
    const entries = [{ request: { method: 'POST', url: 'https://api.example/notes' }, response: { status: 201 } }]
    const folder = temporaryFolder({ 'a.har': JSON.stringify({ log: { entries } }) })
    const { status, stderr } = petrel(folder, ['record', '--from', 'a.har'])
    expect([status, Object.keys(journeysIn(folder)).length]).toEqual([0, 1])
    expect(stderr).toMatch(/no cookies or Authorization headers.*no response bodies/s)
  })
})

interface Setting {
  readonly serverUrl: string
  readonly simulatedUrl: string
  readonly db: Database
}

const schemaWith = (binary: string, time: string): string =>
  `CREATE TABLE accounts (id serial PRIMARY KEY, name text, password text, credits int, avatar ${binary}, ends ${time})`

async function withPostgres(): Promise<Setting> {
  const serverUrl = await startPostgres('planted-database-password')
  const schema = schemaWith('bytea', 'timestamptz')
  for (const [database, sql] of [
    ['postgres', 'CREATE DATABASE one'],
    ['postgres', 'CREATE DATABASE two'],
    ['one', schema],
    ['two', schema],
  ]) {
    const client = new Client(`${serverUrl}/${database}`)
    await client.connect()
    await client.query(sql!)
    await client.end()
  }
  return {
    serverUrl,
    simulatedUrl: 'postgres://postgres@db/postgres',
    db: postgres({ schema, binaries: POSTGRES_BINS[0] }),
  }
}

async function withMysql(): Promise<Setting> {
  const serverUrl = await startMysql()
  const schema = schemaWith('blob', 'datetime(3)')
  const connection = await createConnection({ uri: serverUrl, multipleStatements: true })
  for (const name of ['one', 'two']) await connection.query(`CREATE DATABASE ${name}; USE ${name}; ${schema}`)
  await connection.end()
  return { serverUrl, simulatedUrl: 'mysql://root@db/test', db: mysql({ schema, binaries: MYSQL_BINS[0] }) }
}

async function withMongodb(): Promise<Setting> {
  return { serverUrl: await startMongodb(), simulatedUrl: 'mongodb://db/test', db: mongodb({ binaries: MONGODB_BIN }) }
}

/** Two test files, which run in parallel with a database each. */
function suiteFor(testImport: string): Record<string, string> {
  const head = `${testImport}
    import { withService } from '${pathToFileURL(join(APPS, 'credits-suite.mjs')).href}'
    const service = (database, name, body) => () => withService(process.env.DATABASE_URL.replace(/one$/, database), name, body)`
  return {
    'one.test.mjs': `${head}
      test('logs in', service('one', "o'hara", (expect) => expect(200, '/login', { name: "o'hara", password: 'planted-password-1' })))
      test('spends', service('one', 'ada', (expect, token) => expect(200, '/spendings', { amount: 1 }, token('ada', 600))))`,
    'two.test.mjs': `${head}
      test('refuses', service('two', 'bob', async (expect, token) => {
        await expect(401, '/spendings', { amount: 2 }, token('bob', -60))
        await expect(403, '/spendings', { amount: 2 }, token('former', 600))
      }))
      test('invites', service('two', 'eve', (expect, token) => expect(200, '/invitations', {}, token('eve', 600))))`,
  }
}

const NODE_TEST = { files: suiteFor("import { test } from 'node:test'"), command: [NODE, '--test'] }
// Each test starts the service, which can take longer than vitest's 5 s on a busy machine.
const VITEST_FLAGS = ['--globals', '--maxWorkers=2', '--testTimeout=120000']
const VITEST = {
  files: suiteFor(''),
  command: [NODE, join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', ...VITEST_FLAGS],
}
const VITEST_THREADS = { ...VITEST, command: [...VITEST.command, '--pool=threads'] }

describe('a recorded suite', () => {
  useVerboseReports()

  const cases = [
    { name: 'PostgreSQL and node:test', start: withPostgres, runner: NODE_TEST, runs: POSTGRES_BINS.length > 0 },
    { name: 'MySQL and vitest', start: withMysql, runner: VITEST, runs: EXTENDED && MYSQL_BINS.length > 0 },
    {
      name: "MongoDB and vitest's threads",
      start: withMongodb,
      runner: VITEST_THREADS,
      runs: EXTENDED && MONGODB_BIN !== '',
    },
  ]
  for (const { name, start, runner, runs } of cases)
    test.runIf(runs)(
      `with ${name} has stable files without secrets, and shows its race`,
      { timeout: 300_000 },
      async () => {
        const { serverUrl, simulatedUrl, db } = await start()
        const folder = temporaryFolder(runner.files)
        const variables = { DATABASE_URL: `${serverUrl}/one`, JWT_SECRET: 'planted-signing-key' }
        const record = (): string => petrel(folder, ['record', '--', ...runner.command], variables).stderr
        expect(record()).toContain('recorded 5 requests to 3 routes in journeys: 4 journeys written')
        const files = journeysIn(folder)
        expect(Object.values(files).join()).not.toMatch(/planted-(?:signing|database)|eyJ/)
        const requests = Object.values(files).flatMap((text) => JSON.parse(text).requests)
        expect(requests).toContainEqual(expect.objectContaining({ path: '/spendings', changedRows: true }))
        expect(requests.find(({ path }) => path === '/login')).not.toHaveProperty('changedRows')
        expect(record()).toContain('0 journeys written, 4 unchanged, 0 removed')
        expect(journeysIn(folder)).toEqual(files)

        const api = {
          run: join(APPS, 'credits-server.mjs'),
          env: { DATABASE_URL: simulatedUrl, JWT_SECRET: 'another-key' },
        }
        const report = await reportOf(checkJourneys({ services: { db, api }, journeys: join(folder, 'journeys') }))
        expect(report).toMatch(/1 finding.*race: POST \/spendings \|\| POST \/spendings.*after its fixture/)
        expect(report).toContain('4 of 5 requests in 4 journeys replay')
        expect(report).toMatch(/POST \/invitations, got "500 \{\}" instead of 200. Meanwhile api found no host "mail"/)
        expect(report).toContain('Changed no data: POST /login.')
      },
    )
})

test.runIf(EXTENDED && POSTGRES_BINS.length > 0)(
  '100 tests with 5,000 rows record within a heap of 512 MiB',
  { timeout: 600_000 },
  async () => {
    const requests = `const db = new (require(${JSON.stringify(join(ROOT, 'node_modules/pg'))}).Client)(process.env.DATABASE_URL)
      await db.connect()
      await db.query("CREATE TABLE towns AS SELECT n AS id, 'Town ' || n AS name, now() AS founded FROM generate_series(1, 5000) n")
      for (let test = 1; test <= 100; test++) {
        await db.query("UPDATE towns SET name = 'Renamed' WHERE id = $1", [test * 50])
        await post('/notes')
      }`
    const folder = temporaryFolder({ 'a.cjs': program(requests, 'process.exit(0)') })
    const variables = {
      DATABASE_URL: `${await startPostgres('for-this-test')}/postgres`,
      NODE_OPTIONS: '--max-old-space-size=512',
    }
    expect(petrel(folder, ['record', '--no-check', '--', NODE, 'a.cjs'], variables).stderr).toContain(
      '100 journeys written',
    )
    const paths = readdirSync(join(folder, 'journeys'), { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.includes('.'),
    )
    // A copy of the table for each test would be 40 MB.
    expect(paths.reduce((sum, name) => sum + statSync(join(folder, 'journeys', name)).size, 0)).toBeLessThan(1_500_000)
  },
)
