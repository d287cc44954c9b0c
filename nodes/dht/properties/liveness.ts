import { type ClusterView, eventually, type EventuallyProperty } from '../../../checks/property.ts'
import { clientsServedIn } from '../../clients-served.ts'
import { ownersAt } from '../../ring/ring.ts'
import type { DhtInput } from '../client.ts'
import { positionOf } from '../state/items.ts'
import type { KeptSiblings } from '../state/kept-value.ts'
import { isOwn } from '../state/contents.ts'
import { replicaCount } from '../state/item-index.ts'
import { countUnanswered } from '../../system/http/routes-part.ts'
import { dhtState } from './dht-state.ts'
import { digestOf, lacksSomething } from '../state/history.ts'
import { othersOf } from '../membership/membership.ts'
import type { DhtState } from '../state/state.ts'
import { areConnected, isFullyHealed } from '../../failure-detection/ground-truth.ts'
import { isRunning } from './suspicion.ts'
import { includes } from './versions.ts'

interface Present {
  readonly id: string
  readonly state: DhtState
}

/** Nodes that are up, take part, and can reach another member. */
function present(view: ClusterView): readonly Present[] {
  return view.nodes.flatMap((node) => {
    const state = dhtState(node)
    return state === undefined || state.standing === 'idle' || isCutOff(view, node.id, state)
      ? []
      : [{ id: node.id, state }]
  })
}

/** Whether a node can reach no other member. It asks the simulator, because the failure detector may be the bug. */
function isCutOff(view: ClusterView, node: string, state: DhtState): boolean {
  const others = othersOf(state)
  // A node with no events never reached a seed. One with events but no peers is a ring of one.
  if (others.length === 0) return state.history.events.length === 0 && !isFullyHealed(view)
  return !others.some((other) => isRunning(view, other) && areConnected(view, node, other.uri))
}

/** The routes of `dht-kv` have no timeout of their own, so a request that the node forgot would keep its place for ever. */
export const requestsAnswered: EventuallyProperty = eventually('every HTTP request is answered', (view) => {
  const owing = view.nodes.find((node) => countUnanswered(dhtState(node) ?? {}) > 0)
  return owing && `${owing.id} has not answered a request`
})

/** Every node that takes part knows the same events, and so has the same ring. */
export const ringsAgree: EventuallyProperty = eventually('all nodes come to one ring', (view) => {
  const [first, ...others] = present(view)
  if (first === undefined) return 'no node takes part'
  const { history } = first.state
  const differs = others.find(({ state }) => state.history.view !== history.view)
  if (differs !== undefined) {
    return `${first.id} and ${differs.id} know ${history.events.length} and ${differs.state.history.events.length} events, not the same ones`
  }
  const apart = others.find(({ state }) => membersOf(state) !== membersOf(first.state))
  return apart === undefined ? undefined : `${first.id} and ${apart.id} know the same events, and have other members`
})

function membersOf({ history }: DhtState): string {
  return [...history.members.keys()].sort().join(' ')
}

/** Every member of the ring is either running at its address or down, and has not left or been replaced. */
export const noGhosts: EventuallyProperty = eventually('the ring has no ghosts', (view) => {
  const nodes = present(view)
  for (const { id: seenBy, state } of nodes) {
    for (const { id, name, uri } of state.history.members.values()) {
      const node = view.node(uri)
      const there = node === undefined ? undefined : dhtState(node)
      if (node?.exitReason?.includes('left') === true) return `${seenBy} has ${name} in its ring, which has left`
      if (there === undefined || cannotAnnounce(view, uri, there) || isUnawareOfAdd(view, state, uri, there)) continue
      if (there.identity.id === id && there.standing === 'member') continue
      return `${seenBy} has ${name} in its ring at ${uri}, where there is no such member`
    }
  }
  return undefined
})

/** Whether the node is isolated, and so cannot announce that its former identity is gone. */
function cannotAnnounce(view: ClusterView, node: string, state: DhtState): boolean {
  // An idle node starts no gossip, so it has events only if others have reached it.
  return state.standing === 'idle' ? state.history.events.length === 0 : isCutOff(view, node, state)
}

