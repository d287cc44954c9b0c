import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Site } from '../../../async-nodes/browser/page/site.ts'
import { role } from '../../../index.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { define, runWith, sweep } from '../support.ts'

/** A project with packages of its own, beside Vite and jsdom. */
function createProject(files) {
  const folder = temporaryFolder({ 'package.json': '{ "type": "module" }', 'node_modules/.keep': '', ...files })
  for (const name of ['vite', 'jsdom'])
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name), 'junction')
  return folder
}

const scenarioOf = (page, options = {}) =>
  define({ tab: role({ browser: 'default', page, ...options }) }, { actions: 0, longOutages: false })

async function exportsOf(page) {
  let seen
  const { violations } = await runWith(scenarioOf(page, { start: (_, { exports }) => void (seen = { ...exports }) }))
  expect(violations).toEqual([])
  return seen
}

test('a page shows each edit, even of what no module imports', async () => {
  const folder = createProject({
    'vite.config.js': `import { readFileSync } from 'node:fs'
      export default { define: { VARIABLE: process.env.PAGE_FLAG, READ: readFileSync('flag.json', 'utf8') } }`,
    'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
    'src/main.ts': `export { default as link } from 'linked'
      export { default as imports } from '#api'
      class Item { field: number }
      export const tsconfig = 'field' in new Item() ? 2 : 1
      export const glob = Object.keys(import.meta.glob('./features/*/index.js')).length
      export const [variable, read, env] = [VARIABLE, READ, Number(import.meta.env.VITE_FLAG)]`,
  })
  const write = (name, text) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  const writeVersion = (version) => {
    vi.stubEnv('PAGE_FLAG', `${version}`)
    write('flag.json', `${version}`)
    write(`src/features/feature${version}/index.js`, '')
    write(`src/api${version}.js`, `export default ${version}`)
    write('package.json', JSON.stringify({ type: 'module', imports: { '#api': `./src/api${version}.js` } }))
    const compilerOptions = { target: 'ES2022', useDefineForClassFields: version === 2 }
    write('tsconfig.app.json', JSON.stringify({ include: ['src'], compilerOptions }))
    // An upgrade by pnpm moves the link, and leaves the old folder.
    write(`store/${version}/index.js`, `export default ${version}`)
    rmSync(join(folder, 'node_modules/linked'), { force: true })
    symlinkSync(join(folder, `store/${version}`), join(folder, 'node_modules/linked'), 'junction')
  }
  onTestFinished(() => void vi.unstubAllEnvs())
  const page = join(folder, 'src/main.ts')
  write('.env', 'VITE_FLAG=1')
  writeVersion(1)
  expect(await exportsOf(page)).toEqual({ link: 1, imports: 1, tsconfig: 1, glob: 1, variable: 1, read: 1, env: 1 })
  writeVersion(2)
  expect(await exportsOf(page)).toEqual({ link: 2, imports: 2, tsconfig: 2, glob: 2, variable: 2, read: 2, env: 1 })
})

test('the build gives the same page at another time', async () => {
  const folder = createProject({
    'vite.config.js': 'export default { define: { BUILT: JSON.stringify([Date.now(), new Date(), Date()].join()) } }',
    'main.js': 'export const built = BUILT',
  })
  expect(await exportsOf(join(folder, 'main.js'))).toEqual(await exportsOf(join(folder, 'main.js')))
})

test('text that looks like module syntax stays as it is', async () => {
  const folder = createProject({
    'main.js': `export const hint = 'Use import.meta.env'
      export const pattern = /import.meta/.source
      export const sample = \`\nexport { a as b };\n\${typeof import.meta.url}\`
      export { hint as 'a, b' }
      export default 1`,
  })
  expect(await exportsOf(join(folder, 'main.js'))).toEqual({
    hint: 'Use import.meta.env',
    'a, b': 'Use import.meta.env',
    pattern: 'import.meta',
    sample: '\nexport { a as b };\nstring',
    default: 1,
  })
})

test('an import that the build leaves out is refused with a remedy', async () => {
  const folder = createProject({
    'vite.config.js': "export default { build: { rollupOptions: { external: ['maps'] } } }",
    'main.js': "import 'maps'",
  })
  await expect(exportsOf(join(folder, 'main.js'))).rejects.toThrow(/imports maps.*modules option/)
})

test("the build runs the bundler's plugins, names those that it leaves out, and can keep style sheets", () => {
  const folder = createProject({
    'vite.config.js': `const recolour = { name: 'recolour', transform: (code) => code.replace('teal', 'navy') }
      export default { plugins: [{ name: 'vite-plugin-checker' }], build: { rollupOptions: { plugins: [recolour] } } }`,
    'main.js': "import './style.css'\nconsole.log('teal')",
    'style.css': '.closed { display: none }',
  })
  const site = new Site(join(folder, 'main.js'), { modules: new Map(), environment: {} }, { keepsStyles: true })
  const logged = []
  void site.modules.runInNewContext({ console: { log: (text) => logged.push(text) }, petrelStep() {} })({})
  expect(logged).toEqual(['navy'])
  expect(site.notices).toEqual([expect.stringContaining('vite-plugin-checker')])
  expect(site.styles).toEqual([expect.stringMatching(/\.closed\s*\{\s*display: ?none/)])
})

test('a sweep is UNKNOWN if IntersectionObserver is silent, and says how to set it off', async () => {
  const html = '<body><script>new IntersectionObserver(() => {}).observe(document.body)</script>'
  const { reason } = await sweep(scenarioOf(join(createProject({ 'index.html': html }), 'index.html')), 1)
  expect(reason).toMatch(/IntersectionObserver.*scrollIntoView/)
})

test('scenarios that are defined together share a build, whose omitted plugins the summary names', async () => {
  const folder = createProject({
    'vite.config.js': `import { appendFileSync } from 'node:fs'
      appendFileSync('builds.log', 'built;')
      export default { plugins: [{ name: 'sentry-vite-plugin' }] }`,
    'main.js': 'export const isReady = true',
  })
  for (const scenario of [scenarioOf(join(folder, 'main.js')), scenarioOf(join(folder, 'main.js'))])
    expect((await sweep(scenario, 1)).warnings).toContainEqual(expect.stringContaining('sentry-vite-plugin'))
  expect(readFileSync(join(folder, 'builds.log'), 'utf8')).toBe('built;')
})
