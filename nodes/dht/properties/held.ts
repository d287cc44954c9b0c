import type { NodeView } from '../../../checks/property.ts'
import type { Position } from '../../ring/ring.ts'
import { siblingsAt } from '../state/contents.ts'
import type { KeptSiblings } from '../state/kept-value.ts'
import type { DhtState } from '../state/state.ts'
import { dhtState } from './dht-state.ts'
import { includes } from './versions.ts'

/** Returns a node's state if it is up, undamaged and in this view. In a later view it may have handed keys over. */
export function stateInView(node: NodeView, view: string): DhtState | undefined {
  const state = dhtState(node)
  return state?.history.view === view && node.diskHarmed !== true ? state : undefined
}

/** Whether any of these versions is neither stored nor superseded on the node. */
export function lacksAny(state: DhtState, position: Position, siblings: KeptSiblings): boolean {
  return !includes(siblingsAt(state, position), siblings, state.collected.get(position))
}
