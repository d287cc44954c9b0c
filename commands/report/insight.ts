import { bakedIn } from '../../explore/causes/baked-in.ts'
import { causeOf } from '../../explore/causes/cause.ts'
import { reroll } from '../../explore/causes/futures.ts'
import type { RunPlan } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Story } from '../../reports/failure/story.ts'
import type { Insight } from '../../reports/run-page/data.ts'

/** The event budget for the analysis, which takes about ten seconds. */
const MAX_EVENTS = 3_000_000
const ODDS_RUNS = 120
/** A plan with more faults was probably not shrunk, so testing them one by one would not find the cause. */
const FEW_FAULTS = 5
const CAUSE_RUNS = 200
const RESEEDED_RUNS = 20

/** Returns the analysis from shrinking if there is one. Otherwise computes it from a few hundred more runs. */
export function insightOf(scenario: Scenario, plan: RunPlan, { shrunk, violation, result }: Story): Insight {
  if (shrunk !== undefined) {
    const { bakedIn: odds, required, cause, before } = shrunk
    return { bakedIn: odds, required, cause, faultsBefore: before.faults }
  }
  if (result === undefined) return {}
  const fingerprint = fingerprintOf(scenario.name, violation)
  const runs = MAX_EVENTS / Math.max(1, result.events)
  const run = { plan, result }
  const isSmall = plan.faults.length <= FEW_FAULTS
  return {
    bakedIn: runs > ODDS_RUNS ? bakedIn(scenario, run, fingerprint) : undefined,
    required: isSmall && runs > RESEEDED_RUNS * FEW_FAULTS ? requiredOf(scenario, plan, fingerprint) : undefined,
    cause: isSmall && runs > CAUSE_RUNS ? causeOf(scenario, run, fingerprint) : undefined,
  }
}

/** For each fault, counts how many reseeded runs pass without it. */
function requiredOf(scenario: Scenario, plan: RunPlan, fingerprint: string): Insight['required'] {
  return plan.faults.map((fault) => {
    const without = { ...plan, faults: plan.faults.filter((other) => other !== fault) }
    const { failing } = reroll(scenario, without, 1, RESEEDED_RUNS, fingerprint)
    return { fault: fault.id, pass: RESEEDED_RUNS - failing, of: RESEEDED_RUNS }
  })
}
