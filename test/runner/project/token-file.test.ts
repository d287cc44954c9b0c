import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { recordedFrom } from '../../../runner/project/token-file.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test('a report stands for its token also where that was too long for it, and is in a file beside it', () => {
  const folder = temporaryFolder()
  const report = join(folder, 'failure.txt')
  writeFileSync(report, 'FAIL register\n  replay   npx petrel replay petrel-register-2.token   # code 16e5d15\n')
  expect(() => recordedFrom(report)).toThrow('is in petrel-register-2.token, which is missing')
  writeFileSync(join(folder, 'petrel-register-2.token'), 'v2.register.2.kQ4x\n')
  expect(recordedFrom(report)).toEqual({ token: 'v2.register.2.kQ4x' })
})
