import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun, fingerprintOf } from '../../../explore/run/run.ts'
import { shrinkFailure } from '../../../explore/shrinking/shrink.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

test(
  'a run whose six faults all hang on each other gives way to a small storm with the same failure',
  { timeout: 240_000 },
  () => {
    const plan = planRun(raftKv, 186, { ...raftKv.defaults, bug: 'R05' }, { strategy: 'mixed' })
    const fingerprint = fingerprintOf(raftKv.name, executeRun(raftKv, plan).violations[0]!)
    const shrunk = shrinkFailure(raftKv, plan, fingerprint).plan
    expect(shrunk.faults.length).toBeLessThanOrEqual(3)
    expect(shrunk.faults.filter(({ when }) => when !== undefined)).toEqual([])
    expect(fingerprintOf(raftKv.name, executeRun(raftKv, shrunk).violations[0]!)).toBe(fingerprint)
  },
)
