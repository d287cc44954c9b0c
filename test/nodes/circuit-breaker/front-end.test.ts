import { describe, expect, test } from 'vitest'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import type { FrontEndOptions } from '../../../nodes/circuit-breaker/front-end.ts'
import { breakerCluster } from '../../../scenarios/lessons/clusters/breaker-cluster.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

const TIMEOUT_MS = 100
const breaker = { failures: 3, openForMs: 500 }
const dead = (id: number, node: string): Fault => ({ id, kind: 'kill', node, atMs: 50, forGood: true })

/** One client sends ten requests 250 ms apart, enough time for both back ends to time out. */
function run(faults: readonly Fault[], options: Partial<FrontEndOptions> = {}): RunResult {
  const { scenario, plan } = breakerCluster({
    name: 'front-end',
    about: 'a front end and two back ends',
    servers: 2,
    clients: 1,
    workMs: 40,
    servedWithinMs: 240,
    variants: { only: { timeoutMs: TIMEOUT_MS, ...options } },
    operations: Array.from({ length: 10 }, (_, place) => {
      return { client: 0, atMs: 100 + 250 * place, input: { action: 'ask' } }
    }),
    faults,
    calmAtMs: 2_700,
    durationMs: 3_000,
  })
  return executeRun(scenario, plan, { wire: true, trace: true })
}

/** The latency of each request except the first, which had to open a stream. */
const tookMs = ({ history }: RunResult): readonly number[] =>
  history.slice(1).map(({ invokedAtMs, returnedAtMs }) => Math.round(returnedAtMs - invokedAtMs))
const queryCount = ({ trace }: RunResult, node: string): number =>
  trace!.events.filter((event) => event.label === 'Query' && event.node === node && event.kind === 'deliver').length

describe('a front end', () => {
  test('uses only the preferred back end while it responds in time', () => {
    const result = run([])
    expect(result.verdict).toBe('ok')
    expect(tookMs(result)).toEqual(Array(9).fill(60))
    expect([queryCount(result, 'n1'), queryCount(result, 'n2')]).toEqual([10, 0])
  })

  test('times out on a dead back end for every request unless it has a circuit breaker', () => {
    expect(tookMs(run([dead(1, 'n1')]))).toEqual(Array(9).fill(160))
    // The third request opens the circuit. The sixth and ninth are probes.
    expect(tookMs(run([dead(1, 'n1')], { breaker }))).toEqual([160, 160, 60, 60, 160, 60, 60, 160, 60])
  })

  test('fails when all back ends are dead, immediately if all circuits are open', () => {
    const without = run([dead(1, 'n1'), dead(2, 'n2')])
    expect(without.violations.map(({ summary }) => summary)).toContain('a client was refused')
    expect(tookMs(without)).toEqual(Array(9).fill(210))
    expect(tookMs(run([dead(1, 'n1'), dead(2, 'n2')], { breaker })).slice(2, 4)).toEqual([10, 10])
  })

  test('does not count a late response as a success', () => {
    // n1 answers after 140 ms, while front waits for n2.
    const slow: Fault = { id: 1, kind: 'slow-process', node: 'n1', atMs: 50, forMs: 2_500, byMs: 45 }
    expect(tookMs(run([slow], { breaker })).slice(0, 3)).toEqual([160, 160, 60])
  })
})
