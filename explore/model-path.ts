import type { NodeId } from '../sim/machine/machine.ts'

/** One step of a path. `content` is a hash of the message, and `keepsCopy` leaves it in flight. */
export type PathStep =
  | {
      readonly kind: 'deliver' | 'drop'
      readonly node: NodeId
      readonly from: NodeId
      readonly type: string
      readonly content: number
      readonly keepsCopy?: boolean
    }
  | { readonly kind: 'timeout'; readonly node: NodeId; readonly timer: string }
  | { readonly kind: 'power loss'; readonly node: NodeId; readonly kept: number }
  | { readonly kind: 'synced' | 'restart' | 'kill'; readonly node: NodeId }

/** The counterexample of a model check that tries every order of steps, in the form that the simulator follows. */
export interface ModelPath {
  readonly steps: readonly PathStep[]
  /** The outcome of each random draw that the check has explored, in order. */
  readonly draws: readonly number[]
  /** The properties that cannot be judged without a clock or the end of a run. */
  readonly leftOut: readonly string[]
}