/** Whether the node was re-added after leaving, but is unreachable and has not yet learned of it. */
function isUnawareOfAdd(view: ClusterView, seenBy: DhtState, node: string, there: DhtState): boolean {
  return (
    there.standing === 'idle' &&
    lacksSomething(there.history, digestOf(seenBy.history)) &&
    !present(view).some(({ id }) => areConnected(view, id, node))
  )
}

/** If all members are up, the older rings are retired and all joins and leaves have finished. */
export const ringSettles: EventuallyProperty = eventually('the ring settles', (view) => {
  const nodes = present(view)
  const members = new Set(nodes.map(({ state }) => state.identity.id))
  for (const { id, state } of nodes) {
    if (othersOf(state).some((other) => !members.has(other.id))) continue
    if (state.standing !== 'member') return `${id} is still ${state.standing}`
    if (state.inForce.length !== 1 || state.inForce[0]!.view !== state.history.view)
      return `${id} has ${state.inForce.length} rings in force`
  }
  return undefined
})

/**
 * A key's replicas are identical and include everything in its stray copies. If all members are reachable, no stray
 * copies remain.
 */
export const replicasEqual: EventuallyProperty = eventually('all replicas are equal', (view) => {
  const nodes = present(view)
  const byMember = new Map(nodes.map((node) => [node.state.identity.id, node]))
  for (const { id, state } of nodes) {
    const areAllPresent = othersOf(state).every((other) => byMember.has(other.id))
    for (const [position, { key, siblings }] of state.items) {
      const isStray = !isOwn(state, position, key)
      if (isStray && areAllPresent) return `${id} still has a copy of ${key}`
      for (const home of ownersAt(state.history.ring, position, replicaCount(state, key))) {
        const other = byMember.get(home)
        if (other === undefined || knowsAll(other.state, position, siblings)) continue
        return `${other.id} does not know of ${key} what ${id} knows`
      }
    }
  }
  return undefined
})

/**
 * Whether the node knows all that another copy does. Replicas are equal if each knows all of the others. A missing item
 * equals a tombstone, because nodes collect tombstones at different times. A copy that still has the value differs from both.
 */
function knowsAll(state: DhtState, position: string, siblings: KeptSiblings): boolean {
  const item = state.items.get(position)
  if (item === undefined) return siblings.versions.every(({ value }) => value === null)
  return item.isLost !== true && includes(item.siblings, siblings, state.collected.get(position))
}

/** The time allowed for the ring to settle after the faults end, and then for each request. */
const GRACE_MS = 1_500

/** Reads and writes succeed once the faults have ended. */
export function clientsServed(calmAtMs: number): EventuallyProperty {
  return clientsServedIn({
    calmAtMs,
    settlesWithinMs: GRACE_MS,
    answersWithinMs: GRACE_MS,
    isAsked: (input) => 'key' in (input as DhtInput),
    isPossible: (input, view) => hasQuorum(input as KeyInput, view),
    word: 'requests',
  })
}

type KeyInput = Extract<DhtInput, { key: string }>

/** The members after a key's replicas that can hold a write for them. */
const FALLBACKS = 2

/**
 * Whether enough of the key's replicas are available. A permanently lost member can make that impossible. A read, and a
 * write without a context, also need the lost members to be too few to hold an acknowledged write by themselves.
 */
function hasQuorum(input: KeyInput, view: ClusterView): boolean {
  const nodes = present(view)
  const there = new Set(nodes.map(({ state }) => state.identity.id))
  const mustSeeAll = input.action === 'get' || input.saw === null
  return nodes.every(({ state }) => {
    const { replicas, readQuorum, writeQuorum, ownWrites } = state.quorums
    return [...state.inForce, state.history].every(({ ring }) => {
      const listed = ownersAt(ring, positionOf(input.key), replicas + FALLBACKS)
      const owners = listed.slice(0, replicas)
      const lostOwners = owners.filter((id) => !there.has(id)).length
      const lost = listed.filter((id) => !there.has(id)).length
      const needed = Math.min(owners.length, input.action === 'get' ? readQuorum : writeQuorum)
      const mayHideWrite = lostOwners >= ownWrites && lost >= writeQuorum
      return owners.length - lostOwners >= needed && !(mustSeeAll && mayHideWrite)
    })
  })
}
