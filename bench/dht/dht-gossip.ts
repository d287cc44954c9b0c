import { dhtNode, handling, setupOf } from '../../nodes/dht/node.ts'
import { gossip, onGossipAck, onGossipSyn } from '../../nodes/dht/membership/gossip.ts'
import { byLogicalClock, type History, historyOf } from '../../nodes/dht/state/history.ts'
import type { Member } from '../../nodes/dht/messages/member.ts'
import { author } from '../../nodes/dht/membership/membership.ts'
import type { DhtMessage, MembershipEvent } from '../../nodes/dht/messages/messages.ts'
import { dhtProtocol } from '../../nodes/dht/messages/protocol.ts'
import type { DhtContext, DhtState } from '../../nodes/dht/state/state.ts'
import type { Machine } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { World } from '../../sim/world.ts'

const INTERVAL_MS = 1_000
/** By then every node is gossiping on its own schedule. */
const WARM_UP_MS = 3_000
const STEP_MS = 50
const MAX_MS = 200_000
/** Disables all other activity in the ring. */
const NEVER_MS = 1e9

const { GossipSyn, GossipAck, ...others } = dhtProtocol()
/** Fakes a small message size, so that gossip fits in datagrams, which can be lost. Real nodes use streams. */
const PROTOCOL: Protocol<DhtMessage> = {
  ...others,
  GossipSyn: { ...GossipSyn, sizeBytes: () => 1_000 },
  GossipAck: { ...GossipAck, sizeBytes: () => 1_000 },
}

type Turn = 'round' | 'news'

/**
 * The number of gossip intervals until all `size` DHT nodes know an event, for `events` events that each start at a
 * different node. The nodes do nothing but gossip.
 */
export function gossipRounds(size: number, loss: number, events: number, seed: number): readonly number[] {
  const members = Array.from({ length: size }, (_, place) => memberOf(place))
  const founded = historyOf(members.map(foundingEvent), byLogicalClock)
  const authors = Array.from({ length: events }, (_, place) => Math.floor((place * size) / events))
  const world = new World({
    seed,
    protocol: PROTOCOL,
    network: { latencyMs: [1, 10], loss, duplication: 0 },
    nodes: members.map((member, place) => ({
      id: member.uri,
      role: 'server',
      machine: () => gossiper(member, founded, authors.includes(place)),
    })),
  })
  const knownMs = new Map<number, number>()
  for (let atMs = WARM_UP_MS; knownMs.size < events; atMs += STEP_MS) {
    if (atMs > MAX_MS) throw new Error(`an event does not reach all of ${size} nodes`)
    world.run(atMs)
    for (const place of authors) {
      if (!knownMs.has(place) && isKnownToAll(world, members[place]!.id)) knownMs.set(place, atMs)
    }
  }
  return authors.map((place) => (knownMs.get(place)! - WARM_UP_MS) / INTERVAL_MS)
}

function isKnownToAll(world: World, of: string): boolean {
  return world.nodes.every(({ state }) => (state as DhtState).history.counts.get(of) === 2)
}

function memberOf(place: number): Member {
  return { id: `member ${place}`, name: `Member ${place}`, uri: `n${place}`, tokens: [`${place}`.padStart(40, '0')] }
}

function foundingEvent(member: Member, place: number): MembershipEvent {
  return { clock: place + 1, author: member.id, serial: 1, timestampMs: 0, type: 'ADD', member }
}

/** A founding member that only gossips. With `hasNews`, it also records one event. */
function gossiper(member: Member, founded: History, hasNews: boolean): Machine<DhtState, DhtMessage, Turn> {
  const options = { joinsAtStart: false, gossipEveryMs: INTERVAL_MS, suspectAfterMs: NEVER_MS }
  const setup = setupOf(options)
  const whole = dhtNode(options)
  return {
    start: (ctx) => {
      const state = { ...whole.start(ctx as unknown as DhtContext), identity: member, history: founded }
      for (const timer of ['gossip', 'chores', 'repair']) ctx.cancelTimer(timer as Turn)
      ctx.setTimer('round', [0, INTERVAL_MS])
      if (hasNews) ctx.setTimer('news', WARM_UP_MS)
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const dht = handling(setup, state, ctx as unknown as DhtContext)
      if (message.type === 'GossipSyn') onGossipSyn(dht, from, message)
      else if (message.type === 'GossipAck') onGossipAck(dht, from, message)
    },
    onTimer: (state, ctx, timer) => {
      const dht = handling(setup, state, ctx as unknown as DhtContext)
      if (timer === 'round') {
        gossip(dht)
        ctx.setTimer('round', [INTERVAL_MS * 0.9, INTERVAL_MS * 1.1])
      } else {
        author(dht, [['ADD', { ...memberOf(-1), id: `news of ${member.id}`, uri: member.uri }]])
      }
    },
  }
}
