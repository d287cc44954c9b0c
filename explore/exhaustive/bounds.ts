import type { ClusterView } from '../../checks/property.ts'

/**
 * The delivery model for datagrams. `unordered`: at most once, in any order. `duplicating`: any number of times, in any
 * order. `ordered`: in sending order on each link. Stream messages are always ordered.
 */
export type NetworkKind = 'unordered' | 'duplicating' | 'ordered'

/**
 * Limits on the state space for model checking. `Infinity` removes a limit, and its counter is then no longer part of
 * the state.
 */
export interface Bounds {
  /** Maximum number of steps from the initial state. */
  readonly depth: number
  /** Maximum number of distinct states. Beyond it, the verdict is `unknown`. */
  readonly maxStates: number
  /** Maximum number of timer firings per node. */
  readonly timeouts: number
  /** Replaces `timeouts` for clients, which usually start each operation from a timer. */
  readonly clientTimeouts?: number | undefined
  /** Names of the timers that may fire. Default: all. */
  readonly timers?: readonly string[] | undefined
  /** Maximum number of dropped datagrams. */
  readonly drops: number
  /** Maximum number of duplicated datagrams. */
  readonly duplicates: number
  /** Maximum number of process kills. Unsynced writes survive a kill. */
  readonly kills: number
  /** Maximum number of power losses, which can lose unsynced writes. */
  readonly powerLosses: number
  readonly network: NetworkKind
  /** `immediate`: a sync is part of the step that asks for it. `pending`: it is a step of its own, and a crash may come first. */
  readonly syncs: 'immediate' | 'pending'
  /** Symmetry reduction: merge states that differ only in the names of interchangeable nodes. */
  readonly symmetry: boolean
  /** Partial-order reduction: skip orderings of independent steps that lead to the same state. */
  readonly partialOrder: boolean
  /**
   * Explores whole runs that deviate from the natural schedule at most this many times, instead of every order of steps.
   * Only `maxStates` and the four numbers of faults can be combined with it.
   */
  readonly deviations?: number | undefined
  /** A state constraint. States for which it returns false are neither counted nor explored. */
  readonly within?: ((view: ClusterView) => boolean) | undefined
}

/** No faults, and no limit other than the number of states. */
export const defaultBounds: Bounds = {
  depth: Infinity,
  maxStates: 1_000_000,
  timeouts: Infinity,
  drops: 0,
  duplicates: 0,
  kills: 0,
  powerLosses: 0,
  network: 'unordered',
  syncs: 'immediate',
  symmetry: false,
  partialOrder: false,
}

/** A bound or a resource that can keep a model check from exploring a step. */
export type SearchLimit =
  | 'depth'
  | 'maxStates'
  | 'timeouts'
  | 'timers'
  | 'drops'
  | 'duplicates'
  | 'kills'
  | 'powerLosses'
  | 'within'
  | 'memory'
  | 'time'

/** The maximum number of timer firings of a node with this role. */
export function timeoutLimit({ timeouts, clientTimeouts = timeouts }: Bounds, role: string): number {
  return role === 'client' ? clientTimeouts : timeouts
}
