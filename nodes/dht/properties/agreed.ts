import { always, type AlwaysProperty, type ClusterView } from '../../../checks/property.ts'
import type { Position } from '../../ring/ring.ts'
import { siblingsAt } from '../state/contents.ts'
import type { DhtState, StoredItem } from '../state/state.ts'
import { dhtState } from './dht-state.ts'
import { stateInView } from './held.ts'
import { hasReplaced } from './versions.ts'

/**
 * Retiring old rings and collecting tombstones both need every member's agreement. These properties check that
 * directly, since clients notice only if the skipped member had the sole copy of a write or resurrects a value.
 */

interface LastSeen {
  readonly id: string
  readonly view: string
  readonly isSettled: boolean
}

interface Arrivals {
  /** Each node that is up, as it was after its last event. */
  readonly last: Map<string, LastSeen>
  /** The members that have synced to each view. */
  readonly arrived: Map<string, Set<string>>
}

export const settledByAll: AlwaysProperty<Arrivals> = always(
  'a ring is settled only once every member has come to it',
  (_view, arrivals: Arrivals, changed) => {
    const state = dhtState(changed)
    const before = arrivals.last.get(changed.id)
    if (state === undefined) {
      // The node may have synced and announced it in the event that the crash interrupted.
      if (before !== undefined) arrivedAt(arrivals, before.view).add(before.id)
      arrivals.last.delete(changed.id)
      return undefined
    }
    const { identity, history, synced, inForce } = state
    const isSettled = inForce.length === 1 && inForce[0]!.view === history.view
    const now = { id: identity.id, view: history.view, isSettled }
    arrivals.last.set(changed.id, now)
    arrivedAt(arrivals, synced).add(identity.id)
    if (!now.isSettled || before === undefined || (before.isSettled && before.view === now.view)) return undefined
    const late = [...history.members.values()].find(({ id }) => !arrivedAt(arrivals, now.view).has(id))
    return late === undefined ? undefined : `${changed.id} takes a ring for settled to which ${late.uri} has not come`
  },
  () => ({ last: new Map(), arrived: new Map() }),
  { implementationRule: true },
)

function arrivedAt({ arrived }: Arrivals, view: string): Set<string> {
  let members = arrived.get(view)
  if (members === undefined) arrived.set(view, (members = new Set()))
  return members
}

/** A node's tombstones and the number that it has collected so far. */
interface Remembered {
  readonly collected: number
  readonly items: ReadonlyMap<Position, StoredItem>
}

export const forgottenByAll: AlwaysProperty<Map<string, Remembered>> = always(
  'a deletion is forgotten only once nobody has what it deleted',
  (view, remembered: Map<string, Remembered>, changed) => {
    const state = dhtState(changed)
    const before = remembered.get(changed.id)
    if (state === undefined || state.deletions.size === 0) remembered.delete(changed.id)
    else remembered.set(changed.id, { collected: state.tally.collected, items: deletionsOf(state) })
    if (state === undefined || before === undefined || state.tally.collected === before.collected) return undefined
    for (const [position, deletion] of before.items) {
      const holder = state.items.has(position) ? undefined : holderOfDeleted(view, state, position, deletion)
      if (holder !== undefined)
        return `${changed.id} forgets that ${deletion.key} was deleted, and ${holder} still has it`
    }
    return undefined
  },
  () => new Map(),
  { implementationRule: true },
)

function deletionsOf({ deletions, items }: DhtState): ReadonlyMap<Position, StoredItem> {
  const held = new Map<Position, StoredItem>()
  for (const [position, { digest }] of deletions) {
    const item = items.get(position)
    if (item?.digest === digest) held.set(position, item)
  }
  return held
}

function holderOfDeleted(
  view: ClusterView,
  { history }: DhtState,
  position: Position,
  deletion: StoredItem,
): string | undefined {
  return view.nodes.find((node) => {
    const other = stateInView(node, history.view)
    if (other === undefined || !history.members.has(other.identity.id)) return false
    const { versions } = siblingsAt(other, position)
    return versions.some((version) => version.value !== null && hasReplaced(deletion.siblings, version))
  })?.id
}
