import { describe, expect, test } from 'vitest'
import { always } from '../../../checks/property.ts'
import type { ParticipantState } from '../../../nodes/mutual-exclusion/participant.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { RunResult } from '../../../explore/result.ts'
import { exclusionBugs } from '../../../nodes/mutual-exclusion/bugs/index.ts'
import { mutualExclusion } from '../../../scenarios/mutual-exclusion.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed + 1)

const planOf = (seed: number, bug?: string): ReturnType<typeof planRun> =>
  planRun(mutualExclusion, seed, { ...mutualExclusion.defaults, ...(bug && { bug }) }, { strategy: 'mixed' })
const run = (seed: number, bug?: string): RunResult => executeRun(mutualExclusion, planOf(seed, bug))
const broken = ({ violations }: RunResult): readonly string[] => violations.map(({ property }) => property)

const inRequestOrder = always(
  'requests are granted by number, then by name',
  (_view, last: { own: number; id: string }, { id, role, state }) => {
    const lock = role === 'server' ? (state as ParticipantState | undefined)?.lock : undefined
    if (lock?.isInside !== true) return undefined
    if (lock.own < last.own || (lock.own === last.own && id < last.id)) return `${id} was overtaken by ${last.id}`
    Object.assign(last, { own: lock.own, id })
    return undefined
  },
  () => ({ own: 0, id: '' }),
)

describe('Ricart-Agrawala mutual exclusion', () => {
  test('grants the lock to one node at a time, and eventually to every requester', () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    expect([...seen].sort()).toEqual(['a node waits until another leaves', 'two nodes ask with the same number'])
  })

  test('grants requests in their total order, unless a restart forgets the numbers', () => {
    const scenario = { ...mutualExclusion, properties: () => [inRequestOrder] }
    const isBroken = (seed: number, bug?: string): boolean => broken(executeRun(scenario, planOf(seed, bug))).length > 0
    expect(SEEDS.filter((seed) => isBroken(seed))).toEqual([])
    expect(SEEDS.some((seed) => isBroken(seed, 'forgotten-number'))).toBe(true)
  })

  test('is unavailable while any node is down, since all must agree', () => {
    const faults: readonly Fault[] = [{ id: 1, kind: 'kill', node: 'n4', atMs: 0, forGood: true }]
    const plan = { ...planOf(1), faults }
    expect(executeRun(mutualExclusion, plan).operations.ok).toBe(0)
  })

  test('recovers from an outage on slow disks by dropping expired requests', () => {
    const faults: readonly Fault[] = [{ id: 1, kind: 'pause', node: 'register', atMs: 0, forMs: 5_999 }]
    const plan = { ...planOf(1), syncMs: [20, 80] as const, faults }
    const soonAfter = executeRun(mutualExclusion, plan).history.filter(
      ({ invokedAtMs }) => invokedAtMs >= plan.calmAtMs && invokedAtMs < plan.calmAtMs + 2_000,
    )
    expect(soonAfter.map(({ outcome }) => outcome)).toContain('ok')
  })

  test('sends only messages that match its schemas', () => {
    expect(executeRun(mutualExclusion, planOf(3), { wire: true }).traceHash).toBe(run(3).traceHash)
  })
})

describe('planted bugs of mutual exclusion', () => {
  /** A seed that exposes each bug. The correct implementation passes with the same seed. */
  const WITNESSES = {
    Q02: 1,
    Q03: 20,
    'Q03-restart': 958,
    'as-published-majority': 1,
    'no-tie-break': 1,
    'forgotten-number': 2,
    'retry-storm': 2,
  }

  test.each(Object.entries(WITNESSES))('%s is detected with seed %d', (bug, seed) => {
    expect(broken(run(seed, bug))).toContain(exclusionBugs.find(({ id }) => id === bug)!.violates)
    expect(run(seed).verdict).toBe('ok')
  })
})
