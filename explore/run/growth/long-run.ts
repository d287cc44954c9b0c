/** Carries out a long run, and judges `bounded`. */
import type { BoundedProperty } from '../../../checks/bounded.ts'
import type { Violation } from '../../../checks/verdict.ts'
import type { World } from '../../../sim/world.ts'
import type { RunPlan } from '../../result.ts'
import { violationOfFinding } from '../violations.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { GrowthWatch } from './growth-watch.ts'
import { describeSpan, violationOfGrowth } from './growth-words.ts'
import { CONFIRMATION_FACTOR, planConfirmation } from '../../plan/long-plan.ts'
import { hasRisen, keepsGrowing } from './trend.ts'

/** A world, and the means to move it on. */
export interface LongRun {
  readonly plan: RunPlan
  readonly world: World
  /** Whether the run has ended early, as after an uncaught error. */
  readonly isOver: () => boolean
  readonly advance: (untilMs: number, stopped: () => boolean) => Generator<void, void>
}

export interface GrowthVerdict {
  readonly violation?: Violation
  readonly unknown?: string | undefined
}

/**
 * A part that rises may only be filling up, so a longer run decides. That has a world of its own, which `repeat` creates,
 * so that the trace of a failure stays short.
 */
export function* judgeGrowth(
  scenario: Scenario,
  property: BoundedProperty,
  run: LongRun,
  repeat: (plan: RunPlan) => LongRun,
): Generator<void, GrowthVerdict> {
  const watch = new GrowthWatch(run.world, run.plan, property, 1)
  const excess = yield* measure(run, watch)
  if (excess !== undefined || run.isOver()) return { unknown: excess }
  const [risen] = watch.listGrowth(hasRisen)
  if (risen === undefined) return { unknown: watch.describeGap(scenario) }

  const longer = repeat(planConfirmation(scenario, run.plan))
  const longerWatch = new GrowthWatch(longer.world, longer.plan, property, CONFIRMATION_FACTOR)
  const laterExcess = yield* measure(longer, longerWatch)
  const atEnd = { atMs: run.world.nowMs, atEvent: run.world.hash.events }
  const [finding] = longer.world.findings
  if (finding !== undefined) return { violation: { ...inLongerRun(violationOfFinding(finding)), ...atEnd } }
  if (laterExcess !== undefined || longer.isOver())
    return { unknown: `${risen.part} of ${risen.node.id} may keep growing, but ${laterExcess ?? ENDED_EARLY}` }
  const growth = longerWatch.listGrowth(keepsGrowing)
  if (growth.length === 0) return { unknown: longerWatch.describeGap(scenario) }
  return { violation: { ...violationOfGrowth(growth, longer.plan), ...atEnd } }
}

const ENDED_EARLY = '"bounded" was not checked: a long run ended early'

/** Runs to the end. Returns the reason if it has stopped for needing too many events. */
function* measure({ plan, advance, isOver }: LongRun, watch: GrowthWatch): Generator<void, string | undefined> {
  const stopped = (): boolean => isOver() || watch.describeExcess() !== undefined
  for (const [sample, atMs] of watch.sampleTimesMs.entries()) {
    yield* advance(atMs, stopped)
    if (stopped()) return watch.describeExcess()
    watch.measure(sample)
  }
  yield* advance(plan.endMs, isOver)
  return undefined
}

function inLongerRun(violation: Violation): Violation {
  const when = `This happened after ${describeSpan(violation.atMs)} of a longer run, which was made to check "bounded".`
  return { ...violation, because: [...violation.because, when], wholeRun: true }
}
