import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'
import * as noble from '@noble/hashes/scrypt.js'
import bcryptjs from 'bcryptjs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { countSteps, STEP } from '../../nodejs/modules/count-steps.ts'
import { withHashFunctions, withRememberedHashes } from '../../nodejs/modules/password-hashes.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

const require = createRequire(import.meta.url)

test('bcryptjs computes a hash once, with the same result, progress and count of steps each time', async () => {
  const file = require.resolve('bcryptjs')
  const [original, edited] = [(source: string) => source, (source: string) => withRememberedHashes(file, source)].map(
    (edit) => edit(readFileSync(file, 'utf8')),
  )
  expect(edited!.split('\n')).toHaveLength(original!.split('\n').length)
  const step = vi.fn<(weight: number) => void>()
  const module = { exports: {} as typeof bcryptjs }
  // bcryptjs pauses after 100 ms. In simulation, no time passes while it computes.
  const stoppedClock = { now: () => 0 }
  const load = compileFunction(countSteps(edited!), ['module', 'exports', 'require', 'Date', STEP])
  load(module, module.exports, require, stoppedClock, withHashFunctions(file, step))
  const salt = bcryptjs.genSaltSync(4)
  const measure = (password: string, ownSalt = salt) => {
    step.mockClear()
    const hash = module.exports.hashSync(password, ownSalt)
    return { hash, calls: step.mock.calls.length, steps: step.mock.calls.reduce((sum, [weight]) => sum + weight, 0) }
  }

  const [first, again] = [measure('secret'), measure('secret')]
  expect(first.hash).toBe(bcryptjs.hashSync('secret', salt))
  expect([again.hash, again.steps]).toEqual([first.hash, first.steps])
  expect(again.calls).toBeLessThan(first.calls / 4)
  expect(measure('other').hash).toBe(bcryptjs.hashSync('other', salt))
  for (const other of [salt.replace('$04$', '$05$'), bcryptjs.genSaltSync(4)])
    expect(measure('secret', other).hash).toBe(bcryptjs.hashSync('secret', other))

  const progress: number[] = []
  await new Promise((resolve) => module.exports.hash('secret', salt, resolve, (share) => progress.push(share)))
  expect([progress[0], progress.at(-1)]).toEqual([0, 1])
})

test("noble's scrypt gets its keys from Node, and still checks its arguments", async () => {
  const file = require.resolve('@noble/hashes/scrypt.js')
  const edited = withRememberedHashes(file, readFileSync(file, 'utf8'))
  const copy = join(temporaryFolder(), 'scrypt.mjs')
  writeFileSync(copy, edited.replaceAll(/(?<=from ["'])\.\//g, new URL('.', pathToFileURL(file)).href))
  const functions = withHashFunctions(file, () => {}) as unknown as { scrypt: () => unknown }
  const derive = vi.spyOn(functions, 'scrypt')
  vi.stubGlobal(STEP, functions)
  onTestFinished(() => void vi.unstubAllGlobals())
  const { scrypt, scryptAsync } = (await import(pathToFileURL(copy).href)) as typeof noble

  for (const r of [1, 8]) {
    const options = { N: 16, r, p: 2, dkLen: 40 }
    const expected = noble.scrypt('pässword', 'salt', options)
    expect(scrypt('pässword', 'salt', options)).toEqual(expected)
    expect(await scryptAsync('pässword', Buffer.from('salt'), options)).toEqual(expected)
  }
  expect(derive).toHaveBeenCalledTimes(2)
  expect(() => scrypt('a', 'b', { N: 3, r: 8, p: 1 })).toThrow(/"N" expected a power of 2/)
})
