import { expect, test } from 'vitest'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { lessons } from '../../../scenarios/lessons/index.ts'

/** Checks the claims in the text of lesson 14 against its runs. */

const { scenario, plan } = lessons.get(14)!
const run = (variant: string): RunResult =>
  executeRun(scenario, { ...plan, settings: { ...plan.settings, bug: variant } }, { trace: true })
const broken = ({ violations }: RunResult): readonly string[] => violations.map(({ property }) => property)

/** The latencies of the operations from index `from` up to `to`. */
const tookMs = ({ history }: RunResult, from: number, to: number): readonly number[] =>
  history.slice(from, to).map(({ invokedAtMs, returnedAtMs }) => Math.round(returnedAtMs - invokedAtMs))

/** The response time of `n1` for each query. */
function answersOfN1({ trace }: RunResult): readonly number[] {
  const ofN1 = trace!.events.filter(({ kind, peer }) => kind === 'deliver' && peer === 'n1')
  return ofN1.map(({ atUs, body }) => {
    const { id } = body as { readonly id: number }
    const query = trace!.events.find(({ label, node, body: asked }) => {
      return label === 'Query' && node === 'n1' && (asked as { readonly id: number }).id === id
    })!
    return Math.round((atUs - trace!.events[query.cause - 1]!.atUs) / 1000)
  })
}

test('latency grows with each request until c4 times out', () => {
  const result = run('asks n1 each time')
  expect([...new Set(answersOfN1(result).slice(0, 10))]).toEqual([50, 250])
  expect(tookMs(result, 4, 7)).toEqual([160, 230, 300])
  const [first] = result.violations
  expect(first!.property).toBe('clients are served within 350 ms')
  expect(result.trace!.events[first!.atEvent! - 1]).toMatchObject({ kind: 'return', node: 'c4', atUs: 1_010_000 })
})

test('a shorter timeout only delays the failure, and a circuit that never closes ignores a recovered node', () => {
  const shorter = run('waits for 60 ms')
  expect(broken(shorter)).toEqual(['clients are served within 350 ms'])
  expect(shorter.violations[0]!.atMs).toBeGreaterThan(1_010)
  expect(broken(run('never asks n1 again'))).toEqual(['n1 is asked again once it is well'])
})

test('the circuit opens after three timeouts, reopens after a failed probe and then closes', () => {
  const result = run('has a circuit breaker')
  expect(broken(result)).toEqual([])
  const notes = result.trace!.events.flatMap(({ atUs, notes: said }) => said.map(({ event }) => [atUs / 1000, event]))
  expect(notes).toEqual([
    [825, 'opens the circuit'],
    [1_485, 'opens the circuit'],
    [2_075, 'closes the circuit'],
  ])
})
