import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { notesOf } from './support.ts'

/** Imports one name from a package whose modules log that they have run, and then reads another. */
async function listEvaluated(sideEffects, unusedCode = '') {
  const folder = join(temporaryFolder(), 'node_modules', 'library')
  mkdirSync(folder, { recursive: true })
  const files = {
    'package.json': JSON.stringify({ type: 'module', main: 'index.js', sideEffects }),
    'index.js':
      "export * as late from './late.js'\nexport { unused } from './unused.js'\nexport { used } from './used.js'",
    'used.js': "console.log('used'); export const used = 1",
    'late.js': "console.log('late'); export const value = 2",
    'unused.js': `console.log('unused'); export const unused = 3; ${unusedCode}`,
    '../../main.mjs':
      "import * as all from 'library'\nimport { used } from 'library'\nconsole.log(used + all.late.value)",
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  return await notesOf({ app: (node) => node.import(join(folder, '../../main.mjs')) })
}

test.each([false, []])('a package with sideEffects: %j evaluates a re-export when it is used', async (sideEffects) => {
  expect(await listEvaluated(sideEffects)).toEqual(['used', 'late', '3'])
})

test.each([undefined, true, ['*.css']])('a package with sideEffects: %j evaluates all', async (sideEffects) => {
  expect(await listEvaluated(sideEffects)).toEqual(['late', 'unused', 'used', '3'])
})

test.each(['./unused.js', 'unused.js'])('a file that sideEffects lists as %s is evaluated at once', async (path) => {
  expect(await listEvaluated([path])).toEqual(['unused', 'used', 'late', '3'])
})

test('a module with a top-level await is never deferred', async () => {
  expect(await listEvaluated(false, 'await 0')).toEqual(['unused', 'used', 'late', '3'])
})
