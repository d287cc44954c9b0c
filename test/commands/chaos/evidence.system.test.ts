import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

const folder = sharedFolder()
const CHAOS = ['chaos', 'forgetful', '--config', join(import.meta.dirname, 'support/unused-note.config.mjs')]

test('a run whose faults all wait for a note that never comes is unknown, and names the note', () => {
  const { status, stdout } = petrel(folder, CHAOS)
  expect(stdout).toContain('no fault took effect')
  expect(stdout).toContain('the note "became leader"')
  expect(status).toBe(2)
})

test('the same run passes if it asks for no faults', () => {
  expect(petrel(folder, [...CHAOS, '--nemesis', 'none']).status).toBe(0)
})
