import type { NodeId } from '../../../sim/machine/machine.ts'
import { expectToHear, forget, heard } from '../../failure-detection/heartbeats.ts'
import { digestRecords, mergeRecords, recordsMissing } from '../../gossip/records.ts'
import { mayLearnFrom, withQuorums } from './agreement.ts'
import type { Dht } from '../state/dht.ts'
import { digestOf, eventsMissing, lacksSomething } from '../state/history.ts'
import { learn, othersOf } from './membership.ts'
import type { GossipAck, GossipSyn, PeerRecord } from '../messages/messages.ts'
import type { DhtState } from '../state/state.ts'

/** Advances this node's heartbeat and gossips with one random node. */
export function gossip(dht: Dht): void {
  const { state, ctx } = dht
  beat(state)
  state.asksToJoin = state.standing === 'joining'
  state.gossipedMs = ctx.now
  for (const { id } of othersOf(state)) expectToHear(state.heartbeats, id, ctx.now)
  const partner = pickPartner(dht)
  if (partner !== undefined) sendSyn(dht, partner)
  // A seed may have left the ring, and a round with it alone would slow down the heartbeats.
  const members = othersOf(state).map(({ uri }) => uri)
  if (members.length > 0 && !members.includes(partner!)) sendSyn(dht, ctx.random.named('gossip').pick(members))
}

/** Bumps the version of this node's gossip record, which others treat as a heartbeat. */
function beat(state: DhtState): void {
  const { records, identity, generation, synced, isFull } = state
  const owner = identity.id
  const last = records.get(owner)
  const version = last?.generation === generation ? last.version + 1 : 1
  records.set(owner, { owner, generation, version, content: isFull ? { synced, isFull } : { synced } })
}

/** Updates this node's gossip record, so that the next exchange carries the change. */
export function tellOfSelf(state: DhtState): void {
  beat(state)
}

/** Includes suspected members, since suspicion can be wrong, and seeds, so that separate rings find each other. */
function pickPartner(dht: Dht): NodeId | undefined {
  const { state, ctx } = dht
  const own = dht.options.uri ?? ctx.self
  const uris = new Set([...othersOf(state).map(({ uri }) => uri), ...dht.options.seeds])
  uris.delete(own)
  return uris.size === 0 ? undefined : ctx.random.named('gossip').pick([...uris])
}

/** Starts a gossip exchange by sending digests of this node's events and records. */
export function sendSyn({ state, ctx }: Dht, to: NodeId): void {
  ctx.send(to, withQuorums(state, synOf(state)))
}

function synOf(state: DhtState): GossipSyn {
  return { type: 'GossipSyn', events: digestOf(state.history), records: digestRecords(state.records) }
}

/** Replies with what the sender lacks, and with this node's digests so that the sender can do the same. */
export function onGossipSyn(dht: Dht, from: NodeId, syn: GossipSyn): void {
  const { state, ctx } = dht
  const ack = mayLearnFrom(dht, from, syn.quorums) ? ackFor(state, syn, true) : EMPTY_ACK
  ctx.send(from, withQuorums(state, ack))
}

const EMPTY_ACK: GossipAck = { type: 'GossipAck', events: [], records: [], known: null }

function ackFor(state: DhtState, known: Pick<GossipSyn, 'events' | 'records'>, includeDigests: boolean): GossipAck {
  return {
    type: 'GossipAck',
    events: eventsMissing(state.history, known.events),
    records: recordsMissing(state.records, known.records),
    known: includeDigests ? { events: digestOf(state.history), records: digestRecords(state.records) } : null,
  }
}

/** Merges received gossip. Returns whether it contained new membership events. */
export function onGossipAck(dht: Dht, from: NodeId, ack: GossipAck): boolean {
  const { state, ctx } = dht
  if (!mayLearnFrom(dht, from, ack.quorums)) return false
  const changed = learn(dht, ack.events)
  receiveRecords(dht, ack.records)
  if (ack.known !== null) {
    const reply = ackFor(state, ack.known, lacksSomething(state.history, ack.known.events))
    if (reply.events.length > 0 || reply.records.length > 0 || reply.known !== null) {
      ctx.send(from, withQuorums(state, reply))
    }
  }
  return changed
}

function receiveRecords({ state, ctx }: Dht, records: readonly PeerRecord[]): void {
  const { identity, history } = state
  const present = records.filter(({ owner }) => owner !== identity.id && !history.gone.has(owner))
  for (const { owner } of mergeRecords(state.records, present)) heard(state.heartbeats, owner, ctx.now)
  for (const owner of history.gone.keys()) {
    if (owner === identity.id) continue
    state.records.delete(owner)
    forget(state.heartbeats, owner)
  }
}

/** Sends all events and records immediately, without waiting for a gossip round. */
export function push({ state, ctx }: Dht, to: Iterable<NodeId>): void {
  const ack = ackFor(state, { events: [], records: [] }, true)
  for (const uri of new Set(to)) if (uri !== ctx.self) ctx.send(uri, withQuorums(state, ack))
}
