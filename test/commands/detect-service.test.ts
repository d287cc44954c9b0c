import { join } from 'node:path'
import { expect, test } from 'vitest'
import { detect } from '../../commands/service/detect.ts'
import { tryService } from '../../commands/service/trial.ts'
import { project } from '../programs/support/programs.ts'

const manifest = (scripts: object, more: object = {}): string => JSON.stringify({ scripts, ...more })

test.each([
  ['next start -p $PORT', { run: 'node_modules/.bin/next', arguments: ['start', '-p', '3000'] }],
  ['tsc && cross-env MODE="a b" npm run web -- x', { run: 'src/web.ts', arguments: ['x'], env: { MODE: 'a b' } }],
  [
    'node --env-file=a.env -r dotenv/config dist/web.js',
    { run: 'src/web.ts', envFile: 'a.env', preload: ['dotenv/config'] },
  ],
  ['dotenv -e a.env -- tsx watch src/web.ts', { run: 'src/web.ts', envFile: 'a.env' }],
])('reads the start script %s', (start, { run, ...options }) => {
  const folder = project({
    'package.json': manifest({ start, web: 'node dist/web' }),
    'src/web.ts': '',
    'a.env': '',
    'node_modules/.bin/next': '',
  })
  expect(detect(folder, true).api).toMatchObject({ run: join(folder, run), ...options })
})

test('finds the service of a workspace, points it at the servers of the Compose file, and copies no password', () => {
  const folder = project({
    'package.json': manifest({}, { workspaces: ['apps/*'] }),
    'apps/api/package.json': manifest({ start: 'node main.js', migrate: 'node main.js up' }),
    'apps/api/main.js': '',
    '.env':
      'URL=postgres://shop:hunter2@localhost:5544/orders\r\nCACHE_HOST=localhost\r\nCACHE_PORT=7000\r\nKEY=hunter2',
    'sql/1.sql': '',
    'compose.yaml': `services:
      api: { build: ., environment: ['KEY=\${KEY}'] }
      store: { image: 'postgres:16', volumes: ['./sql:/docker-entrypoint-initdb.d'] }
      cache: { image: valkey/valkey, ports: ['7000:6379'] }
      search: { image: elasticsearch }`,
  })
  const { api, servers, notes } = detect(folder, true)
  expect(api.env).toEqual({
    PORT: '3000',
    URL: 'postgres://shop@store/orders',
    CACHE_HOST: 'cache',
    CACHE_PORT: '6379',
  })
  expect(servers).toMatchObject([
    {
      host: 'store',
      options: { user: 'shop', database: 'orders' },
      schemaFiles: [join(folder, 'sql/1.sql')],
      migrate: { arguments: ['up'] },
    },
    { host: 'cache', factory: 'redis' },
  ])
  expect(notes[0]).toContain('"search" is not in the test')
})

test('invalid YAML in a Compose file is reported with the file name', () => {
  expect(() => detect(project({ 'server.js': '', 'compose.yml': 'a: [' }), true)).toThrow(
    'compose.yml is not valid YAML',
  )
})

test('a trial start of the service reports all of its startup problems together', async () => {
  const folder = project({
    'server.cjs': `require('one').use(); require('two').use(); require('child_process').spawnSync('ffmpeg')
      throw new Error('SIGNING_KEY is not set')`,
    'node_modules/one/index.node': '',
    'node_modules/two/index.node': '',
  })
  const { obstacles, notes } = await tryService(detect(folder, true))
  expect(obstacles).toEqual(["{ 'one':", "{ 'two':", 'SIGNING_KEY'].map((text) => expect.stringContaining(text)))
  expect([...notes].join()).toContain('no executable "ffmpeg"')
})

test.each([
  ['', 'postgres'],
  ['DB_CLIENT=mysql2', 'mysql'],
])('with several SQL drivers and the settings "%s", the database is %s', (settings, factory) => {
  const files = {
    'server.js': '',
    '.example.env': settings,
    'package.json': manifest({}, { dependencies: { pg: '*', mysql2: '*' } }),
  }
  expect(detect(project(files), true)).toMatchObject({
    servers: [{ factory }],
    notes: [expect.stringContaining('several SQL drivers')],
  })
})
