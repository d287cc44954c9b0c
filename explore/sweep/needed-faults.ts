/** Finds the kinds of fault that a failure needs, so that an entry of the baseline accepts it only after those. */
import { includesAll, kindOfEffect, listKindsOfEffects } from '../../sim/faults/effects.ts'
import { planRun } from '../plan/plan-run.ts'
import type { Provocation, RunPlan, RunResult } from '../result.ts'
import { executeRun } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { isLaterStrategy } from '../strategies/names.ts'
import { addProvocation, listFailures, type RawFailure } from './raw-failures.ts'
import { modeOf, type SweepRequest } from './sweep.ts'

/** Shrinking takes many more. Once these are used up, an entry names all the kinds of its run, and so accepts less. */
const MAX_RUNS = 150

/**
 * One bug often has several causes, as when any kind of crash loses a write. So this returns alternatives, which
 * together cover every failing run of the sweep.
 */
export function listNeededFaults(
  scenario: Scenario,
  request: SweepRequest,
  failure: RawFailure,
  shrunk: RunResult | undefined,
): readonly Provocation[] {
  const ofSweep = isLaterStrategy(request.strategy) && { strategy: request.strategy }
  const runs = failure.provocations
    .map((run) => ({ ...ofSweep, ...run }))
    .toSorted((a, b) => a.faultKinds.length - b.faultKinds.length)
  const reducer = new KindReducer(scenario, request, failure)
  const shrunkKinds = shrunk && listKindsOfEffects(Object.keys(shrunk.faults))
  let needs: readonly Provocation[] = []
  for (const run of runs) {
    if (needs.some(({ faultKinds }) => includesAll(run.faultKinds, faultKinds))) continue
    const isLikeShrunk = shrunkKinds !== undefined && includesAll(run.faultKinds, shrunkKinds)
    needs = addProvocation(needs, { ...run, faultKinds: isLikeShrunk ? shrunkKinds : reducer.reduce(run) })
  }
  return needs
}

class KindReducer {
  private readonly scenario: Scenario
  private readonly request: SweepRequest
  private readonly failure: RawFailure
  private runsLeft = MAX_RUNS

  constructor(scenario: Scenario, request: SweepRequest, failure: RawFailure) {
    this.scenario = scenario
    this.request = request
    this.failure = failure
  }

  /** Repeats a run without each kind in turn, and returns the kinds that are left. */
  reduce({ seed, strategy, faultKinds }: Provocation): readonly string[] {
    const { scenario, request, failure } = this
    // A seed does not give the plan of a recipe, and each run that does not end takes seconds.
    if (failure.recipes !== undefined || failure.violation.isEndless === true) return faultKinds
    // A long run has no planned faults.
    if (strategy === 'long') return []
    let plan = planRun(scenario, seed, request.settings, { ...request, strategy: strategy ?? request.strategy })
    let needed = faultKinds
    for (const kind of faultKinds) {
      if (!needed.includes(kind) || this.runsLeft-- <= 0) continue
      const milder = withoutKind(plan, kind)
      const remaining = this.listKindsAtFailure(milder)
      if (remaining === undefined || !includesAll(needed, remaining)) continue
      plan = milder
      needed = remaining
    }
    return needed
  }

  /** Undefined if the run does not have the failure. */
  private listKindsAtFailure(plan: RunPlan): readonly string[] | undefined {
    const result = executeRun(this.scenario, plan, modeOf(this.request))
    const failures = listFailures(plan.scenario, result, plan.seed)
    return failures.find(({ fingerprint }) => fingerprint === this.failure.fingerprint)?.provocations[0]!.faultKinds
  }
}

function withoutKind(plan: RunPlan, kind: string): RunPlan {
  const faults = plan.faults.filter((fault) => kindOfEffect(fault.kind) !== kind)
  const isBackground = kind === 'loss' || kind === 'duplication'
  return { ...plan, faults, network: isBackground ? { ...plan.network, [kind]: 0 } : plan.network }
}
