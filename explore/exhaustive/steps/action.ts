import type { ArmedTimer } from '../state/state.ts'
import type { Envelope } from '../state/network.ts'

interface ActionFields {
  /** The index of the action in `Actions.all`. */
  readonly id: number
  /** Identifies the same action across all states. */
  readonly key: number
  /** Identifies what the node handles. A delivery and its duplicate have the same input. */
  readonly input: number
  readonly node: number
  /** The number of non-durable writes that survive a power loss. */
  readonly kept: number
}

/** A possible next step. */
export type Action = ActionFields &
  (
    | { readonly kind: 'deliver' | 'duplicate' | 'drop'; readonly envelope: Envelope; readonly timer: undefined }
    | { readonly kind: 'timeout'; readonly envelope: undefined; readonly timer: ArmedTimer }
    | {
        readonly kind: 'synced' | 'restart' | 'kill' | 'power loss'
        readonly envelope: undefined
        readonly timer: undefined
      }
  )

/**
 * Whether two enabled actions commute and neither disables the other. A local action changes one node, consumes only
 * its input and adds its output, so local actions on different nodes are independent. Drops, duplicates and crashes
 * share a budget or affect other nodes' streams, so they depend on everything.
 */
export function areIndependent(left: Action, right: Action): boolean {
  return left.node !== right.node && isLocal(left) && isLocal(right)
}

function isLocal({ kind }: Action): boolean {
  return kind === 'deliver' || kind === 'timeout' || kind === 'synced' || kind === 'restart'
}
