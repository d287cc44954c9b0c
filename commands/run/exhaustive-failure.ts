import { understood } from '../../explore/causes/understand.ts'
import type { RunPlan } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { shrinkAmong } from '../../explore/shrinking/shrink.ts'
import type { ModelFailure } from '../../reports/exhaustive/report.ts'
import { type Catalogue, codeOf } from '../../runner/project/catalogue.ts'
import { shownToken } from '../../runner/project/token-run.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { tokenOf } from '../../runner/sweep/project-tokens.ts'

/** A counterexample has few faults and operations to begin with, so it needs a small part of a sweep's shrinking. */
const MAX_REPLAYS = 600

/** Makes an ordinary failure of a counterexample: shrunk, explained, and with a token. */
export function describeCounterexample(
  catalogue: Catalogue,
  scenario: Scenario,
  found: RunPlan,
  shrinks: boolean,
): ModelFailure {
  const whole = executeRun(scenario, found, { trace: true })
  const fingerprint = fingerprintOf(scenario.name, whole.violations[0]!)
  const smallest = shrinks ? shrinkAmong(scenario, [found], fingerprint, { maxReplays: MAX_REPLAYS }) : undefined
  const shrunk = smallest && understood(scenario, smallest, fingerprint)
  const { plan, result } = shrunk ?? { plan: found, result: whole }
  const token = tokenOf(catalogue, scenario, { plan, result, fingerprint })
  const story = {
    scenario: scenario.name,
    bug: plan.settings.bug,
    seed: plan.seed,
    violation: result.violations[0]!,
    plan,
    result,
    shrunk,
    bakedIn: shrunk?.bakedIn,
    fingerprint,
    token: shownToken({ token, catalogue, scenario }),
    codeHash: codeOf(catalogue, scenario),
    version: petrelVersion(),
  }
  return { token, story }
}
