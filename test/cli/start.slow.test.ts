import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrel } from './support/petrel.ts'

const STATIC_IMPORT = /^(?:import|export) (?:[^'"`;]*? from )?["']([^"']+)["'];$/gm
const BUILT = join(ROOT, 'dist')

/** The project files and packages that a built file imports statically, directly or indirectly. */
function loadedBy(entry: string): { readonly files: ReadonlySet<string>; readonly packages: ReadonlySet<string> } {
  const files = new Set<string>()
  const packages = new Set<string>()
  const pending = [join(BUILT, entry)]
  for (let file = pending.pop(); file !== undefined; file = pending.pop()) {
    const path = relative(BUILT, file)
    if (files.has(path)) continue
    files.add(path)
    for (const [, specifier] of readFileSync(file, 'utf8').matchAll(STATIC_IMPORT)) {
      if (specifier!.startsWith('.')) pending.push(join(file, '..', specifier!))
      else if (!specifier!.startsWith('node:')) packages.add(specifier!)
    }
  }
  return { files, packages }
}

test('the CLI loads only its argument parser and option definitions at startup', () => {
  const { files, packages } = loadedBy('cli.js')
  expect([...packages]).toEqual(['commander'])
  // Every command contributes an options file.
  const others = [...files].filter((path) => !path.endsWith('options.js'))
  expect(others.length).toBeLessThanOrEqual(31)
})

test('the main thread of petrel run loads no simulator', () => {
  const { files } = loadedBy('commands/run/start-thread.js')
  expect([...files].filter((path) => /^(?:sim|explore|checks|nodes|reports)\//.test(path))).toEqual([])
})

test('petrel test does not load the simulated Node.js', () => {
  const relays = ['postgres', 'mysql', 'mongodb', 'redis'].map((store) => `stores/databases/${store}/relay/server.js`)
  const files = ['commands/test/test.js', ...relays].flatMap((entry) => [...loadedBy(entry).files])
  expect(files).toContainEqual(expect.stringMatching(/^service-checks\/search\//))
  expect(files.filter((path) => path.startsWith('nodejs/') && !path.startsWith('nodejs/helpers/'))).toEqual([])
})

test('petrel bench loads benchmarks lazily', () => {
  expect(loadedBy('bench/command.js').files).toContain('bench/index.js')
  expect([...loadedBy('bench/command.js').files].filter((path) => /^(nodes|checks)\//.test(path))).toEqual([])
})

test.each(['setup', 'up', 'node', 'client'])('petrel %s imports no application at startup', (command) => {
  const { files } = loadedBy(`commands/cluster/${command}.js`)
  expect(files).toContain('systems/index.js')
  expect([...files].filter((path) => /^systems\/[\w-]+\/system\.js$/.test(path))).toEqual([])
})

test.each(['runtime/index.js', 'commands/cluster/node.js', 'commands/pipeline/node.js'])(
  'a production node loads no test harness through %s',
  (entry) => {
    const harness =
      /^(?:runner\/(?:chaos|branch|sweep|project)|explore\/(?:run|plan|sweep)|reports\/failure|sim\/world)/
    const { files } = loadedBy(entry)
    expect(files).toContain('runtime/host/host-machine.js')
    expect([...files].filter((path) => harness.test(path))).toEqual([])
  },
)

test("import 'petrel' loads a bundle instead of hundreds of modules", () => {
  const { files, packages } = loadedBy('index.js')
  expect(files.size).toBeLessThan(170)
  expect([...packages].filter((name) => ['zod', 'fast-check', 'jiti', 'undici'].includes(name))).toEqual([])
})

test("import 'petrel/testing' loads a bundle too", () => {
  expect(loadedBy('runner/testing/index.js').files.size).toBeLessThan(285)
})

test("a configuration gets the command's own petrel/testing through a computed import", () => {
  const folder = temporaryFolder({
    'petrel.config.ts': "export default (await import(['.', 'hidden.ts'].join('/'))).scenario",
    'hidden.ts': `import { defineSimulation } from 'petrel/testing'
      export const scenario = defineSimulation({ name: 'hidden' }, () => {})`,
  })
  const outcome = petrel(folder, ['run', '--runs', '1'])
  expect(outcome).toMatchObject({ status: 0, stdout: expect.stringContaining('PASS hidden') })
})

test('the bundles that servers load contain no planted bugs', () => {
  // A chunk names each of its modules in a comment.
  const bugsOf = (entry: string): readonly string[] =>
    [...loadedBy(entry).files].flatMap(
      (path) =>
        `// ${path}\n${readFileSync(join(BUILT, path), 'utf8')}`.match(/^\/\/.*nodes\/\S+\/bugs\/\S+\.js$/gm) ?? [],
    )
  expect(bugsOf('index.js')).not.toEqual([])
  const systems = ['raft-kv', 'dht-kv', 'distrisearch', 'coffee-shop', 'bike-rides'].map(
    (name) => `systems/${name}/system.js`,
  )
  expect(['commands/cluster/node.js', 'commands/pipeline/node.js', ...systems].flatMap(bugsOf)).toEqual([])
})

test.each([
  ['UsageError', 'sim/validation/usage-error.js'],
  ['check', 'checks/index.js'],
  ['DecodeError', 'sim/encoding/encoding.js'],
  ['outsidePromises', 'nodejs/host/microtasks.js'],
])('%s is the same object in the root entry point and in %s', (name, path) => {
  const load = (file: string): unknown => createRequire(import.meta.url)(join(BUILT, file))[name]
  expect(load(path)).toBeTypeOf('function')
  expect(load('index.js')).toBe(load(path))
})
