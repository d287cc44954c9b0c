import { join } from 'node:path'
import { expect, test } from 'vitest'
import { pageScaffold } from '../../commands/init/page/scaffold.ts'
import { readPackage } from '../../commands/service/package-file.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

async function init(packages: readonly string[], files: Record<string, string> = {}, scripts: object = {}) {
  const dependencies = Object.fromEntries(packages.map((name) => [name, '*']))
  const root = temporaryFolder({ 'package.json': JSON.stringify({ dependencies, scripts }), ...files })
  const scaffold = await pageScaffold(root, readPackage(root))
  return { ...scaffold, text: scaffold.files[0]![1] }
}

const empty = (...paths: string[]) => Object.fromEntries(paths.map((path) => [path, '']))
const angular = (build: object) => ({
  'angular.json': `// A comment\n${JSON.stringify({ projects: { ui: { projectType: 'library' }, shop: { projectType: 'application', architect: { build } } } })}`,
})

test.each([
  ['next', '.next/standalone/server.js', { 'next.config.mjs': "export default { output: 'standalone' }" }],
  ['nuxt', '.output/server/index.mjs', {}],
  ['@sveltejs/kit', 'build/index.js', { 'svelte.config.js': "import adapter from '@sveltejs/adapter-node'" }],
  ['@react-router/dev', 'build/server/index.js', {}],
])('a project with %s gets its real server, and is told if %s is missing', async (name, output, files) => {
  const unbuilt = await init([name, 'msw'], { ...files, 'index.html': '' }, { build: 'make' })
  expect(unbuilt.text).toContain("page: 'http://web:3000/'")
  expect(unbuilt.text).toContain(output)
  expect(unbuilt.commands[0]).toBe('npm run build')
  expect(unbuilt.obstacles).toEqual([`There is no ${output} yet. Build the application: npm run build`])
  const built = await init([name, 'msw'], { ...files, [output]: '' })
  expect([built.obstacles, built.text]).toEqual([[], unbuilt.text])
})

test.each([
  ['next', { 'next.config.ts': "export default {\n  // output: 'standalone'\n}" }, "Set output: 'standalone'"],
  ['nuxt', { 'nuxt.config.ts': "export default { nitro: { preset: 'vercel' } }" }, 'NITRO_PRESET=node-server'],
  ['@sveltejs/kit', { 'svelte.config.js': "import adapter from '@sveltejs/adapter-auto'" }, '@sveltejs/adapter-node'],
  ['@react-router/dev', { 'react-router.config.ts': 'export default { ssr: false }' }, 'Set ssr: true'],
])('a project with %s that builds no server is told the setting', async (name, files, remedy) => {
  expect((await init([name], files)).obstacles![0]).toContain(remedy)
})

const COMPUTED = 'export default { ...settings }'
const NEXT_BUILD = JSON.stringify({ config: { distDir: 'www', basePath: '/shop', output: 'standalone' } })
const SCREENS = empty('app/about/page.tsx', 'app/pages/about.vue', 'src/routes/about/+page.svelte')

test.each([
  ['next', 'www/standalone/server.js', { 'next.config.js': COMPUTED, 'www/required-server-files.json': NEXT_BUILD }],
  [
    'nuxt',
    'www/server/index.mjs',
    {
      'nuxt.config.ts': "export default { nitro: { preset: 'vercel' } }",
      'www/nitro.json': '{ "preset": "node-server" }',
      'www/server/chunks/nitro/nitro.mjs': '{ "app": { "baseURL": "/shop/" } }',
    },
  ],
  [
    '@sveltejs/kit',
    'www/index.js',
    { ...empty('www/handler.js', 'www/client/a.js'), 'www/server/manifest.js': 'appDir: "_app", appPath: "shop/_app"' },
  ],
  [
    '@react-router/dev',
    'www/server/index.js',
    { 'www/server/index.js': 'var basename = "/shop";', 'www/client/assets/a.js': '' },
  ],
])('the folder and the base path of %s come from its build', async (name, output, files) => {
  const { text, obstacles } = await init([name], { ...SCREENS, [output]: '', ...files })
  expect(obstacles).toEqual([])
  expect(text).toContain(output)
  expect(text).toContain("page: 'http://web:3000/shop/'")
  expect(text).toContain(name === '@react-router/dev' ? 'explore: true' : "starts: ['/shop/about']")
})

test.each([
  [
    'next',
    'www/standalone/server.js',
    {
      'next.config.ts':
        "const config: NextConfig = { output: 'standalone', distDir: 'www', basePath: `/shop`, i18n: { basePath: '/x' } }",
    },
  ],
  [
    'nuxt',
    '.output/server/index.mjs',
    {
      'nuxt.config.ts':
        "export default defineNuxtConfig({ app: { baseURL: '/shop/' }, postcss: { cssnano: { preset: 'default' } } })",
    },
  ],
  [
    '@sveltejs/kit',
    'www/index.js',
    {
      'svelte.config.js':
        "import adapter from '@sveltejs/adapter-node'\nexport default { kit: { adapter: adapter({ out: 'www' }), paths: { base: '/shop' } } }",
    },
  ],
  [
    '@react-router/dev',
    'www/server/index.js',
    {
      'react-router.config.ts':
        "export default { buildDirectory: 'www', basename: '/shop', future: { ssr: false } } satisfies Config",
    },
  ],
])('without a build, they come from the configuration of %s', async (name, output, files) => {
  const { text, obstacles } = await init([name], files)
  expect(obstacles).toEqual([expect.stringContaining(`There is no ${output} yet`)])
  expect(text).toContain("page: 'http://web:3000/shop/'")
})

