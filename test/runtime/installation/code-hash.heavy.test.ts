import { appendFileSync, cpSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { codeHash } from '../../../runtime/installation/code-hash.ts'
import { execFileSync } from '../../support/child-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'

test('the code hash is 7 hex digits and stable across calls', () => {
  expect(codeHash()).toMatch(/^[0-9a-f]{7}$/)
  expect(codeHash()).toBe(codeHash())
})

test('the code hash depends on the contents of user files, but not on their order or line endings', () => {
  const folder = temporaryFolder({ 'a.ts': 'one\ntwo\n', 'b.ts': 'three' })
  const files = [join(folder, 'a.ts'), join(folder, 'b.ts')]
  const before = codeHash(files)
  expect(before).not.toBe(codeHash())
  expect(codeHash([...files].reverse())).toBe(before)
  writeFiles(folder, { 'a.ts': 'one\r\ntwo\r\n' })
  expect(codeHash(files)).toBe(before)
  writeFiles(folder, { 'a.ts': 'one\ntwo\nt', 'b.ts': 'hree' })
  expect(codeHash(files)).not.toBe(before)
})

test('an edit in nodejs/ changes both hashes, one in systems/ only that of recordings, and one in reports/ neither', () => {
  const folder = temporaryFolder({ 'package.json': '{ "type": "module" }' })
  cpSync(join(ROOT, 'dist'), folder, { recursive: true, filter: (path) => !path.endsWith('.d.ts') })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  const script = `import { codeHash } from './runtime/installation/code-hash.js'
    import { recordedCodeHash } from './runtime/recording/code.js'
    console.log(JSON.stringify({ token: codeHash(), recording: recordedCodeHash() }))`
  const hashes = (): Record<string, string> =>
    JSON.parse(execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: folder, encoding: 'utf8' }))
  let current = hashes()
  const changedByEditing = (path: string): readonly string[] => {
    const before = current
    appendFileSync(join(folder, path), '// edited\n')
    current = hashes()
    return Object.keys(before).filter((name) => current[name] !== before[name])
  }
  expect(changedByEditing('nodejs/machine.js')).toEqual(['token', 'recording'])
  expect(changedByEditing('systems/raft-kv/system.js')).toEqual(['recording'])
  expect(changedByEditing('reports/summary.js')).toEqual([])
})
