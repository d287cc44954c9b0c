import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { RunPlan } from '../../../explore/result.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { thinCheckpoints } from '../../../explore/run/token-content.ts'
import { shrinkFailure } from '../../../explore/shrinking/shrink.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { EXTENDED } from '../../support/extended.ts'

/**
 * Runs this hard to shrink are rare. They are stored as tokens, so that changes to plan generation do not lose them.
 */
function keptPlan(bug: string): RunPlan {
  return readToken(raftKv, readFileSync(new URL(`tokens/${bug}.token`, import.meta.url), 'utf8')).plan
}

test('replaces six interdependent faults with a smaller plan that has the same failure', { timeout: 240_000 }, () => {
  const plan = keptPlan('R05')
  const fingerprint = fingerprintOf(raftKv.name, executeRun(raftKv, plan).violations[0]!)
  const shrunk = shrinkFailure(raftKv, plan, fingerprint).plan
  expect(shrunk.faults.length).toBeLessThanOrEqual(3)
  expect(shrunk.faults.filter(({ when }) => when !== undefined)).toEqual([])
  expect(fingerprintOf(raftKv.name, executeRun(raftKv, shrunk).violations[0]!)).toBe(fingerprint)
})

test.runIf(EXTENDED)(
  'reproduces a rare violation with another workload and stores that workload in the token',
  { timeout: 400_000 },
  () => {
    const plan = keptPlan('R21')
    const violation = executeRun(raftKv, plan).violations[0]!
    expect(violation.shape).toBe('value read and lost again')
    const fingerprint = fingerprintOf(raftKv.name, violation)
    const { plan: shrunk, result } = shrinkFailure(raftKv, plan, fingerprint)
    expect(shrunk.faults.length).toBeLessThanOrEqual(6)
    expect(plan.operations).not.toContainEqual(shrunk.operations[0])
    const { traceHash } = result
    const content = {
      scenario: raftKv.name,
      seed: 7,
      plan: shrunk,
      code: '0000000',
      traceHash,
      checkpoints: thinCheckpoints(result.checkpoints),
      fingerprint,
    }
    const replayed = executeRun(raftKv, readToken(raftKv, writeToken(raftKv, content)).plan)
    expect(replayed.traceHash).toBe(traceHash)
    expect(fingerprintOf(raftKv.name, replayed.violations[0]!)).toBe(fingerprint)
  },
)
