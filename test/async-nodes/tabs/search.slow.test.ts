import { cpSync, mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { ROOT } from '../../support/compiler.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

const folder = sharedFolder()
cpSync(new URL('petrel.config.mjs', import.meta.url), join(folder, 'petrel.config.mjs'))
mkdirSync(join(folder, 'node_modules'))
symlinkSync(ROOT, join(folder, 'node_modules/petrel'))

test('a correct election passes under all four faults of tabs, and its runs repeat', () => {
  const { status, stdout } = petrel(folder, ['run', 'waits', '--runs', '40', '--verify', '--jobs', '1'])
  expect(status).toBe(0)
  for (const kind of ['close', 'reload', 'freeze', 'offline']) expect(stdout).toMatch(new RegExp(`${kind}\\s+[1-9]`))
})

test('a failure shrinks to one freeze, replays, and names the lock and the key with their lines', () => {
  const found = petrel(folder, ['run', 'steals', '--bail', '--nemesis', 'freeze,reload', '--jobs', '1']).stdout
  expect(found).toMatch(/FAULTS +1 of \d+ kept[^]*tab\d is frozen/)
  const { status, stdout } = petrel(folder, ['replay', /v\d\.steals\.\S+/.exec(found)[0]])
  expect(status).toBe(1)
  expect(stdout).toMatch(/steals the lock "leader"\s+petrel\.config\.mjs:13/)
  expect(stdout).toMatch(/writes localStorage beatAtMs = \d+\s+petrel\.config\.mjs:10/)
})
