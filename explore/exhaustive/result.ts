import type { VerdictName, Violation } from '../../checks/verdict.ts'
import type { SearchLimit } from './bounds.ts'
import type { Step } from './steps/step.ts'

/** The result of bounded model checking with `exploreAll`. */
export interface ExhaustiveResult {
  readonly verdict: VerdictName
  readonly violation: Violation | undefined
  /** A shortest sequence of steps that leads to the violation. */
  readonly path: readonly Step[]
  /** Why the verdict is unknown. */
  readonly reason: string | undefined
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
  /** The limits that kept the search from a step. If a pass has none, it covers every behaviour of the model. */
  readonly cutBy?: readonly SearchLimit[]
  /** Properties that were not judged: they are not supported, were never evaluated, or read `view.truth`. */
  readonly leftOut: readonly string[]
  /** `sometimes` properties that held in no state. */
  readonly neverSeen: readonly string[]
}

/** How far a running model check has come. */
export interface SearchProgress {
  readonly states: number
  readonly steps: number
  /** Every path of up to this many steps has been checked. */
  readonly completeDepth: number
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
