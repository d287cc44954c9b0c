import { othersOf } from '../../dht/membership/membership.ts'
import { isEveryoneAt, isSettled } from '../../dht/membership/settle.ts'
import type { History } from '../../dht/state/history.ts'
import { entryAt, lastIndex } from '../../raft/state/log.ts'
import { enterGroup } from '../control/control-node.ts'
import { baseToken, MAX_VOTERS, type Succession, type VoterGroup } from '../control/group.ts'
import { type Registry, registry, type RegistryCommand } from '../control/registry.ts'
import { hearsCoordinator } from '../roster/holdings.ts'
import type { SearchNode } from '../state/search-node.ts'
import type { SearchNodeState } from '../state/state.ts'

/** Starts a new group if the ring has settled and calls for other voters. Every node derives the same group. */
export function followMembers(node: SearchNode): void {
  const { state, rules } = node
  const { storage } = state
  if (!rules.replacesVoters) return
  // A leaving node never settles, but it sees the others agree before it goes, and tells them.
  if (!isSettled(storage) && !isEveryoneAt(storage)) return
  const group = groupOf(storage.history)
  if (group.generation <= generationOf(state) || hasVoters(state, group)) return
  enter(node, { group, inherited: latestRegistry(state) })
  announce(node)
}

/** Repeats the announcement for nodes that never saw the ring settle, because they were down or it changed again. */
export function repeatAnnouncement(node: SearchNode): void {
  const { control, roster, storage } = node.state
  if (control.succession === undefined || storage.standing === 'idle') return
  const isCoordinated = hearsCoordinator(node) && roster.token > baseToken(control.succession.group)
  if (!isCoordinated || control.server?.role === 'leader') announce(node)
}

export function onAnnounce(node: SearchNode, { group, inherited }: Succession): void {
  const { state } = node
  const own = state.control.succession
  // A group is accepted only after its membership events, so that the next ring has a higher generation.
  const isNext = group.generation > generationOf(state) && group.generation <= state.storage.history.events.length
  if (isNext) enter(node, { group, inherited: later(latestRegistry(state), inherited) })
  else if (own?.group.view === group.view)
    state.control.succession = { group: own.group, inherited: later(own.inherited, inherited) }
}

/** The oldest members vote. Their number is odd, because one more would enlarge the quorum and tolerate no more failures. */
function groupOf({ view, events, members }: History): VoterGroup {
  const count = Math.min(MAX_VOTERS, members.size % 2 === 1 ? members.size : members.size - 1)
  const voters = [...members.values()].slice(0, count).map(({ id, uri }) => ({ id, uri }))
  return { view, generation: events.length, voters }
}

function generationOf({ control }: SearchNodeState): number {
  return control.succession?.group.generation ?? 0
}

/** Whether the current group has the same voters, as far as this node can tell. */
function hasVoters({ control, storage }: SearchNodeState, { voters }: VoterGroup): boolean {
  const ids = voters.map(({ id }) => id)
  const currentIds = control.succession?.group.voters.map(({ id }) => id)
  if (currentIds !== undefined) return areSameSet(currentIds, ids)
  // Only the initial voters know who they are, and only by address.
  const uris = voters.map(({ uri }) => uri)
  return control.server === null
    ? !ids.includes(storage.identity.id)
    : areSameSet(control.server.configuration.servers, uris)
}

function areSameSet(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((one) => others.includes(one))
}

function enter({ state, ctx, whole, options }: SearchNode, succession: Succession): void {
  const { roster, control, storage } = state
  const { voters, generation } = succession.group
  const isVoter = voters.some(({ id }) => id === storage.identity.id)
  Object.assign(control, enterGroup(options.control, whole.parts.control.context(ctx), succession, isVoter))
  roster.question = null
  roster.leadership = null
  ctx.note('voters changed', { generation, voters: voters.map(({ uri }) => uri) })
  // One voter campaigns at once, so that a planned change does not cost an election timeout.
  const candidate = voters.find(({ uri }) => uri === roster.coordinator?.node) ?? voters[0]!
  if (candidate.id === storage.identity.id) ctx.setTimer('control/election', 0)
}

function announce({ state, ctx, whole }: SearchNode): void {
  const control = whole.parts.control.context(ctx)
  for (const { uri } of othersOf(state.storage)) control.send(uri, { type: 'Announce', ...state.control.succession! })
}

/** The latest registry that this node has seen in a roster, inherited, or holds in its log. */
function latestRegistry({ roster, control: { server, succession } }: SearchNodeState): Registry {
  const broadcast = { token: roster.token, clockMs: roster.clockMs, services: new Map(roster.services) }
  const known = later(succession?.inherited ?? registry.empty(), broadcast)
  if (server === null) return known
  // A restarted voter has applied nothing yet. Uncommitted entries do no harm, since they only record observations.
  const logged = { ...server.data, services: new Map(server.data.services) }
  for (let index = server.lastApplied + 1; index <= lastIndex(server.log); index++) {
    const command = entryAt(server.log, index)?.command
    if (command) registry.apply(logged, command as RegistryCommand)
  }
  return later(known, logged)
}

function later(one: Registry, other: Registry): Registry {
  return other.clockMs > one.clockMs ? other : one
}
