import type { AnyMachine, NodeId, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import type { NodeView } from '../../../checks/property.ts'
import type { DiskState } from './disk.ts'
import type { Fingerprint } from '../fingerprints/fingerprint.ts'
import type { SmallHistory } from './history.ts'
import type { InFlight } from './network.ts'

/** One output of a handler. Outputs take effect in program order. */
export type Output =
  | { readonly kind: 'send'; readonly to: number; readonly message: Tagged }
  | { readonly kind: 'write' }
  | { readonly kind: 'sync' }
  | { readonly kind: 'exit'; readonly reason: string }

/** An active timer. Model checking has no clock, so it may fire at any step or never. */
export interface ArmedTimer {
  readonly key: string
  readonly timer: TimerName
}

/** An immutable snapshot of a node. Each step of the node replaces it. */
export interface Cell extends NodeView {
  readonly index: number
  readonly id: NodeId
  /** Whether the node exited gracefully. */
  readonly ended: boolean
  readonly machine: AnyMachine | undefined
  /** Sorted by key. */
  readonly timers: readonly ArmedTimer[]
  /** The number of timer firings, counted only if it is bounded. */
  readonly fired: number
  /** How many random numbers this incarnation has drawn without branching on them. */
  readonly drawn: number
  readonly disk: DiskState
  /** Outputs that wait for the sync in progress. */
  readonly backlog: readonly Output[]
  /** Fingerprints of everything but the disk, one for each renaming of nodes. */
  readonly prints: readonly Fingerprint[]
}

/** How much of each fault budget has been used. */
export interface Spent {
  readonly drops: number
  readonly duplicates: number
  readonly kills: number
  readonly powerLosses: number
}

/** The memory of the properties, with a fingerprint for each renaming of nodes. */
export interface Memory {
  readonly values: readonly unknown[]
  /** An unused copy of `values` that the next step can take. */
  spare: readonly unknown[] | undefined
  /** Whether the memory refers to an unsent object in a node's state. */
  readonly pointsIntoStates: boolean
  /** The fingerprint of the memories that are not kept per node. */
  readonly common: Fingerprint
  readonly prints: readonly Fingerprint[]
}

/** An immutable state of the whole model. */
export interface SmallState {
  readonly cells: readonly Cell[]
  readonly inFlight: InFlight
  readonly history: SmallHistory
  readonly memory: Memory
  readonly spent: Spent
}
