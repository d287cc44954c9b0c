import { expect, test } from 'vitest'
import { twoPhaseCommit } from '../../bench/model-checking/two-phase-commit.ts'
import { reportProgress } from '../../commands/run/exhaustive-progress.ts'
import { exploreAll } from '../../index.ts'
import { checkMemory } from '../../runner/model-check/memory-guard.ts'

test('a search stops before the heap is full, or before its next allocation would exhaust the host', () => {
  const usage = { heapBytes: 50, heapLimitBytes: 100, residentBytes: 500, residentLimitBytes: 1000 }
  expect(checkMemory({ growthBytes: 100 }, usage)).toBeUndefined()
  expect(checkMemory({ growthBytes: 400 }, usage)?.reason).toMatch(/^the process/)
  expect(checkMemory({ growthBytes: 0 }, { ...usage, heapBytes: 75 })?.reason).toMatch(/^the heap/)
})

test('a search that reaches its time limit is unknown', () => {
  expect(exploreAll(twoPhaseCommit(3), {}, { timeLimitMs: 0 })).toMatchObject({ verdict: 'unknown', cutBy: ['time'] })
})

test('progress is written as plain lines at growing intervals', () => {
  const lines: string[] = []
  const report = reportProgress('commit', (line) => lines.push(line))
  let elapsedMs = 0
  exploreAll(
    twoPhaseCommit(5),
    { network: 'duplicating' },
    { onProgress: (progress) => report(progress, (elapsedMs += 1_000)) },
  )
  expect(lines.slice(0, 3)).toEqual(
    [3, 6, 12].map((seconds) =>
      expect.stringMatching(`^commit: depth \\d+ complete, .* states, .* MiB, ${seconds} s\n$`),
    ),
  )
})
