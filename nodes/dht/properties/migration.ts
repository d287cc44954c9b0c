import { always, type AlwaysProperty, type ClusterView, type NodeView } from '../../../checks/property.ts'
import { ownersAt, type Position } from '../../ring/ring.ts'
import { isTombstone } from '../../versions/siblings.ts'
import { isOwn } from '../state/contents.ts'
import { replicaCount } from '../state/item-index.ts'
import type { DhtState, StoredItem } from '../state/state.ts'
import { dhtState } from './dht-state.ts'
import { lacksAny, stateInView } from './held.ts'

/**
 * Keys reach new replicas by fetching, handover and anti-entropy. Each mechanism hides bugs in the others, so these
 * properties check the first two directly.
 */

/** A node's items when it entered its current view. Empty if it started up in that view. */
interface Arrival {
  readonly incarnation: number
  readonly view: string
  readonly items: ReadonlyMap<Position, StoredItem>
  synced: string
}

/** A node that reports itself synced has every version of its keys that the others held on entering the view. */
export const fetchedAll: AlwaysProperty<Map<string, Arrival>> = always(
  'a node has fetched what it says it has',
  (view, arrivals: Map<string, Arrival>, changed) => {
    const state = dhtState(changed)
    if (state === undefined) return undefined
    const { id, incarnation } = changed
    const { history, synced } = state
    const before = arrivals.get(id)
    const isSameIncarnation = before?.incarnation === incarnation
    const justSynced = isSameIncarnation && before.synced !== synced && synced === history.view
    if (isSameIncarnation && before.view === history.view) before.synced = synced
    else
      arrivals.set(id, {
        incarnation,
        view: history.view,
        items: new Map(isSameIncarnation ? state.items : []),
        synced,
      })
    return justSynced ? notFetched(view, arrivals, id, state) : undefined
  },
  () => new Map(),
  { implementationRule: true },
)

function notFetched(
  view: ClusterView,
  arrivals: ReadonlyMap<string, Arrival>,
  id: string,
  state: DhtState,
): string | undefined {
  const { members, leavers } = state.history
  for (const node of view.nodes) {
    const source = inViewOf(state, node)
    const arrival = arrivals.get(node.id)
    if (source === undefined || arrival?.incarnation !== node.incarnation) continue
    // Removed members are not fetched from, and a node with a corrupt value could not send it.
    if (!(members.has(source.identity.id) || leavers.has(source.identity.id)) || source.tally.lostValues > 0) continue
    for (const [position, item] of arrival.items) {
      if (isOwn(state, position, item.key) && lacks(state, position, item) && !lacks(source, position, item))
        return `${id} says that it has fetched what it keeps, and lacks of ${item.key} what ${node.id} had for it`
    }
  }
  return undefined
}

interface Strays {
  readonly byNode: Map<string, { readonly incarnation: number; readonly items: ReadonlyMap<Position, StoredItem> }>
  /** Once any tombstone has been collected, a replica may legitimately have no trace of a value. */
  hasDeletionGone: boolean
}

/** A stray copy is dropped only after all of the key's replicas have its versions. */
export const droppedSafely: AlwaysProperty<Strays> = always(
  'a copy is dropped only once its owners have it',
  (view, strays: Strays, changed) => {
    const state = dhtState(changed)
    if (state === undefined) return undefined
    const { id, incarnation } = changed
    strays.hasDeletionGone ||= state.tally.collected > 0
    const before = strays.byNode.get(id)
    if (state.strays.size === 0) strays.byNode.delete(id)
    else strays.byNode.set(id, { incarnation, items: straysOf(state) })
    if (before?.incarnation !== incarnation || strays.hasDeletionGone) return undefined
    for (const [position, item] of before.items) {
      if (state.items.has(position) || isTombstone(item.siblings)) continue
      const owner = ownerWithout(view, state, position, item)
      if (owner !== undefined) return `${id} has dropped its copy of ${item.key}, and ${owner.id} lacks what it knew`
    }
    return undefined
  },
  () => ({ byNode: new Map(), hasDeletionGone: false }),
  { implementationRule: true },
)

/** A leaving member hands over everything before it announces REMOVE, since removed members are not fetched from. */
export const leavesEmpty: AlwaysProperty<Set<string>> = always(
  'a member says that it has left only once it holds nothing',
  (_view, leaving: Set<string>, changed) => {
    const state = dhtState(changed)
    if (state?.standing === 'leaving') {
      leaving.add(changed.id)
      return undefined
    }
    if (!leaving.delete(changed.id) || state?.standing !== 'removed' || changed.diskHarmed === true) return undefined
    const [held] = state.items.values()
    return hasRemovedItself(state) && held !== undefined
      ? `${changed.id} says that it has left, and still holds ${held.key}`
      : undefined
  },
  () => new Set(),
  { implementationRule: true },
)

/** Whether the node's latest event about itself is REMOVE. Evictions and earlier departures do not count. */
function hasRemovedItself({ history, identity: { id } }: DhtState): boolean {
  const ofItself = history.events.filter(({ author, member }) => author === id && member.id === id)
  return ofItself.pop()?.type === 'REMOVE'
}

function straysOf({ strays, items }: DhtState): ReadonlyMap<Position, StoredItem> {
  const copies = new Map<Position, StoredItem>()
  for (const position of strays.keys()) copies.set(position, items.get(position)!)
  return copies
}

function ownerWithout(view: ClusterView, state: DhtState, position: Position, item: StoredItem): NodeView | undefined {
  const owners = ownersAt(state.history.ring, position, replicaCount(state, item.key))
  return view.nodes.find((node) => {
    const other = inViewOf(state, node)
    return other !== undefined && owners.includes(other.identity.id) && lacks(other, position, item)
  })
}

/** Returns another node's state if it has the same view. */
function inViewOf(state: DhtState, node: NodeView): DhtState | undefined {
  const other = stateInView(node, state.history.view)
  return other === state ? undefined : other
}

/** Corrupt items are exempt, because they cannot be transferred. */
function lacks(state: DhtState, position: Position, { siblings, isLost }: StoredItem): boolean {
  return !isLost && lacksAny(state, position, siblings)
}
