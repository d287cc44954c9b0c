import type { AnyMachine, NodeId, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import type { NodeView } from '../../../checks/property.ts'
import type { NodeSpec } from '../../scenario/scenario.ts'
import { type DiskState, newDisk } from './disk.ts'
import type { Envelope } from './network.ts'

/** One output of a handler. Outputs take effect in program order. */
export type Output =
  | { readonly kind: 'send'; readonly to: number; readonly message: Tagged }
  | { readonly kind: 'write' }
  | { readonly kind: 'sync' }
  | { readonly kind: 'exit'; readonly reason: string }

/** An output whose message has been interned. */
export type StoredOutput = Exclude<Output, { kind: 'send' }> | { readonly kind: 'send'; readonly envelope: Envelope }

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
  readonly backlog: readonly StoredOutput[]
}

/** How much of each fault budget has been used. */
export interface Spent {
  readonly drops: number
  readonly duplicates: number
  readonly kills: number
  readonly powerLosses: number
}

export function unstartedCell({ id, role, disk }: NodeSpec, index: number): Cell {
  return {
    index,
    id,
    role,
    up: false,
    incarnation: 0,
    state: undefined,
    ended: false,
    machine: undefined,
    timers: [],
    fired: 0,
    drawn: 0,
    exitReason: undefined,
    disk: newDisk(disk),
    backlog: [],
  }
}
