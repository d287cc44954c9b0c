import type { SimulatedNode } from '../../sim/node/node.ts'
import type { StateSampling } from '../../sim/process/state-hashes.ts'
import type { World } from '../../sim/world.ts'

/** Options for what a run records in addition to its verdict. */
export interface RunMode {
  readonly trace?: boolean
  readonly verify?: boolean
  /** @internal With `verify`: hashes a large state after only some events. */
  readonly stateSampling?: StateSampling | undefined
  /** @internal Passes messages by reference also if the seed is one of those that decode them as a check. */
  readonly skipsDecoding?: boolean
  /** Records the effects of probabilistic faults on individual messages, for shrinking. */
  readonly recordFates?: boolean
  readonly wire?: boolean
  /** Records the final state of each node. */
  readonly nodesAtEnd?: boolean
  /**
   * Continues after an invariant is violated, and checks the history too. Only the first invariant violation is
   * reported.
   */
  readonly keepGoing?: boolean
  /** Continues past every failure as if it were known, and reports them all. */
  readonly listsAll?: boolean
  /** @internal The `strike` of a `RunDraft`. */
  readonly strike?: ((world: World) => void) | undefined
}

/** Observes a run without affecting it. */
export interface RunObserver {
  /** Called before the first event. Tracing is enabled. */
  readonly begins: (world: World) => void
  /** Called after a handler has run and its output has been processed. */
  readonly handled: (node: SimulatedNode) => void
  /** Called after each step, which may have recorded any number of events, including none. */
  readonly stepped: () => void
}
