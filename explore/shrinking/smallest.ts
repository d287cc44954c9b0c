import type { FaultKind } from '../../sim/faults/faults.ts'
import { samePlain } from '../../checks/plain.ts'
import { fingerprintOf } from '../run/fingerprint.ts'
import { executeRun } from '../run/run.ts'
import type { RunPlan, RunResult } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { isSurvivable } from './claims.ts'
import { AllowedFaults } from './offer.ts'
import { plainPlan } from './plain-plan.ts'
import { coarseWeight, weightOf } from './weight.ts'

/** Limits on the work that shrinking may do. */
export interface ShrinkBudget {
  readonly maxReplays: number
  /** A run costs its number of events plus a setup cost, so the short replays of shrunk plans are cheap. */
  readonly maxCost: number
}

/** What building a world costs, in events. */
const COST_OF_A_WORLD = 80
/** The cost of loading a Node.js program, which in practice ranges from a few hundred to ten thousand events. */
const COST_OF_A_PROGRAM = 1_500
/**
 * The page loads and program starts of all replays, if a page comes from a server. Each load builds a window and runs
 * the page's scripts, which costs far more than events do. This is about 70 replays of a form, at up to a CPU second each.
 */
export const MAX_STARTS_WITH_SERVED_PAGE = 300
/** The same for a deployed program. This is about 50 replays. */
const MAX_DEPLOYED_STARTS = 600

/** The smallest failing plan so far, and the budget spent on finding it. */
export class Smallest {
  plan: RunPlan
  result: RunResult
  replays = 0
  cost = 0
  /** The program starts of all replays. Each load of a page is one. */
  private starts = 0
  readonly offer: AllowedFaults
  private readonly scenario: Scenario
  private readonly fingerprint: string
  budget: ShrinkBudget
  /** Whether the caller has run out of time. No further replay starts then. */
  isStopped: () => boolean = () => false
  private readonly onReplay: ((replays: number) => void) | undefined
  /** Whether candidates must be survivable. False if the original plan is not. */
  private readonly guarded: boolean
  /** Plans of programs that did not show the failure. Delta debugging proposes many of them again. */
  private readonly misses: RunPlan[] = []

  constructor(
    scenario: Scenario,
    plan: RunPlan,
    fingerprint: string,
    budget: ShrinkBudget,
    nemesis: readonly FaultKind[] | undefined,
    onReplay?: (replays: number) => void,
  ) {
    this.scenario = scenario
    this.plan = plan
    this.fingerprint = fingerprint
    this.budget = budget
    this.onReplay = onReplay
    this.guarded = isSurvivable(scenario, plan)
    this.result = executeRun(scenario, plan, { recordFates: true })
    if (!this.shows(this.result))
      throw new Error(`the run does not reproduce the failure ${fingerprint}, so there is nothing to shrink`)
    this.offer = new AllowedFaults(scenario, plan, this.result, nemesis)
  }

  get weight(): number {
    return weightOf(this.plan, this.result)
  }

  get hasPrograms(): boolean {
    return (this.result.programStarts ?? 0) > 0
  }

  private get hasServedPage(): boolean {
    return this.scenario.asyncNodes?.hasServedPage === true
  }

  get spent(): boolean {
    return this.replays >= this.budget.maxReplays || this.cost >= this.budget.maxCost || this.isOver
  }

  /** Whether no further replay may start, not even in a step that has a budget of its own. */
  get isOver(): boolean {
    return this.starts >= this.maxStarts || this.isStopped()
  }

  /** Whether a replay takes a second or more. */
  get isCostly(): boolean {
    return this.maxStarts < Infinity
  }

  private get maxStarts(): number {
    if (this.scenario.deployed !== undefined) return MAX_DEPLOYED_STARTS
    return this.hasServedPage ? MAX_STARTS_WITH_SERVED_PAGE : Infinity
  }

  /** Runs a plan without adopting it. Only the limit of `isOver` counts this. */
  replay(plan: RunPlan): RunResult {
    const result = executeRun(this.scenario, plan)
    this.starts += result.programStarts ?? 0
    return result
  }

  /** Runs a plan and adopts it if it has the same failure and a lower weight. */
  accept(plan: RunPlan): boolean {
    const { weight } = this
    return this.tryOut(plan) !== undefined && this.weight < weight
  }

