import { describe, expect, test } from 'vitest'
import { ADVERSITIES, adversityOf, causeOf, refinedFingerprint } from '../../../explore/causes/cause.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const SMALL = { ...raftKv.defaults, nodes: 3, clients: 2, operations: 30, durationMs: 2000, bug: 'R14' }

/**
 * Finds a fault-free run that elects two leaders in one term, because bug R14 counts half of the servers as a majority.
 */
function failing(): { readonly plan: ReturnType<typeof planRun>; readonly fingerprint: string } {
  for (let seed = 1; ; seed++) {
    const plan = { ...planRun(raftKv, seed, SMALL), faults: [] }
    const [violation] = executeRun(raftKv, plan).violations
    if (violation !== undefined) return { plan, fingerprint: fingerprintOf(raftKv.name, violation) }
  }
}

describe('the cause of a failure', () => {
  const { plan, fingerprint } = failing()
  const powerLoss: Fault = { id: 1, kind: 'power-loss', node: 'n3', atMs: 1900, restartAfterMs: 50 }

  test('is the mildest fault class that reproduces it, even if the plan has harsher faults', () => {
    const bad = { ...plan, faults: [powerLoss] }
    const result = executeRun(raftKv, bad, { trace: true })
    expect(fingerprintOf(raftKv.name, result.violations[0]!)).toBe(fingerprint)
    expect(causeOf(raftKv, { plan: bad, result }, fingerprint).adversity).toBe('none')
  })

  test('is the fault class of the plan when no milder one reproduces it', () => {
    const bad = { ...plan, faults: [powerLoss] }
    const result = executeRun(raftKv, bad, { trace: true })
    expect(causeOf(raftKv, { plan: bad, result }, 'another fingerprint').adversity).toBe('power loss')
  })

  test('is deterministic and part of the refined fingerprint', () => {
    const result = executeRun(raftKv, plan, { trace: true })
    const cause = causeOf(raftKv, { plan, result }, fingerprint)
    expect(causeOf(raftKv, { plan, result }, fingerprint)).toEqual(cause)
    const all = ADVERSITIES.map((adversity) => refinedFingerprint(fingerprint, { ...cause, adversity }))
    // `none` and `network` share a fingerprint, because whether network faults are needed depends on the seed.
    expect(new Set(all).size).toBe(ADVERSITIES.length - 1)
    expect(refinedFingerprint(fingerprint, { adversity: 'none', answeredBy: [] })).not.toBe(
      refinedFingerprint(fingerprint, { adversity: 'none' }),
    )
  })
})

test('a fault is classified by its most severe effect', () => {
  const crash = { id: 1, node: 'n1', atMs: 5 } as const
  const faults: readonly Fault[] = [
    { id: 1, kind: 'spawn', atMs: 1, index: 0 },
    { id: 1, kind: 'loss', atMs: 1, forMs: 5, probability: 0.5 },
    { id: 1, kind: 'clock-jump', node: 'n1', atMs: 1, byMs: 5 },
    { ...crash, kind: 'kill' },
    { ...crash, kind: 'crash-in-output', power: false },
    { ...crash, kind: 'power-loss' },
    { ...crash, kind: 'crash-in-recovery', power: true, times: 1 },
    { ...crash, kind: 'small-disk', capacityBytes: 512, forMs: 5 },
    { ...crash, kind: 'kill', disk: 'empty' },
    { ...crash, kind: 'lost-sync', forMs: 5 },
  ]
  expect(faults.map(adversityOf)).toEqual([
    'none',
    'network',
    'clock',
    'crash',
    'crash',
    'power loss',
    'power loss',
    'small disk',
    'disk',
    'disk',
  ])
})

test('a fault of a tab has the class of its counterpart on a server', () => {
  const classOf = (kind: string) => adversityOf({ kind } as Fault)
  expect(['browser-power-loss', 'storage-full', 'freeze', 'close'].map(classOf)).toEqual(
    ['power-loss', 'disk-full', 'pause', 'kill'].map(classOf),
  )
  expect(classOf('browser-power-loss')).toBe('power loss')
})
