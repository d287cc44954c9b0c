import { bakedIn } from '../../explore/causes/baked-in.ts'
import { causeOf } from '../../explore/causes/cause.ts'
import { reroll } from '../../explore/causes/futures.ts'
import type { RunPlan } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Story } from '../../reports/failure/story.ts'
import type { Insight } from '../../reports/run-page/data.ts'

/** So many events can be simulated while somebody waits for a page: some ten seconds. */
const MOST_EVENTS = 3_000_000
const ODDS_RUNS = 120
/** With more faults than these it was never shrunk, and none of them alone is the cause. */
const FEW_FAULTS = 5
const CAUSE_RUNS = 200
const OTHER_LUCKS = 20

/** What shrinking found out about a failure; where it was not shrunk now, what a few hundred runs more can tell. */
export function insightOf(scenario: Scenario, plan: RunPlan, { shrunk, violation, result }: Story): Insight {
  if (shrunk !== undefined) {
    const { bakedIn: odds, required, cause, before } = shrunk
    return { bakedIn: odds, required, cause, faultsBefore: before.faults }
  }
  if (result === undefined) return {}
  const fingerprint = fingerprintOf(scenario.name, violation)
  const runs = MOST_EVENTS / Math.max(1, result.events)
  const run = { plan, result }
  const isSmall = plan.faults.length <= FEW_FAULTS
  return {
    bakedIn: runs > ODDS_RUNS ? bakedIn(scenario, run, fingerprint) : undefined,
    required: isSmall && runs > OTHER_LUCKS * FEW_FAULTS ? requiredOf(scenario, plan, fingerprint) : undefined,
    cause: isSmall && runs > CAUSE_RUNS ? causeOf(scenario, run, fingerprint) : undefined,
  }
}

/** How many futures pass without each of the faults. */
function requiredOf(scenario: Scenario, plan: RunPlan, fingerprint: string): Insight['required'] {
  return plan.faults.map((fault) => {
    const without = { ...plan, faults: plan.faults.filter((other) => other !== fault) }
    const { failing } = reroll(scenario, without, 1, OTHER_LUCKS, fingerprint)
    return { fault: fault.id, pass: OTHER_LUCKS - failing, of: OTHER_LUCKS }
  })
}
