import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs'
import { join, posix } from 'node:path'
import { expect, test } from 'vitest'
import { execFileSync } from '../support/child-process.ts'
import { ROOT } from '../support/compiler.ts'
import { packedFiles } from '../support/packed-files.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

let listed: readonly string[] | undefined
const shipped = () => (listed ??= packedFiles())
const isScript = (path: string) => /^(?:dist|bin)\/.*\.c?js$/.test(path)

/** These are started by a path that is put together at run time. */
const STARTED_BY_PATH = [
  'dist/async-nodes/browser/page/vite-build.js',
  'dist/stores/databases/helpers/clean-up.js',
  'dist/stores/databases/helpers/worker.js',
  ...['http-client', 'http-server', 'tcp-client', 'tcp-server'].map((name) => `dist/bench/programs/${name}.js`),
]

/** The files of the clone that a script names by a relative path. */
function filesNamedBy(path: string) {
  const names = readFileSync(join(ROOT, path), 'utf8').match(/(?<=["'])[\w./-]+\.c?js(?=["'])/g) ?? []
  return names.map((name) => posix.join(path, '..', name)).filter((named) => existsSync(join(ROOT, named)))
}

test('the package has exactly the scripts that its command and its exports can load', () => {
  const { bin, exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  const entries = JSON.stringify([bin, exports]).match(/(?:bin|dist)\/[^"]+\.c?js/g)!
  const reachable = new Set([...entries, ...STARTED_BY_PATH])
  for (const path of reachable) for (const named of filesNamedBy(path)) reachable.add(named)
  expect(shipped().filter(isScript).sort()).toEqual([...reachable].sort())
})

test('the package has no page for contributors', () => {
  const forUsers =
    /^(?:README|CHANGELOG|SECURITY)\.md$|^(?:docs|examples|labs\/\w+\/skeleton)\/|^systems\/(?:raft-kv|dht-kv|distrisearch|coffee-shop|bike-rides)\/README\.md$/
  expect(shipped().filter((path) => path.endsWith('.md') && !forUsers.test(path))).toEqual([])
})

test('the package has the code hashes of the clone, so that both replay a token without a warning', () => {
  const installed = temporaryFolder()
  for (const path of ['package.json', ...shipped().filter(isScript)]) cpSync(join(ROOT, path), join(installed, path))
  symlinkSync(join(ROOT, 'node_modules'), join(installed, 'node_modules'))
  const script = `import { codeHash } from './dist/runtime/installation/code-hash.js'
    import { recordedCodeHash } from './dist/runtime/recording/code.js'
    console.log(codeHash(), recordedCodeHash())`
  const hashesIn = (cwd: string) =>
    execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd, encoding: 'utf8' })
  expect(hashesIn(installed)).toBe(hashesIn(ROOT))
})
