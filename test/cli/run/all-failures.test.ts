import { expect, onTestFinished, test, vi } from 'vitest'
import { requestOf } from '../../../commands/run/run-request.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

test.each([
  [true, 1],
  [false, 0],
])('--all-failures gets a warning if the scenario is a script test: %s', (scripted, warnings) => {
  const write = vi.spyOn(process.stderr, 'write').mockImplementation(() => true)
  onTestFinished(() => write.mockRestore())
  requestOf({ ...raftKv, scripted }, { allFailures: true, shrink: true })
  expect(write.mock.calls.filter(([text]) => String(text).includes('--all-failures has no effect'))).toHaveLength(
    warnings,
  )
})
