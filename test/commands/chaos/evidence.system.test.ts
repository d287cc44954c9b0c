import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

const folder = sharedFolder()
const CHAOS = ['chaos', 'forgetful', '--config', join(import.meta.dirname, 'support/unused-note.config.mjs')]

test('a run whose faults all wait for a note that never comes is unknown, and names the note', () => {
  const { status, stdout } = petrel(folder, CHAOS)
  expect(stdout).toContain('no fault took effect')
  expect(stdout).toMatch(/the\s+note\s+"became\s+leader"/)
  expect(status).toBe(2)
})

test('the same run passes if it asks for no faults', () => {
  expect(petrel(folder, [...CHAOS, '--nemesis', 'none']).status).toBe(0)
})

const REGISTER = ['chaos', 'register', '--config', join(import.meta.dirname, 'support/verdicts.config.mjs')]

test('a run is unknown if no property is left to judge, and passes with one', () => {
  expect(petrel(folder, REGISTER, { PROPERTY: 'none', BUG: '1' })).toMatchObject({
    status: 2,
    stdout: expect.stringContaining('No property of register can be checked'),
  })
  expect(petrel(folder, REGISTER)).toMatchObject({ status: 0, stdout: expect.stringMatching(/not judged .*inside/) })
})

test('a known failure is accepted and reported, and another entry does not accept it', () => {
  const { status, stdout } = petrel(folder, [...REGISTER, '--json'], { BUG: '1', KNOWN: 'linearizable' })
  expect([status, JSON.parse(stdout)]).toMatchObject([0, { verdict: 'ok', known: { linearizable: 1 }, failures: [] }])
  expect(petrel(folder, REGISTER, { BUG: '1', KNOWN: 'linearizable' }).stdout).toMatch(/known +linearizable +\(1 run\)/)
  expect(petrel(folder, REGISTER, { BUG: '1', KNOWN: 'something else' }).status).toBe(1)
})
