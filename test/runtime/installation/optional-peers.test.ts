import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { checkPeerVersion } from '../../../runtime/installation/optional-peers.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

function checkBeside(version: string) {
  const folder = temporaryFolder({ 'node_modules/bullmq/package.json': JSON.stringify({ version }) })
  checkPeerVersion('bullmq', join(folder, 'node_modules/petrel/dist/index.js'))
}

test('npm accepts any version of each optional peer', () => {
  const { peerDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  expect(new Set(Object.values(peerDependencies))).toEqual(new Set(['*']))
})

test.each(['5.70.1', '6.6.9'])('a feature refuses version %s, and names the one that it needs', (version) => {
  expect(() => checkBeside(version)).toThrow(`needs bullmq 6.7.0 or later, but this project has ${version}`)
})

test.each([
  ['6.7.0', 0],
  ['6.10.0', 0],
  ['10.0.0-beta.1', 1],
])('version %s is accepted with %i warnings', (version, warnings) => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  checkBeside(version)
  expect(warn).toHaveBeenCalledTimes(warnings)
})
