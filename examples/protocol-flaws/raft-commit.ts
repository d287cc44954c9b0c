/**
 * Log replication: Raft's elections and log, without snapshots or membership changes.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014, figure 8.
 * Flaw: a leader commits an entry of an earlier term once a majority stores it. A server whose last entry has a term in
 * between can still be elected, and overwrites it.
 * Fix: count replicas only for entries of the current term.
 */
import { defineScenario, inHistory, type Context, type Machine, type NodeId, type ServerSetup } from 'petrel'
import { client, DISK_DAMAGE, isMajority, messageTypes, openStore, save } from './shared.ts'
import type { ClientMessage, Store } from './shared.ts'

type Entry = { term: number; id: number }
type Append = { type: 'append'; term: number; prev: number; prevTerm: number; entry: Entry | null; commit: number }
type Appended = { type: 'appended'; term: number; ok: boolean; index: number }
type Message =
  | ClientMessage<{ action: 'append' | 'last-committed' }>
  | { type: 'forward'; id: number; caller: NodeId }
  | { type: 'request-vote'; term: number; last: number; lastTerm: number }
  | { type: 'vote'; term: number }
  | Append
  | Appended
type Timer = 'election' | 'heartbeat'
type Ctx = Context<Message, Timer>
/** The log begins with a placeholder, so that entries count from 1. */
type Durable = { term: number; votedFor: NodeId | null; log: Entry[] }
type State = Durable & {
  store: Store<Durable>
  leader: NodeId | null
  commit: number
  votes: Set<NodeId>
  followers: Map<NodeId, { next: number; match: number }>
  callers: Map<number, NodeId>
}

const ELECTION_MS = [150, 300] as const
const HEARTBEAT_MS = 50

function persist(state: State, ctx: Ctx, change: Partial<Durable>): void {
  const { term, votedFor, log } = Object.assign(state, change)
  save(state.store, ctx.disk, 'state', { term, votedFor, log })
}

function sendAppend({ term, log, commit, followers }: State, ctx: Ctx, peer: NodeId): void {
  const prev = followers.get(peer)!.next - 1
  ctx.send(peer, { type: 'append', term, prev, prevTerm: log[prev]!.term, entry: log[prev + 1] ?? null, commit })
}

function replicate(state: State, ctx: Ctx): void {
  for (const peer of state.followers.keys()) sendAppend(state, ctx, peer)
  ctx.setTimer('heartbeat', HEARTBEAT_MS)
}

function commitUpTo(state: State, ctx: Ctx, index: number): void {
  while (state.commit < index) {
    const { id } = state.log[++state.commit]!
    const caller = state.callers.get(id)
    if (caller !== undefined) ctx.send(caller, { type: 'reply', id, value: { index: state.commit, id } })
  }
}

function onAppend(state: State, ctx: Ctx, from: NodeId, { term, prev, prevTerm, entry, commit }: Append): void {
  state.leader = from
  ctx.setTimer('election', ELECTION_MS)
  if (state.log[prev]?.term !== prevTerm) return ctx.send(from, { type: 'appended', term, ok: false, index: prev })
  if (entry !== null && state.log[prev + 1]?.term !== entry.term)
    persist(state, ctx, { log: [...state.log.slice(0, prev + 1), entry] })
  const index = entry === null ? prev : prev + 1
  commitUpTo(state, ctx, Math.min(commit, index))
  ctx.send(from, { type: 'appended', term, ok: true, index })
}

