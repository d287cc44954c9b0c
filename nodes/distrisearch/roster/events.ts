import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { memberAt } from '../../dht/state/history.ts'
import type { Service } from '../control/registry.ts'
import type { SearchEvent } from '../messages/requests.ts'
import type { SearchNode } from '../state/search-node.ts'
import { nodeNameAt } from './holdings.ts'

/** A subscription expires unless it is renewed within this time. */
export const SUBSCRIPTION_MS: Millis = 15_000

/** Adds a subscriber. A non-member wants all events, so this node then subscribes to every other member. */
export function onSubscribe(node: SearchNode, from: NodeId): void {
  const { state, ctx } = node
  state.subscribers.set(from, ctx.now + SUBSCRIPTION_MS)
  if (isMember(node, from)) return
  for (const { uri } of state.storage.history.members.values()) {
    if (uri !== ctx.self) ctx.send(uri, { type: 'Subscribe' })
  }
}

function isMember({ state }: SearchNode, from: NodeId): boolean {
  return memberAt(state.storage.history.members, from) !== undefined
}

/** Sends local events to all subscribers, and relayed events only to non-members. */
export function publish(node: SearchNode, event: SearchEvent, isOwn: boolean): void {
  const { state, ctx } = node
  for (const [subscriber, untilMs] of state.subscribers) {
    if (untilMs < ctx.now) state.subscribers.delete(subscriber)
    else if (isOwn || !isMember(node, subscriber)) ctx.send(subscriber, { type: 'Happened', event })
  }
}

/** Compares a new roster with the previous one and publishes the differences as events. */
export function tellOfChanges(node: SearchNode, from: NodeId, services: ReadonlyMap<NodeId, Service>): void {
  const { roster, subscribers } = node.state
  if (subscribers.size === 0 || roster.coordinator === null) return
  const emit = (type: 'node_joined' | 'node_left' | 'leader_elected' | 'replication_required', url: NodeId): void =>
    publish(node, { type, node: nodeNameAt(node, url), url }, false)
  if (from !== roster.coordinator.node) emit('leader_elected', from)
  for (const [url, { status }] of services) {
    const before = roster.services.get(url)
    if (before === undefined) emit('node_joined', url)
    else if (status === 'DOWN' && before.status !== 'DOWN') emit('replication_required', url)
  }
  for (const url of roster.services.keys()) if (!services.has(url)) emit('node_left', url)
}
