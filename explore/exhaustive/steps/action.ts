import type { ArmedTimer } from '../state/state.ts'
import type { Envelope } from '../state/network.ts'

/** A possible next step. `key` identifies the same action across all states. */
export type Action = { readonly key: number; readonly node: number } & (
  | { readonly kind: 'deliver' | 'duplicate' | 'drop'; readonly envelope: Envelope }
  | { readonly kind: 'timeout'; readonly timer: ArmedTimer }
  | { readonly kind: 'synced' | 'restart' | 'kill' }
  /** `kept` is the number of non-durable writes that survive. */
  | { readonly kind: 'power loss'; readonly kept: number }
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
