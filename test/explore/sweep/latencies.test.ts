import { expect, test } from 'vitest'
import type { Operation } from '../../../checks/history.ts'
import { latenciesOf, LatencyTally } from '../../../explore/sweep/latencies.ts'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const taking = (ms: number, outcome: Operation['outcome'] = 'ok'): Operation => ({
  id: 0,
  process: 'c1',
  input: null,
  invokedAtMs: 0.1,
  returnedAtMs: 0.1 + ms,
  outcome,
})

function latencies(...history: readonly Operation[]) {
  const tally = new LatencyTally()
  tally.addHistory(history)
  return latenciesOf(tally.counts())
}

test('computes latency percentiles', () => {
  const history = Array.from({ length: 100 }, (_, at) => taking(100 - at))
  expect(latencies(...history)).toEqual({ p50: 50, p95: 95, p99: 99, max: 100 })
})

test.each([
  [0, 0],
  [0.042, 0.042],
  [1.2, 1.2],
  [1.201, 1.3],
  [99_001, 100_000],
])('%d ms falls into the %d ms bucket', (ms, counted) => {
  expect(latencies(taking(ms))?.max).toBe(counted)
})

test('counts only successful operations', () => {
  expect(latencies(taking(5, 'fail'), taking(Infinity, 'info'))).toBe(undefined)
})

test('a sweep reports latencies only if its parts have latency counts', () => {
  const settings = { ...raftKv.defaults, operations: 20, durationMs: 2500 }
  const part = sweepSeeds(raftKv, { settings, nemesis: [] }, 1, 2)
  expect(part.latencyCounts!.reduce((sum, [, operations]) => sum + operations, 0)).toBe(part.operations.ok)
  const [whole, bare] = [new SweepMerge(raftKv, settings), new SweepMerge(raftKv, settings)]
  whole.add(part)
  bare.add({ ...part, latencyCounts: undefined })
  expect(whole.totals().latencyMs).toEqual(latenciesOf(part.latencyCounts!))
  expect(bare.totals()).not.toHaveProperty('latencyMs')
})
