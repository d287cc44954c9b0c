import type { VerdictName, Violation } from '../../checks/verdict.ts'
import type { DeviationKind } from '../deviations/allowed.ts'
import type { RunPlan } from '../result.ts'
import type { PlannedOperation, Settings } from '../scenario/scenario.ts'
import type { SearchLimit } from './bounds.ts'
import type { Step } from './steps/step.ts'

/** The result of bounded model checking with `exploreAll`. */
export interface ExhaustiveResult {
  readonly verdict: VerdictName
  readonly violation: Violation | undefined
  /**
   * The steps that lead to the violation. Without `deviations`, no shorter sequence does. If it shows only at the end of a
   * run, the steps after the last fault and response are left out.
   */
  readonly path: readonly Step[]
  /** The violation's run, for `executeRun`. Undefined if the model does not come from a scenario. */
  readonly plan?: RunPlan | undefined
  /** In a search by deviations: how many the violation's run has. */
  readonly deviations?: number
  /** In a search by deviations: every run with up to this many was checked. It is −1 if not even the natural ones were. */
  readonly completeDeviations?: number
  /** In a search by deviations: the number of runs, and the workloads that were explored or that has the violation. */
  readonly runs?: number
  readonly workloads?: readonly CheckedWorkload[]
  /** Why the verdict is unknown. */
  readonly reason: string | undefined
  /** True if that is because no property was judged. */
  readonly isEmpty?: boolean
  /** `all`: every state within the bounds. `depth`: every state up to the depth limit. `a part`: it stopped early. */
  readonly explored: 'all' | 'depth' | 'a part'
  /** The number of distinct states. `steps` counts the transitions between them. */
  readonly states: number
  readonly steps: number
  /** The number of states with no enabled step. */
  readonly terminalStates: number
  /** The greatest depth reached. */
  readonly depth: number
  /** Unless there is a violation: every path of up to this many steps was checked. */
  readonly completeDepth?: number
  /**
   * The limits that kept the search from a step. If a pass has none, it covers every behaviour of the model. A search by
   * deviations always has `depth`, which stands for their number.
   */
  readonly cutBy?: readonly SearchLimit[]
  /** Properties that were not judged: they are not supported, were never evaluated, or read `view.truth`. */
  readonly leftOut: readonly string[]
  /** Those of `leftOut` that accept any result of the workload's operations. */
  readonly unbreakable?: readonly string[]
  /** `sometimes` properties that held in no state. */
  readonly neverSeen: readonly string[]
  /** For each entry of `known` that has matched: the number of paths that it has ended, or of runs that continued past it. */
  readonly known: Readonly<Record<string, number>>
}

/** One workload of a search by deviations, and how far it was explored. */
export interface CheckedWorkload {
  /** The seeds of the scenario's choices, and of the nodes' random draws. */
  readonly seed: number
  readonly luck: number
  readonly settings: Settings
  /** In the order in which they begin. The last `finalOperations` begin when the faults have ended. */
  readonly operations: readonly PlannedOperation[]
  readonly finalOperations: number
  /** How long the nodes take to start. A workload without operations has its deviations in this time. */
  readonly startMs: number
  /** The kinds of deviation that the fault model allows. */
  readonly kinds: readonly DeviationKind[]
  readonly completeDeviations: number
}

/** How far a running model check has come. */
export interface SearchProgress {
  readonly states: number
  readonly steps: number
  /** Every path of up to this many steps has been checked. */
  readonly completeDepth: number
  /** In a search by deviations: every run with up to this many has been checked. */
  readonly completeDeviations?: number
  /** The states whose steps are still to be explored. */
  readonly queuedStates: number
  /** The size of the next large allocation. */
  readonly growthBytes: number
}

/** Why a search ends early, with the verdict `unknown`. */
export interface SearchStop {
  readonly limit: SearchLimit
  readonly reason: string
}

/** Called many times a second. The search has no clock and cannot see its memory, so its host decides when to stop. */
export type SearchMonitor = (progress: SearchProgress) => SearchStop | undefined