  /** Like `accept`, but returns the result whenever the failure is reproduced. */
  tryOut(plan: RunPlan): RunResult | undefined {
    const result = this.showing(plan)
    if (result !== undefined && weightOf(plan, result) < this.weight) this.adopt(plan, result)
    return result
  }

  /** For simplifications that the weight does not measure: adopts a failing plan unless its coarse weight is higher. */
  acceptSimpler(plan: RunPlan): boolean {
    const result = this.showing(plan)
    if (result === undefined || coarseWeight(plan, result) > coarseWeight(this.plan, this.result)) return false
    this.adopt(plan, result)
    return true
  }

  /** Whether the run's first violation is the failure being shrunk. */
  shows(result: RunResult): boolean {
    const first = result.violations[0]
    return first !== undefined && fingerprintOf(this.scenario.name, first) === this.fingerprint
  }

  private showing(plan: RunPlan): RunResult | undefined {
    if (this.isStopped()) return undefined
    if (!this.offer.admits(plan) || (this.guarded && !isSurvivable(this.scenario, plan))) return undefined
    if (this.hasPrograms && samePlain(plan, this.plan)) return this.result
    if (this.misses.some((miss) => miss.luck === plan.luck && samePlain(miss, plan))) return undefined
    const result = this.run(plan)
    if (result === undefined || this.shows(result)) return result
    if (this.hasPrograms) this.misses.push(plan)
    return undefined
  }

  /**
   * Adopts a plan regardless of its weight, if it still reproduces the failure with its triggers resolved. A near miss
   * violates the same property in a different way.
   */
  restartFrom(aimed: RunPlan): 'restarted' | 'near miss' | 'miss' {
    const first = this.run(aimed)
    const violation = first?.violations[0]
    if (first === undefined || violation === undefined) return 'miss'
    if (!this.shows(first)) {
      const { shape, place, kind } = this.result.violations[0]!
      return fingerprintOf(this.scenario.name, { ...violation, shape, place, kind }) === this.fingerprint
        ? 'near miss'
        : 'miss'
    }
    const plan = plainPlan(aimed, first)
    const result = this.showing(plan)
    if (result === undefined) return 'miss'
    this.adopt(plan, result)
    return 'restarted'
  }

  private adopt(plan: RunPlan, result: RunResult): void {
    this.plan = plan
    this.result = result
    const shorter = withoutRest(plan, result)
    if (this.hasPrograms && isAlmost(plan, shorter)) return
    const cut = shorter === plan ? undefined : this.run(shorter)
    if (cut === undefined || !this.shows(cut) || weightOf(shorter, cut) > this.weight) return
    this.plan = shorter
    this.result = cut
  }

  private run(plan: RunPlan): RunResult | undefined {
    if (this.spent) return undefined
    const result = this.replay(plan)
    this.cost += result.events + COST_OF_A_WORLD + COST_OF_A_PROGRAM * (result.programStarts ?? 0)
    this.countReplay()
    return result
  }

  countReplay(): void {
    this.replays++
    this.onReplay?.(this.replays)
  }
}

/** True if the shorter plan saves too little to be worth a replay. */
function isAlmost(plan: RunPlan, shorter: RunPlan): boolean {
  const entriesOf = ({ faults, operations }: RunPlan): number => faults.length + operations.length
  return entriesOf(shorter) === entriesOf(plan) && shorter.endMs > 0.95 * plan.endMs
}

/** Cuts the plan off at the violation. What follows rarely matters, except for liveness. */
export function withoutRest(plan: RunPlan, result: RunResult): RunPlan {
  const endMs = Math.min(plan.endMs, Math.ceil(result.violations[0]!.atMs) + 1)
  const invoked = new Set(result.history.map(({ id }) => id))
  const operations = plan.operations.filter(({ id }) => invoked.has(id))
  const faults = plan.faults.filter(({ atMs, when }) => when !== undefined || atMs <= endMs)
  const nothing =
    endMs === plan.endMs && operations.length === plan.operations.length && faults.length === plan.faults.length
  return nothing ? plan : { ...plan, endMs, operations, faults }
}
