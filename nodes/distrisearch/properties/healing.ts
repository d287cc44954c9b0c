import { always, type ClusterView, eventually, type Property, sometimes } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { areConnected } from '../../failure-detection/ground-truth.ts'
import type { SearchInput } from '../client/operations.ts'
import type { SearchNodeState } from '../state/state.ts'
import { searchState } from './search-state.ts'

interface Server {
  readonly id: NodeId
  readonly state: SearchNodeState
}

/** The servers that are up and, according to the simulator, connected to most others. */
function reachable(view: ClusterView): readonly Server[] {
  const up = view.nodes.flatMap((node) => {
    const state = searchState(node)
    return state === undefined ? [] : [{ id: node.id, state }]
  })
  return up.filter(
    ({ id }) => 2 * up.filter((other) => other.id === id || areConnected(view, id, other.id)).length > up.length,
  )
}

function liveMembers(view: ClusterView): readonly Server[] {
  return reachable(view).filter(({ state }) => state.storage.standing === 'member')
}

/** The members that are still in some live member's ring, although they are down or cut off. */
function lostMembers(view: ClusterView): readonly NodeId[] {
  const running = new Set(reachable(view).map(({ state }) => state.storage.identity.id))
  const listed = liveMembers(view).flatMap(({ state: { storage } }) => [
    ...storage.history.members.values(),
    ...storage.history.leavers.values(),
  ])
  return listed.filter(({ id }) => !running.has(id)).map(({ uri }) => uri)
}

/** Whether a ring in force has lost two members, or one of only two. Only an operator may give up a quorum. */
function needsOperator(view: ClusterView): boolean {
  if (lostMembers(view).length === 0) return false
  const active = reachable(view).filter(({ state }) => ['member', 'leaving'].includes(state.storage.standing))
  const running = new Set(active.map(({ state }) => state.storage.identity.id))
  const rings = active.flatMap(({ state }) => state.storage.inForce)
  return rings.some(({ members }) => members.filter(({ id }) => !running.has(id)).length > (members.length > 2 ? 1 : 0))
}

const tokensAreUnique = always(
  'no two coordinators have the same token',
  (_view, holders: Map<number, NodeId>, changed) => {
    const token = searchState(changed)?.roster.leadership?.token
    if (token === undefined) return undefined
    const holder = holders.get(token) ?? changed.id
    holders.set(token, holder)
    return holder === changed.id ? undefined : `${holder} and ${changed.id} both coordinate with token ${token}`
  },
  () => new Map(),
)

function coordinatorIsHeard(withinMs: Millis): Property {
  const check = (view: ClusterView): string | undefined => {
    if (view.truth === undefined || needsOperator(view)) return undefined
    const coordinators = new Set<NodeId>()
    for (const { id, state } of liveMembers(view)) {
      const { coordinator } = state.roster
      if (coordinator === null || view.truth.clockMs(id) - coordinator.heardMs > withinMs)
        return `${id} hears no coordinator`
      coordinators.add(coordinator.node)
    }
    return coordinators.size > 1 ? `${[...coordinators].join(' and ')} both coordinate` : undefined
  }
  return eventually('every member hears one coordinator', check)
}

const votersAreMembers = eventually('the voters are members', (view) => {
  if (lostMembers(view).length > 0) return undefined
  const members = liveMembers(view)
  const seated = members.filter(({ state }) => state.control.server !== null)
  for (const { id, state } of seated) {
    const absent = state.control.server!.configuration.servers.find((voter) => !seated.some((one) => one.id === voter))
    if (absent !== undefined) return `${id} counts ${absent} as a voter, which is not a voting member`
  }
  const expected = [5, 3, 1].find((count) => count <= members.length) ?? 0
  return seated.length === expected ? undefined : `${seated.length} of ${members.length} members vote`
})

/** That the remaining members then hold every file is checked by the properties of the storage. */
const copiesAreReplaced = eventually('the copies of a lost node are replaced', (view) => {
  const [lost] = lostMembers(view)
  const members = liveMembers(view)
  if (lost === undefined || needsOperator(view)) return undefined
  const { downSinceMs, storage } = members[0]!.state
  const hasFailover = downSinceMs !== undefined
  if (!hasFailover || members.length < storage.quorums.replicas) return undefined
  return `${lost} is lost and still in the ring`
})

const nodesReturn = eventually('a node that returns is a member again', (view, history) => {
  const inputs = history.map(({ input }) => input as SearchInput)
  const askedToLeave = new Set(inputs.flatMap((input) => (input.action === 'leave' ? [input.node] : [])))
  const out = reachable(view).find(
    ({ id, state: { storage } }) => storage.history.gone.has(storage.identity.id) && !askedToLeave.has(id),
  )
  return out && `${out.id} is up and was not asked to leave, but is not a member`
})

/** `heardWithinMs` is how old a member's latest roster may be. */
export function healingProperties(heardWithinMs: Millis): readonly Property[] {
  return [
    tokensAreUnique,
    votersAreMembers,
    coordinatorIsHeard(heardWithinMs),
    copiesAreReplaced,
    nodesReturn,
    sometimes('new voters elected a coordinator', (_view, _memory, changed) => {
      const state = searchState(changed)
      return state?.control.succession !== undefined && state.roster.leadership !== null
    }),
  ]
}

/** For scenarios in which copies are replaced within a run. */
export const evictedNodeReturns: Property = sometimes(
  'an evicted node returned with its data',
  (_view, _memory, changed) => {
    const storage = searchState(changed)?.storage
    return storage?.standing === 'joining' && storage.items.size > 0
  },
)