function server({ id: self, servers, bug }: ServerSetup): Machine<State, Message, Timer> {
  const peers = servers.filter((id) => id !== self)
  function onAppended(state: State, ctx: Ctx, from: NodeId, { ok, index }: Appended): void {
    const follower = state.followers.get(from)!
    if (index <= follower.match || (!ok && index !== follower.next - 1)) return
    follower.next = ok ? index + 1 : index
    if (ok) follower.match = index
    const holders = new Set([self, ...peers.filter((peer) => state.followers.get(peer)!.match >= index)])
    const isCountable = bug === 'flaw' || state.log[index]!.term === state.term
    if (isCountable && isMajority(holders, servers)) commitUpTo(state, ctx, index)
    if (follower.next < state.log.length) sendAppend(state, ctx, from)
  }
  function submit(state: State, ctx: Ctx, id: number, caller: NodeId): void {
    if (state.leader !== self) return
    state.callers.set(id, caller)
    persist(state, ctx, { log: [...state.log, { term: state.term, id }] })
    replicate(state, ctx)
  }
  return {
    start(ctx) {
      const store = openStore<Durable>(ctx.disk, 'raft')
      const durable = store.values.get('state') ?? { term: 0, votedFor: null, log: [{ term: 0, id: -1 }] }
      ctx.setTimer('election', ELECTION_MS)
      return { ...durable, store, leader: null, commit: 0, votes: new Set(), followers: new Map(), callers: new Map() }
    },
    onTimer(state, ctx, timer) {
      if (timer === 'heartbeat') return state.leader === self ? replicate(state, ctx) : undefined
      ctx.setTimer('election', ELECTION_MS)
      if (state.leader === self) return
      persist(state, ctx, { term: state.term + 1, votedFor: self })
      state.leader = null
      state.votes = new Set([self])
      const { term, log } = state
      for (const peer of peers)
        ctx.send(peer, { type: 'request-vote', term, last: log.length - 1, lastTerm: log.at(-1)!.term })
    },
    onMessage(state, ctx, from, message) {
      const { log, leader, commit } = state
      if (message.type === 'reply') return
      if (message.type === 'forward') return submit(state, ctx, message.id, message.caller)
      if (message.type === 'request') {
        const { id, action } = message
        if (action === 'last-committed')
          ctx.send(from, { type: 'reply', id, value: { index: commit, id: log[commit]?.id ?? null } })
        else if (leader !== null && leader !== self) ctx.send(leader, { type: 'forward', id, caller: from })
        else submit(state, ctx, id, from)
        return
      }
      const { term } = message
      if (term < state.term) return
      if (term > state.term) {
        persist(state, ctx, { term, votedFor: null })
        state.leader = null
      }
      if (message.type === 'append') onAppend(state, ctx, from, message)
      if (message.type === 'appended' && state.leader === self) onAppended(state, ctx, from, message)
      if (message.type === 'request-vote') {
        const isUpToDate = (message.lastTerm - log.at(-1)!.term || message.last - (log.length - 1)) >= 0
        if (!isUpToDate || (state.votedFor ?? from) !== from) return
        persist(state, ctx, { votedFor: from })
        ctx.setTimer('election', ELECTION_MS)
        ctx.send(from, { type: 'vote', term })
      }
      const isCandidate = state.leader === null && state.votes.has(self)
      if (message.type === 'vote' && isCandidate && isMajority(state.votes.add(from), servers)) {
        state.leader = self
        state.followers = new Map(peers.map((peer) => [peer, { next: log.length, match: 0 }]))
        ctx.note('became leader', { term })
        replicate(state, ctx)
      }
    },
  }
}

const committedEntriesStay = inHistory('committed entries stay', (history) => {
  const firstByIndex = new Map<number, { operation: number; id: number }>()
  for (const { id: operation, output } of history.filter(({ outcome }) => outcome === 'ok')) {
    const { index, id } = output as { index: number; id: number }
    const first = firstByIndex.get(index) ?? { operation, id }
    if (first.id !== id) return { summary: `index ${index} has two entries`, operations: [first.operation, operation] }
    firstByIndex.set(index, first)
  }
  return undefined
})

export const raftCommit = defineScenario({
  name: 'raft-commit',
  about: 'A replicated log with an elected leader',
  protocol: messageTypes('datagram', ['forward', 'request-vote', 'vote', 'append', 'appended']),
  // The leader also answers the clients of its followers.
  real: { clientsArePeers: true },
  defaults: { clients: 3 },
  server,
  client,
  operation: (random) => ({ action: random.pick(['append', 'last-committed']) }),
  properties: [committedEntriesStay],
  faults: { without: DISK_DAMAGE, leads: 'became leader', moments: ['became leader'] },
  bugs: [
    {
      id: 'flaw',
      about: 'a leader commits entries of earlier terms by counting replicas',
      violates: 'committed entries stay',
      rarity: 'very rare',
    },
  ],
})
