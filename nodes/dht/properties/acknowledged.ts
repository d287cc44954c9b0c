import { always, type AlwaysProperty, type ClusterView, type NodeView } from '../../../checks/property.ts'
import { ownersAt, type Position } from '../../ring/ring.ts'
import { isOwn } from '../state/contents.ts'
import type { KeptSiblings } from '../state/kept-value.ts'
import type { DhtState, RingInForce, WriteOperation } from '../state/state.ts'
import { dhtState } from './dht-state.ts'
import { lacksAny, stateInView } from './held.ts'

/**
 * Checks acknowledgements directly. Clients notice a missing copy only if the other copies are lost too, or a read
 * happens to reach only replicas that lack it.
 */

/** Checks the writes that were pending before this event, since the reply that completes one may also remove it. */
export const writtenByQuorums: AlwaysProperty<Map<string, readonly WriteOperation[]>> = always(
  'a write is acknowledged only with a quorum in each ring in force',
  (_view, open: Map<string, readonly WriteOperation[]>, changed) => {
    const state = dhtState(changed)
    const before = open.get(changed.id) ?? []
    open.set(changed.id, state === undefined ? [] : writesOf(state).filter(({ isAnswered }) => !isAnswered))
    if (state === undefined) return undefined
    for (const write of before) {
      if (!write.isAnswered) continue
      const rings = [...state.inForce, state.history]
      if (!rings.every((ring) => hasQuorum(state, write, ring)))
        return `${changed.id} has acknowledged a write of ${write.key} that too few keep in a ring that is in force`
    }
    return undefined
  },
  () => new Map(),
  { implementationRule: true },
)

function writesOf({ operations }: DhtState): readonly WriteOperation[] {
  const writes: WriteOperation[] = []
  for (const operation of operations.values()) if (operation.kind === 'write') writes.push(operation)
  return writes
}

/** Checks the minimum that the quorum settings guarantee, independently of the node's own code. */
function hasQuorum(
  { quorums }: DhtState,
  { key, position, kept }: WriteOperation,
  { ring, wideKeys }: Pick<RingInForce, 'ring' | 'wideKeys'>,
): boolean {
  const matching = wideKeys?.filter(({ prefix }) => key.startsWith(prefix)) ?? []
  if (matching.length > 0) {
    const listed = ownersAt(ring, position, Math.max(...matching.map(({ maxReplicas }) => maxReplicas)))
    const wide = listed.length % 2 === 0 ? listed.slice(0, -1) : listed
    if (wide.length > quorums.replicas) return 2 * wide.filter((id) => kept.has(id)).length > wide.length
  }
  const owners = ownersAt(ring, position, quorums.replicas)
  const needed = Math.min(quorums.writeQuorum, owners.length)
  return kept.size >= needed && owners.filter((id) => kept.has(id)).length >= Math.min(quorums.ownWrites, needed)
}

/** A write or handover for which node `by` relies on other members' acknowledgements. */
interface Count {
  readonly by: string
  readonly view: string
  readonly key: string
  readonly position: Position
  readonly siblings: KeptSiblings
  /** The members that have acknowledged. This is the node's live set, not a copy. */
  readonly holders: ReadonlySet<string>
}

interface Counts {
  /** Each node's pending writes and handovers after its last event. */
  readonly open: Map<string, readonly Count[]>
  /** The latest acknowledgement, by member id and key position. */
  readonly owed: Map<string, Map<Position, Count>>
  readonly incarnations: Map<string, number>
  /** Keys that are exempt because their tombstone may have been collected. */
  readonly collected: Set<Position>
  /** For each node that had several changes waiting for a group commit after its last event: its next operation id. */
  readonly grouping: Map<string, number>
  /** Writes that began in such a group. */
  readonly grouped: Set<WriteOperation>
}

/**
 * A replica holds what it acknowledged, both immediately and after a crash. Writes that were committed together with
 * other changes are exempt: their first Store messages lack the versions that the rest of the group added.
 */
export const countedIsHeld: AlwaysProperty<Counts> = always(
  'an owner holds what others count on',
  (view, counts: Counts, changed) => {
    const state = dhtState(changed)
    const before = counts.open.get(changed.id) ?? []
    noteGroups(counts, changed.id, state)
    counts.open.set(changed.id, state === undefined ? [] : countsOf(changed.id, state, counts))
    if (state === undefined) return undefined
    for (const [position, { agreed }] of state.deletions) if (agreed.size > 0) counts.collected.add(position)
    if (counts.incarnations.get(changed.id) === changed.incarnation) return newlyOwed(view, counts, before, state)
    counts.incarnations.set(changed.id, changed.incarnation)
    const owed = [...(counts.owed.get(state.identity.id)?.values() ?? [])]
    const lost = owed.find((count) => lacks(changed, counts, count))
    return lost === undefined ? undefined : `${changed.id} has forgotten of ${lost.key} what ${lost.by} counted on`
  },
  () => ({
    open: new Map(),
    owed: new Map(),
    incarnations: new Map(),
    collected: new Set(),
    grouping: new Map(),
    grouped: new Set(),
  }),
  { implementationRule: true },
)

function noteGroups({ grouping, grouped }: Counts, node: string, state: DhtState | undefined): void {
  const firstId = grouping.get(node)
  if (state !== undefined && firstId !== undefined)
    for (const write of writesOf(state)) if (write.id >= firstId) grouped.add(write)
  if (state !== undefined && state.commits.waiting.length > 1) grouping.set(node, state.nextId)
  else grouping.delete(node)
}

function countsOf(by: string, state: DhtState, { grouped }: Counts): readonly Count[] {
  const counts: Count[] = []
  for (const write of writesOf(state)) {
    const { view, key, position, siblings, kept } = write
    if (!grouped.has(write)) counts.push({ by, view, key, position, siblings, holders: kept })
  }
  for (const [position, holders] of state.strays) {
    const { key, siblings } = state.items.get(position)!
    counts.push({ by, view: state.history.view, key, position, siblings, holders })
  }
  return counts
}

function newlyOwed(view: ClusterView, counts: Counts, open: readonly Count[], state: DhtState): string | undefined {
  for (const count of open) {
    for (const id of count.holders) {
      if (id === state.identity.id || !owe(counts, id, count)) continue
      const holder = view.nodes.find((node) => dhtState(node)?.identity.id === id)
      if (holder !== undefined && lacks(holder, counts, count))
        return `${count.by} counts on ${holder.id} for what that one lacks of ${count.key}`
    }
  }
  return undefined
}

/** Records an acknowledgement. Returns false if it was already recorded. */
function owe({ owed }: Counts, id: string, count: Count): boolean {
  const own = owed.get(id) ?? new Map<Position, Count>()
  const last = own.get(count.position)
  if (last?.siblings === count.siblings && last.view === count.view) return false
  owed.set(id, own.set(count.position, count))
  return true
}

/** Checks primary replicas only, because a fallback may already have handed the item over. */
function lacks(node: NodeView, { collected }: Counts, { view, key, position, siblings }: Count): boolean {
  const state = stateInView(node, view)
  if (state === undefined || collected.has(position)) return false
  return isOwn(state, position, key) && lacksAny(state, position, siblings)
}