test.each([
  ['@libsql/client', {}, /@libsql\/client.*better-sqlite3/],
  ['@neondatabase/serverless', {}, /@neondatabase\/serverless.*pg or postgres/],
  ['prisma', { 'prisma/schema.prisma': 'datasource db {\n provider = "sqlite"\n}' }, /adapter-better-sqlite3/],
])('the driver of %s is named with its replacement', async (name, files, remedy) => {
  const { obstacles } = await init(['nuxt', name], { ...files, ...empty('.output/server/index.mjs') })
  expect(obstacles).toEqual([expect.stringMatching(remedy)])
})

test.each([
  [
    'next',
    empty(
      ...['', '(shop)/cart/', 'notes/[id]/', 'notes/new/', '@modal/x/', '(.)photo/', '_ui/', 'logout/'].map(
        (folder) => `src/app/${folder}page.tsx`,
      ),
      'pages/_app.tsx',
      'pages/api/notes.ts',
      'pages/old/index.tsx',
      'src/app/feed/route.ts',
    ),
    "'/cart', '/old', '/notes/new'",
  ],
  ['nuxt', empty('app/pages/index.vue', 'app/pages/todos.vue', 'app/pages/[id].vue'), "'/todos'"],
  [
    '@sveltejs/kit',
    empty('src/routes/+page.svelte', 'src/routes/(app)/me/+page@.svelte', 'src/routes/api/+server.js'),
    "'/me'",
  ],
])('the screens of %s that need no parameter are the starts', async (name, files, starts) => {
  expect((await init([name], files)).text).toContain(`explore: { starts: [${starts}] }`)
})

test('the starts of React Router are the routes that it lists and that have a component', async () => {
  const routes = [
    {
      path: '',
      file: 'root.tsx',
      children: [
        { file: 'screen.tsx' },
        { path: 'feed', file: 'feed.ts' },
        {
          path: 'notes',
          file: 'screen.tsx',
          children: [
            { path: 'new', file: 'screen.tsx' },
            { path: ':id', file: 'screen.tsx' },
          ],
        },
      ],
    },
  ]
  const { text } = await init(['@react-router/dev'], {
    'node_modules/@react-router/dev/bin.cjs': `console.log('[loading]\\n' + JSON.stringify(${JSON.stringify(routes)}, null, 2))`,
    'app/screen.tsx': 'export default function Screen() {}',
    'app/feed.ts': 'export function loader() {}',
  })
  expect(text).toContain("starts: ['/notes/new']")
})

test.each([
  ['pnpm-lock.yaml', 'apps/shop/'],
  ['apps/shop/package-lock.json', ''],
])('with the lockfile %s, the server of Next.js is expected in standalone/%s', async (lockfile, folder) => {
  const repository = temporaryFolder({ ...empty('.git/HEAD', lockfile), 'apps/shop/package.json': '{}' })
  const { files } = await pageScaffold(join(repository, 'apps/shop'), { dependencies: { next: '*' } })
  expect(files[0]![1]).toContain(`'../.next/standalone/${folder}server.js'`)
})

test('SQL migrations become the schema, in their order and without their rollbacks', async () => {
  const files = empty('db/migrations/10_b.sql', 'db/migrations/2_a.sql', 'db/migrations/2_a.down.sql')
  const { text } = await init(['nuxt', 'pg'], files)
  expect(text).toContain('db: postgres({ schema: [')
  expect(text.match(/\w+[\w.]*\.sql/g)).toEqual(['2_a.sql', '10_b.sql'])
})

test.each(['.env', '.env.local', '.env.example'])('no secret of %s is copied into the test', async (name) => {
  const variables = 'POSTGRES_URL=postgres://app:hunter22@db.example/shop?password=hunter22\nAUTH_SECRET=hunter22'
  const { text, notes } = await init(['next', 'postgres'], { [name]: variables })
  expect(text).toContain('db: postgres(')
  expect(text + notes!.join()).not.toContain('hunter22')
})

test('a secret that the example of an env file leaves blank gets a placeholder', async () => {
  const { text } = await init(['next', 'next-auth'], { '.env.example': 'AUTH_SECRET=\nBANNER=' })
  expect(text).toMatch(/AUTH_SECRET: 'placeholder[^]*AUTH_TRUST_HOST: 'true'[^]*envFile: \[ '..\/.env.example' \]/)
  expect(text).not.toContain('BANNER')
})

test.each([
  [{ builder: '@angular/build:application' }, 'dist/shop/browser/index.html'],
  [{ builder: '@angular/build:application', options: { outputPath: { base: 'www', browser: '' } } }, 'www/index.html'],
  [{ builder: '@angular/build:application', options: { server: 'a.ts' } }, 'dist/shop/browser/index.csr.html'],
  [{ builder: '@angular-devkit/build-angular:browser', options: { outputPath: 'out' } }, 'out/index.html'],
])('the page of Angular with %j is %s', async (build, page) => {
  const { text, commands } = await init(['@angular/core'], angular(build))
  expect(text).toContain(`page: '../${page}'`)
  expect(commands[0]).toBe('npx ng build')
})

test('msw handlers are preferred to a stand-in, and their server is not taken for a real one', async () => {
  const files = {
    'index.html': '',
    'src/mocks/server.ts': "import { setupServer } from 'msw/node'\nsetupServer().listen()",
    'src/mocks/handlers/index.ts': "import { http } from 'msw'\nexport const handlers = []",
  }
  expect((await init(['vite', 'msw'], files)).text).toContain('../src/mocks/handlers/index.ts')
  expect((await init(['vite'], files)).text).toContain('httpFake(createRoutes)')
})
