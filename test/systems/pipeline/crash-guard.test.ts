import { cpSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { crashGuard } from '../../../systems/pipeline/crash-guard.ts'
import type { WorkGuard } from '../../../nodes/pipeline/worker/options.ts'
import { DiskError } from '../../../sim/machine/machine.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

function start(directory: string): WorkGuard {
  const { guard, close } = crashGuard(directory)
  onTestFinished(close)
  return guard
}

/** Each incarnation dies during its last work unit, and the next starts from the files as they were at that point. */
function afterLives(lives: readonly string[]): WorkGuard {
  let directory = temporaryFolder()
  for (const units of lives) {
    const [guard, from, to] = [start(directory), directory, temporaryFolder()]
    for (const unit of units) guard('suspect', unit, () => cpSync(from, to, { recursive: true }))
    directory = to
  }
  return start(directory)
}

test.each([[['ab', 'ab']], [['a', 'b', 'c', 'd']]])(
  'repeated worker crashes in one session block only that session: %j',
  (lives) => {
    const guard = afterLives(lives)
    expect(() => guard('suspect', 'z', () => 1)).toThrow('hung or crashed')
    expect(guard('other', 'b', () => 1)).toBe(1)
  },
)

test('a session that makes progress between worker crashes is not blocked', () => {
  expect(afterLives(['a', 'ab', 'bc', 'cd', 'de'])('suspect', 'e', () => 1)).toBe(1)
})

test.each(['', '\0\0\0\0', '["suspect","a'])('files that a power loss has left as %j blame no session', (text) => {
  const guard = start(temporaryFolder({ 'work-in-progress': text, 'crashes.json': text }))
  expect(guard('suspect', 'a', () => 1)).toBe(1)
})

test('a failed write is a disk error, which stops the node instead of failing the session', () => {
  const { guard, close } = crashGuard(temporaryFolder())
  close()
  expect(() => guard('innocent', 'a', () => 1)).toThrow(DiskError)
})
