import { expect, test } from 'vitest'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

test('a sweep counts its messages by type, however its runs are grouped', () => {
  const settings = { ...raftKv.defaults, operations: 20, durationMs: 2500 }
  const request = { settings, nemesis: [] }
  const merge = new SweepMerge(raftKv, settings)
  for (const seed of [1, 2]) merge.add(sweepSeeds(raftKv, request, seed, 1))
  const { messages, messagesByType = {} } = merge.totals()
  expect(messagesByType).toEqual(sweepSeeds(raftKv, request, 1, 2).messagesByType)
  expect(Object.values(messagesByType).reduce((sum, count) => sum + count)).toBe(messages)
  expect(messagesByType['AppendEntries']).toBeGreaterThan(0)
  expect(messagesByType).not.toHaveProperty('InstallSnapshot')
})
