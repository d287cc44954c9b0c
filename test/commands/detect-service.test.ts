import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { detect } from '../../commands/service/detect.ts'
import { bringUp } from '../../commands/service/repair.ts'
import { expand } from '../../commands/service/variables.ts'
import { project } from '../nodejs/support/programs.ts'

const manifest = (scripts: object, more: object = {}): string => JSON.stringify({ scripts, ...more })

test.each([
  ['next start -p $PORT', { run: 'node_modules/.bin/next', arguments: ['start', '-p', '3000'] }],
  ['tsc && cross-env MODE="a b" npm run web -- x', { run: 'src/web.ts', arguments: ['x'], env: { MODE: 'a b' } }],
  [
    'node --env-file=a.env -r dotenv/config dist/web.js',
    { run: 'src/web.ts', envFile: 'a.env', preload: ['dotenv/config'] },
  ],
  ['dotenv -e a.env -- tsx watch src/web.ts', { run: 'src/web.ts', envFile: 'a.env' }],
])('reads the start script %s', (start, { run, env = {}, ...options }: { run: string; env?: object }) => {
  const folder = project({
    'package.json': manifest({ start, web: 'node dist/web' }),
    'src/web.ts': '',
    'a.env': '',
    'node_modules/.bin/next': '',
    '.next/BUILD_ID': '',
  })
  expect(detect(folder, true)).toMatchObject({ api: { run: join(folder, run), ...options }, env })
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
  const { env, servers, notes } = detect(folder, true)
  expect(env).toEqual({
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
  const { obstacles, notes } = (await bringUp(folder, true)).trial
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
    notes: [expect.stringContaining('several SQL drivers'), expect.stringContaining('starts without tables')],
  })
})

const withPg = (files: Readonly<Record<string, string>>): string =>
  project({ 'package.json': manifest({}, { dependencies: { pg: '*' } }), 'server.js': '', ...files })
const NO_TABLES = expect.stringContaining('starts without tables')

test('keeps the parameters of a database URL, and names those that it drops', () => {
  const url = 'postgres://app@localhost/shop?schema=billing&sslmode=require&statement_timeout=2000&password=hunter2'
  const { env, notes } = detect(withPg({ '.env.example': `DATABASE_URL=${url}` }), true)
  expect(env['DATABASE_URL']).toBe('postgres://app@db/shop?schema=billing&statement_timeout=2000')
  expect(notes).toEqual([expect.stringContaining('DATABASE_URL: sslmode, password'), NO_TABLES])
})

test('copies no unknown parameter of a URL, which may be a secret', () => {
  const { env } = detect(withPg({ '.env': 'DATABASE_URL=postgres://app@localhost/shop?api_key=one&pwd=two' }), true)
  expect(env['DATABASE_URL']).toBe('postgres://app@db/shop')
})

test('says when two databases become one', () => {
  const text = 'DATABASE_URL=postgres://app@localhost/shop\nAUDIT_URL=postgres://app@localhost/audit'
  const { notes } = detect(withPg({ '.env.example': text }), true)
  expect(notes).toEqual([expect.stringContaining('AUDIT_URL names the database audit'), NO_TABLES])
})

test('expands the variables in a database URL, and names those that are not set', () => {
  const text =
    'DB_USER=app\nDATABASE_URL=postgres://${DB_USER}:${SECRET}@${HOST:-localhost}:${DB_PORT}/${DB_NAME:-shop}'
  const { env, servers, notes } = detect(withPg({ '.env.example': text }), true)
  expect(env['DATABASE_URL']).toBe('postgres://app@db/shop')
  expect(servers).toMatchObject([{ options: { user: 'app', database: 'shop' } }])
  expect(notes).toEqual([expect.stringContaining('SECRET, DB_PORT'), NO_TABLES])
})

test('expansion ends on any text, and leaves text without a dollar sign alone', async () => {
  const text = fc.array(fc.constantFrom('$', '{', '}', 'A', 'B', ':-', '+', '?', 'x')).map((parts) => parts.join(''))
  await fc.assert(
    fc.property(text, text, text, (given, A, B) => {
      expect(expand(given, { A, B })).toEqual(given.includes('$') ? expect.any(String) : given)
    }),
  )
})

test('fills the blank settings of a database', () => {
  const { env } = detect(withPg({ '.env.example': 'DB_HOST=\nDB_PORT=\nDB_USER=\nDB_NAME=' }), true)
  expect(env).toEqual({ PORT: '3000', DB_HOST: 'db', DB_PORT: '5432', DB_USER: 'postgres', DB_NAME: 'postgres' })
})

