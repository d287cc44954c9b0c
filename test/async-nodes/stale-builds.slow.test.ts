import { utimesSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { role } from '../../index.ts'
import { spawnSync } from '../support/child-process.ts'
import { sized } from '../support/extended.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { define, runWith, sweep } from './support.ts'

const SERVER = `import { createServer } from 'node:http'\ncreateServer((_, response) => response.end('ok')).listen(80)\n`
const manifest = (build) => JSON.stringify({ type: 'module', scripts: { build } })
const mapOf = (source) => JSON.stringify({ version: 3, sources: [source], mappings: 'AAAA' })
const MAPPED = `${SERVER}//# sourceMappingURL=index.js.map\n`

/** `edited` lists the files that have changed after all others were written, the last one last. */
function createProject(files, edited) {
  const root = temporaryFolder({ 'package.json': manifest('make'), 'src/index.js': SERVER, ...files })
  if ('.gitignore' in files) for (const command of [['init'], ['add', '.']]) spawnSync('git', command, { cwd: root })
  edit(root, edited)
  return root
}

function edit(root, files) {
  for (const [index, file] of files.entries()) {
    const time = new Date(Date.now() + 60_000 * (index + 1))
    utimesSync(join(root, file), time, time)
  }
}

function scenarioOf(root, entry, options = {}) {
  const ask = () => fetch('http://web/', { signal: AbortSignal.timeout(500) }).then((response) => response.text())
  const client = role({ start: () => ({}), actions: { ask } })
  return define({ client }, { services: { web: { run: join(root, entry), ...options } } })
}

const doubtsOf = async (scenario) => ((await runWith(scenario)).doubts ?? []).map(({ problem }) => problem)

describe.each([
  ['is in a usual folder of a package with a build script', 'build/index.js', { 'build/index.js': SERVER }],
  [
    'is ignored by Git',
    'www/index.js',
    { 'www/index.js': SERVER, '.gitignore': 'www', 'tsconfig.json': '{ "compilerOptions": { "outDir": "www" } }' },
  ],
  [
    'has a source map',
    'lib/index.js',
    { 'package.json': manifest(), 'lib/index.js': MAPPED, 'lib/index.js.map': mapOf('../src/index.js') },
  ],
  [
    'has a source map and lies beside its source',
    'index.js',
    { 'index.js': MAPPED, 'index.js.map': mapOf('src/index.js') },
  ],
  [
    'is in a package of its own',
    '.output/server/index.js',
    { '.output/server/index.js': SERVER, '.output/server/package.json': manifest() },
  ],
])('a server that %s', (_, entry, files) => {
  test('is in doubt if its source is newer', async () => {
    const root = createProject(files, ['src/index.js'])
    expect(await doubtsOf(scenarioOf(root, entry))).toEqual([
      expect.stringMatching(/^web runs an old build: .*src.index/),
    ])
  })

  test('is not once it has been built again', async () => {
    expect(await doubtsOf(scenarioOf(createProject(files, ['src/index.js', entry]), entry))).toEqual([])
  })
})

test.each([
  ['a source', 'src/index.js', { 'src/other.js': '' }, ['src/other.js']],
  [
    'a server that Git tracks in a folder named build',
    'build/index.js',
    { 'build/index.js': SERVER, '.gitignore': '' },
    ['src/index.js'],
  ],
  [
    'a server that Git ignores and no build names',
    'local/index.js',
    { 'local/index.js': SERVER, '.gitignore': 'local' },
    ['src/index.js'],
  ],
  [
    'a server of a package without a build',
    'out/index.js',
    { 'out/index.js': SERVER, 'package.json': manifest() },
    ['src/index.js'],
  ],
  [
    'a build whose tests have changed',
    'dist/index.js',
    { 'dist/index.js': SERVER, 'src/a.test.js': '', 'simulation/a.js': '' },
    ['src/a.test.js', 'simulation/a.js'],
  ],
  [
    'an incremental build',
    'dist/index.js',
    { 'dist/index.js': SERVER, 'src/a.js': '', 'dist/a.js': '' },
    ['src/a.js', 'dist/a.js'],
  ],
])('%s is not in doubt', async (_, entry, files, edited) => {
  expect(await doubtsOf(scenarioOf(createProject(files, edited), entry))).toEqual([])
})

test('a build that a program gets as an argument counts too', async () => {
  const root = createProject({ 'serve.js': SERVER, 'build/app.js': '' }, ['src/index.js'])
  expect(await doubtsOf(scenarioOf(root, 'serve.js', { arguments: ['build/app.js'] }))).toHaveLength(1)
})

test('an old build is UNKNOWN with the remedy, and has the same runs as a new one, which passes', async () => {
  const root = createProject({ 'build/index.js': SERVER }, [])
  const runs = sized(10, 300)
  const fresh = await sweep(scenarioOf(root, 'build/index.js'), runs)
  edit(root, ['src/index.js'])
  const stale = await sweep(scenarioOf(root, 'build/index.js'), runs)
  expect(fresh).toMatchObject({ verdict: 'ok', traceHash: expect.any(String) })
  expect(stale).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('Build the application again'),
    traceHash: fresh.traceHash,
  })
})
