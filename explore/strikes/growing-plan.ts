import { samePlain } from '../../checks/plain.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { toMicros, type Unnumbered } from '../faults/draft.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** Leaves room for the faults that `adjustPlan` numbers itself. */
const FIRST_STRIKE_ID = 1001

/** A plan to which faults are added while it runs, as far as the scenario's `adjustPlan` agrees. */
export class GrowingPlan {
  /** The plan's list of faults grows in place. */
  readonly plan: RunPlan
  private readonly scenario: Scenario
  private readonly faults: Fault[]
  /** What `adjustPlan` is given: the first plan, and the strikes so far as they were drawn. */
  private unadjusted: RunPlan
  private nextId: number

  constructor(scenario: Scenario, unadjusted: RunPlan) {
    this.scenario = scenario
    this.unadjusted = unadjusted
    const adjusted = this.adjust(unadjusted)
    this.faults = [...adjusted.faults]
    this.plan = { ...adjusted, faults: this.faults }
    this.nextId = Math.max(FIRST_STRIKE_ID, ...this.faults.map(({ id }) => id + 1))
  }

  /** Adds the faults of a strike, and returns those that remain after `adjustPlan`, as it has changed them. */
  add(drawn: readonly Unnumbered[], nowMs: Millis): readonly Fault[] {
    const numbered = drawn.map((fault) => ({ ...fault, id: this.nextId++ }) as Fault)
    const proposed = { ...this.unadjusted, faults: [...this.unadjusted.faults, ...numbered] }
    const adjusted = this.adjust(proposed)
    if (!this.agreesWithRun(adjusted)) return []
    const isProposed = (fault: Fault): boolean =>
      numbered.some(({ id, kind }) => id === fault.id && kind === fault.kind)
    const isAhead = ({ when, atMs }: Fault): boolean =>
      when === undefined && toMicros(atMs) > nowMs && atMs < this.plan.calmAtMs
    const added = adjusted.faults.filter((fault) => isProposed(fault) && isAhead(fault))
    const kept = numbered.filter(({ id }) => added.some((fault) => fault.id === id))
    this.unadjusted = { ...proposed, faults: [...this.unadjusted.faults, ...kept] }
    this.faults.push(...added)
    return added
  }

  private adjust(plan: RunPlan): RunPlan {
    return { ...plan, ...this.scenario.adjustPlan?.({ ...plan }, plan.seed) }
  }

  /** The run has begun, so it is too late for another workload or network, or to take back an earlier fault. */
  private agreesWithRun(adjusted: RunPlan): boolean {
    if (!samePlain({ ...adjusted, faults: [] }, { ...this.plan, faults: [] })) return false
    const find = (faults: readonly Fault[], id: number): Fault | undefined => faults.find((fault) => fault.id === id)
    return this.unadjusted.faults.every(({ id }) => samePlain(find(adjusted.faults, id), find(this.faults, id)))
  }
}
