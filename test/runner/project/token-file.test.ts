import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { recordedFrom } from '../../../runner/project/token-file.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test('reads the token of a report from the separate token file that the report names', () => {
  const folder = temporaryFolder()
  const report = join(folder, 'failure.txt')
  writeFileSync(report, 'FAIL register\n  replay   npx petrel replay petrel-register-2.token   # code 16e5d15\n')
  expect(() => recordedFrom(report)).toThrow('is in petrel-register-2.token, which is missing')
  writeFileSync(join(folder, 'petrel-register-2.token'), 'v2.register.2.kQ4x\n')
  expect(recordedFrom(report)).toEqual({ token: 'v2.register.2.kQ4x' })
})
