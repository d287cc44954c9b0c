import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { PlanSubject } from '../faults/draft.ts'
import { hitsSparedDatabase } from '../faults/draw-database-faults.ts'
import { fitsFaultModel, offeredKinds } from '../faults/fault-menu.ts'
import { subjectOf } from '../plan/plan-run.ts'
import { databasesOf } from '../plan/programs.ts'
import type { RunPlan, RunResult } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { plainPlan } from './plain-plan.ts'

/**
 * Restricts shrinking to faults that the sweep could have generated. For example, a pause longer than a lease is
 * designed for could cause the same violation, and reporting that would hide the real bug.
 */
export class AllowedFaults {
  readonly kinds: ReadonlySet<FaultKind>
  private readonly scenario: Scenario
  private readonly nemesis: PlanSubject['nemesis']
  /** False if the failing plan itself, perhaps a hand-written one, exceeds the fault model's roles or bounds. */
  private readonly isBounded: boolean

  /** Fault kinds that occur in the failing plan are always allowed. */
  constructor(scenario: Scenario, plan: RunPlan, result: RunResult, nemesis: PlanSubject['nemesis']) {
    this.scenario = scenario
    this.nemesis = nemesis
    this.kinds = new Set([...offeredKinds(this.subjectOf(plan)), ...plan.faults.map(({ kind }) => kind)])
    this.isBounded = this.isWithinBounds(plainPlan(plan, result))
  }

  /** The input for generating faults for this plan's cluster. */
  subjectOf({ seed, settings, calmAtMs }: RunPlan): PlanSubject {
    const databases = databasesOf(this.scenario, seed, settings)
    return { ...subjectOf(this.scenario, seed, settings), databases, calmAtMs, nemesis: this.nemesis }
  }

  admits(plan: RunPlan): boolean {
    // Faults on single messages are allowed, because they replace the probabilistic faults that caused them.
    const isOffered = (fault: Fault): boolean => 'message' in fault || this.kinds.has(fault.kind)
    return plan.faults.every(isOffered) && (!this.isBounded || this.isWithinBounds(plan))
  }

  private isWithinBounds(plan: RunPlan): boolean {
    const subject = this.subjectOf(plan)
    return plan.faults.every((fault) => fitsFaultModel(fault, subject) && !hitsSparedDatabase(fault, subject))
  }
}
