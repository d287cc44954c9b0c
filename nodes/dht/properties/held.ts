import type { NodeView } from '../../../checks/property.ts'
import type { Position } from '../../ring/ring.ts'
import { isEqual, merge } from '../../versions/siblings.ts'
import { siblingsAt } from '../state/contents.ts'
import type { KeptSiblings } from '../state/kept-value.ts'
import type { DhtState } from '../state/state.ts'
import { dhtState } from './dht-state.ts'

/** The state of a node that is up and knows these events. One that knows more may have passed a key on. */
export function stateInView(node: NodeView, view: string): DhtState | undefined {
  const state = dhtState(node)
  return state?.history.view === view && node.diskHarmed !== true ? state : undefined
}

/** True where a node does not know all of this, nor what has replaced it. */
export function lacksAny(state: DhtState, position: Position, siblings: KeptSiblings): boolean {
  const known = siblingsAt(state, position)
  return !isEqual(merge(known, siblings), known)
}
