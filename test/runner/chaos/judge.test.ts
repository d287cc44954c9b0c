import { describe, expect, test } from 'vitest'
import { isVisible, judgeRun, type Seen } from '../../../runner/chaos/judge.ts'
import { Lateness } from '../../../runner/chaos/lateness.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { Operation } from '../../../checks/history.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const plan = planRun(raftKv, 1, raftKv.defaults)
const emptyRun: Seen = { history: [], broken: [], endMs: plan.endMs, busy: undefined }

function operation(id: number, over: Partial<Operation>): Operation {
  const base = { process: 'c1', input: { action: 'get', key: 'x' }, output: null, outcome: 'ok' } as const
  return { id, invokedAtMs: id * 10, returnedAtMs: id * 10 + 5, ...base, ...over } as Operation
}

/** An operation that starts well into the recovery phase and fails. */
const unserved = [operation(1, { outcome: 'fail', output: undefined, invokedAtMs: plan.calmAtMs + 1_800 })]

describe('checking a run against real processes', () => {
  test('uses only history properties and client-visible properties', () => {
    const visible = raftKv.properties(raftKv.defaults).filter(isVisible)
    expect(visible.map(({ name }) => name)).toEqual(['linearizable', 'clients are served in the calm'])
    expect(
      dhtKv
        .properties(dhtKv.defaults)
        .filter(isVisible)
        .map(({ name }) => name),
    ).toEqual(
      expect.arrayContaining(['an answer holds every acknowledged write', 'an answer holds nothing that was replaced']),
    )
  })

  test('a machine that threw is a violation', () => {
    const broken = [{ node: 'n2', reason: 'a handler threw: Error: no', atMs: 7 }]
    const { verdict, violations } = judgeRun(raftKv, plan, { ...emptyRun, broken }, true)
    expect({ verdict, summary: violations[0]!.summary }).toEqual({
      verdict: 'violated',
      summary: 'n2: a handler threw: Error: no',
    })
  })

  test('reading a value that was never written is a violation, even in an interrupted run', () => {
    const history = [operation(0, {}), operation(1, { output: 'ghost' })]
    for (const isWhole of [true, false])
      expect(judgeRun(raftKv, plan, { ...emptyRun, history }, isWhole).verdict).toBe('violated')
  })

  test('unserved clients in the recovery phase are a violation unless the run was interrupted', () => {
    const seen = { ...emptyRun, history: unserved, endMs: plan.endMs + 5_000 }
    expect(judgeRun(raftKv, plan, seen, true)).toMatchObject({
      verdict: 'violated',
      violations: [{ property: 'clients are served in the calm' }],
    })
    expect(judgeRun(raftKv, plan, seen, false).verdict).toBe('ok')
  })

  test('the verdict is unknown if the host stalled processes during the recovery phase', () => {
    const lateness = new Lateness(plan.calmAtMs)
    lateness.of('n2', 300, plan.calmAtMs + 2_000)
    lateness.of('n3', 900, plan.calmAtMs + 2_000)
    const seen = { ...emptyRun, history: unserved, endMs: plan.endMs + 5_000, busy: lateness.inWords }
    expect(judgeRun(raftKv, plan, seen, true)).toEqual({
      verdict: 'unknown',
      reason:
        'during the recovery phase n3 was stalled for 900 ms: the host was too busy to check "clients are served in the calm"',
      violations: [],
    })
  })
})

test('ignores stalls that are short or began in the fault phase', () => {
  const lateness = new Lateness(1_000)
  lateness.of('n1', 5_000, 900)
  lateness.of('n1', 5_000, 1_500)
  lateness.of('n1', 100, 3_000)
  expect(lateness.inWords).toBeUndefined()
  lateness.of('n1', 2_000, 3_000)
  expect([lateness.ofAtLeast(5_000), lateness.ofAtLeast(2_000)]).toEqual([undefined, expect.stringContaining('n1')])
})