test('reads a Compose file as Compose does', () => {
  const folder = withPg({
    'compose.yaml': `services:
      store: { build: ./db, environment: { POSTGRES_PASSWORD: example }, volumes: ['./init:/docker-entrypoint-initdb.d'] }
      mail: { build: { context: ., dockerfile: mail.Dockerfile } }
      web: { build: ., env_file: [{ path: config/api.env }], environment: { GREETING: hello }, command: node other.js }`,
    'compose.override.yaml': 'services: { web: { environment: [MODE=local] } }',
    'db/Dockerfile': 'FROM postgres:16',
    'config/api.env': 'DATABASE_URL=postgres://app@store/shop',
    'init/01.sql': '',
    'init/02.sh': '',
    'init/undo/01.sql': '',
  })
  const { api, env, servers, notes } = detect(folder, true)
  expect(api.envFile).toBe('config/api.env')
  expect(env).toEqual({ PORT: '3000', GREETING: 'hello', MODE: 'local', DATABASE_URL: 'postgres://app@store/shop' })
  expect(servers).toMatchObject([{ host: 'store', schemaFiles: [join(folder, 'init/01.sql')] }])
  expect(notes).toEqual([
    expect.stringContaining('"mail" is not in the test'),
    expect.stringContaining('"web": command'),
    expect.stringContaining('02.sh'),
    expect.stringContaining('local env file'),
  ])
})

test.each([
  ['prisma', {}],
  ['db', { 'package.json': manifest({}, { prisma: { schema: 'db/schema.prisma' } }) }],
  ['data', { 'prisma.config.ts': "export default defineConfig({ schema: 'data' })" }],
])('takes the database and its migrations from the Prisma schema in %s/', (place, files) => {
  const folder = project({
    'server.js': '',
    [`${place}/schema.prisma`]: 'datasource db {\n provider = "mysql"\n url = env("SHOP_URL")\n}',
    [`${place}/migrations/1_init/migration.sql`]: '',
    [`${place}/migrations/1_init/down.sql`]: '',
    ...files,
  })
  expect(detect(folder, true)).toMatchObject({
    env: { SHOP_URL: 'mysql://root@mysql/test' },
    servers: [{ factory: 'mysql', schemaFiles: [join(folder, place, 'migrations/1_init/migration.sql')] }],
  })
})

test("a workspace's service gets the migration of the root, and the settings of .env.test over those of Compose", () => {
  const folder = project({
    'package.json': manifest({ 'db:migrate': 'node migrate.js' }, { workspaces: ['packages/*'] }),
    'migrate.js': '',
    '.env.test': 'NODE_ENV=test\nDATABASE_URL=postgres://postgres@localhost/notes',
    'compose.yml': 'services: { api: { build: ., environment: { NODE_ENV: production, REGION: eu } } }',
    'packages/api/package.json': manifest({ start: 'node server.js' }),
    'packages/api/server.js': '',
  })
  const { env, fromFiles, servers, notes } = detect(folder, true)
  expect({ ...fromFiles, ...env }).toMatchObject({ NODE_ENV: 'test', REGION: 'eu' })
  expect(servers[0]!.migrate).toEqual({ run: join(folder, 'migrate.js'), envFile: '.env.test' })
  expect(notes).toEqual([])
})

test('a workspace package that has not been built is named with its missing file', async () => {
  const folder = project({
    'package.json': manifest({}, { type: 'module' }),
    'server.js': "import 'store'",
    'packages/store/package.json': JSON.stringify({
      exports: { '.': { types: './a.d.ts', import: './dist/index.js' } },
    }),
    'node_modules/.keep': '',
  })
  symlinkSync(join(folder, 'packages/store'), join(folder, 'node_modules/store'))
  const { obstacles } = (await bringUp(folder, true)).trial
  expect(obstacles.join()).toContain('dist/index.js of the package store is missing. Build that package first.')
})

test('a Next.js project with a configuration in TypeScript runs its standalone build, or is asked for one', () => {
  const files = {
    'package.json': manifest({ start: 'next start', dev: 'next dev' }),
    'next.config.ts': '',
    '.next/BUILD_ID': '',
    'node_modules/.bin/next': '',
  }
  expect(() => detect(project(files), true)).toThrow("Set output: 'standalone'")
  const folder = project({ ...files, '.next/standalone/server.js': '', '.next/standalone/package.json': '{}' })
  expect(detect(folder, true)).toMatchObject({
    api: { run: join(folder, '.next/standalone/server.js') },
    candidates: { entry: 1 },
  })
})
