import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { afterwards, type ClusterView, eventually, type Property } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import type { Judgement } from '../../../runner/chaos/judge.ts'
import { isSeenLast, lastLook, withLastLook } from '../../../runner/chaos/last-look.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const plan = planRun(dhtKv, 1, dhtKv.defaults)
const count = (view: ClusterView): number => view.nodes[0]!.state as number

/** Runs the final check on a single node whose state is the number of times it has been inspected. */
function checkFinalState(...properties: readonly Property[]) {
  return checkWithStalls(() => 0, ...properties)
}

function checkWithStalls(leftOutMs: () => number, ...properties: readonly Property[]) {
  let looks = 0
  const scenario: Scenario = { ...dhtKv, properties: () => properties }
  const look = async (): Promise<ClusterView> => {
    const one = { id: 'n1', role: 'server', up: true, incarnation: 1, state: ++looks }
    return { nowMs: looks, nodes: [one], node: () => one }
  }
  const { signal } = new AbortController()
  return { found: lastLook({ scenario, plan, recorder: { history: [] }, look, signal, leftOutMs }), looks: () => looks }
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

describe('the final inspection of node states', () => {
  test('checks end-of-run properties only if the scenario allows it', () => {
    const seen = dhtKv.properties(dhtKv.defaults).filter((property) => isSeenLast(dhtKv, property))
    expect(seen.map(({ name }) => name)).toEqual([
      'no acknowledged write is lost',
      'all nodes come to one ring',
      'the ring has no ghosts',
      'the ring settles',
      'all replicas are equal',
      'every HTTP request is answered',
    ])
    expect(raftKv.properties(raftKv.defaults).filter((property) => isSeenLast(raftKv, property))).toEqual([])
  })

  test('is repeated until each property has held', async () => {
    const atTwo = eventually('two', (view) => (count(view) === 2 ? undefined : 'not two'), { atEnd: false })
    const atThree = afterwards('three', (_history, view) => (count(view) >= 3 ? undefined : { summary: 'not yet' }))
    const { found, looks } = checkFinalState(atTwo, atThree)
    await vi.advanceTimersByTimeAsync(60_000)
    expect([await found, looks()]).toEqual([{ violations: [] }, 3])
  })

  test('is no pass if a checker cannot decide', async () => {
    const check = () => ({ verdict: 'unknown', steps: 0, reason: 'too long' }) as const
    const { found } = checkFinalState({ kind: 'history', name: 'order', check })
    await vi.advanceTimersByTimeAsync(60_000)
    const ok: Judgement = { verdict: 'ok', reason: undefined, violations: [] }
    expect(withLastLook(ok, await found, undefined)).toMatchObject({ verdict: 'unknown', reason: 'too long' })
  })

  test('reports the properties that do not hold at the timeout', async () => {
    const never = eventually('never', () => 'it did not come')
    const once = eventually('once', (view) => (count(view) === 1 ? undefined : 'gone again'))
    const { found } = checkFinalState(never, once)
    await vi.advanceTimersByTimeAsync(60_000)
    expect((await found).violations.map(({ summary }) => summary)).toEqual(['it did not come', 'gone again'])
  })

  test('extends the timeout while the host stalls nodes', async () => {
    const beganMs = performance.now()
    const halfTheTime = () => (performance.now() - beganMs) / 2
    const late = eventually('late', (view) => (count(view) === 70 ? undefined : 'it did not come'))
    const { found } = checkWithStalls(halfTheTime, late)
    await vi.advanceTimersByTimeAsync(60_000)
    expect(await found).toEqual({ violations: [] })
  })

  test('makes the verdict violated, or unknown if the host was busy', async () => {
    const { found } = checkFinalState(eventually('never', () => 'it did not come'))
    await vi.advanceTimersByTimeAsync(60_000)
    const { violations } = await found
    const ok: Judgement = { verdict: 'ok', reason: undefined, violations: [] }
    expect(withLastLook(ok, { violations: [] }, undefined)).toEqual(ok)
    expect(withLastLook(ok, { violations }, undefined)).toMatchObject({ verdict: 'violated', violations })
    expect(withLastLook(ok, { violations }, 'it was slow')).toEqual({
      verdict: 'unknown',
      reason: 'it was slow: the host was too busy to check "never"',
      violations: [],
    })
  })
})
