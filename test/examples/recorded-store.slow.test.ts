import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrel } from '../cli/support/petrel.ts'
import { spawnSync } from '../support/child-process.ts'

const EXAMPLE = join(ROOT, 'examples', 'recorded-store')
const VITEST = join(ROOT, 'node_modules', 'vitest', 'vitest.mjs')

test('the recorded-store example passes its tests and writes a history that petrel check can read', () => {
  const folder = temporaryFolder()
  const { VITEST: _inside, ...inherited } = process.env
  const env = { ...inherited, NO_COLOR: '1', PETREL_RECORD: join(folder, 'history.jsonl') }
  const { status, stdout } = spawnSync(process.execPath, [VITEST, 'run'], { cwd: EXAMPLE, encoding: 'utf8', env })
  expect(stdout).toMatch(/Tests {2}2 passed/)
  expect(status).toBe(0)
  // The last recording comes from the buggy store.
  expect(readFileSync(join(folder, 'history.jsonl'), 'utf8').split('\n').length).toBeGreaterThan(900)
  const checked = petrel(folder, ['check', 'history.jsonl', '--model', 'dictionary'])
  expect(checked).toMatchObject({ status: 1, stdout: expect.stringContaining('a contradiction') })
})
