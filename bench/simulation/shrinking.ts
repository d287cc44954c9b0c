import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunPlan, Shrunk } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import { shrinkFailure } from '../../explore/shrinking/shrink.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { median } from '../measure.ts'

/** Bugs that take longer to find are left out. */
const MAX_RUNS = 100
const FAILURES_PER_BUG = 3

/**
 * Measures how small each failure of a planted bug becomes. The true minimum is unknown, so the ratio compares with the
 * smallest result for the same fingerprint.
 */
export function shrinking(): readonly Figure[] {
  const kinds = raftKv.bugs!.map(({ id }) => shrunkFailures(id)).filter((kind) => kind.length > 0)
  const all = kinds.flat()
  const ratios = kinds.flatMap((kind) => kind.map((one) => sizeOf(one) / Math.min(...kind.map(sizeOf))))
  return [
    { name: 'shrinking', value: all.length, unit: `failures of ${kinds.length} bugs` },
    { name: 'shrinking-faults', value: median(all.map(({ plan }) => plan.faults.length)), unit: 'median' },
    {
      name: 'shrinking-operations',
      value: median(all.map(({ result }) => result.history.length)),
      unit: 'median',
    },
    { name: 'shrinking-ratio', value: median(ratios), unit: 'of the smallest known, median' },
    { name: 'shrinking-ratio-mean', value: sum(ratios) / ratios.length, unit: 'of the smallest known, mean' },
    { name: 'shrinking-replays', value: median(all.map(({ replays }) => replays)), unit: 'median' },
  ]
}

/** Shrinks the first failing runs of a bug that share a fingerprint. */
function shrunkFailures(bug: string): readonly Shrunk[] {
  const found: RunPlan[] = []
  let kind: string | undefined
  for (let seed = 1; seed <= MAX_RUNS && found.length < FAILURES_PER_BUG; seed++) {
    const plan = planRun(raftKv, seed, { ...raftKv.defaults, bug })
    const violation = executeRun(raftKv, plan).violations[0]
    if (violation === undefined) continue
    const fingerprint = fingerprintOf(raftKv.name, violation)
    kind ??= fingerprint
    if (fingerprint === kind) found.push(plan)
  }
  return found.map((plan) => shrinkFailure(raftKv, plan, kind!))
}

/** Faults plus operations, plus one because some failures need neither. */
function sizeOf({ plan, result }: Shrunk): number {
  return 1 + plan.faults.length + result.history.length
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
