import { compose } from '../../sim/machine/compose.ts'
import type { Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type DhtConfiguration, dhtNode, handling, setupOf } from '../dht/node.ts'
import type { ClientAnswer } from '../dht/messages/messages.ts'
import { onPartRead, onReadingTimer, onReadPart, readCheckpoint } from './checkpoints/read.ts'
import {
  committing,
  forgetCheckpoint,
  giveUpRecording,
  onMarker,
  onRecorded,
  takeCheckpoint,
} from './checkpoints/take.ts'
import { type ControlConfiguration, controlNode } from './control/control-node.ts'
import { canSpareSilent, rejoinIfEvicted, replaceDownMembers } from './healing/failover.ts'
import { followMembers, onAnnounce, repeatAnnouncement } from './healing/voters.ts'
import { widenRecords } from './healing/widening.ts'
import type { SearchMessage } from './messages/messages.ts'
import { onSubscribe, publish } from './roster/events.ts'
import { onHolding } from './roster/holdings.ts'
import { onRegistryAnswer, onRoster, recoverRoster, tendRoster } from './roster/roster.ts'
import { beginSearch, onLookedUp, onLostPeer, onSearchTimer, onSeen, isCoveredByAnswers } from './search/gather.ts'
import { coverOf } from './search/choose-members.ts'
import { onLook } from './search/look.ts'
import { emptyCatalog } from './state/catalog.ts'
import { indexBytesOf, indexChanges } from './state/indexing.ts'
import type { SearchNode, SearchOptions, SearchRules, SearchSetup } from './state/search-node.ts'
import type { SearchContext, SearchNodeMessage, SearchNodeState, SearchNodeTimer } from './state/state.ts'
import { onMarked, onUsage, tendUploads } from './storing/unfinished.ts'
import { beginRequest, forget, onAdmitted, onCopies, onRead, onWritten } from './storing/requests.ts'
import type { Rules as StorageRules } from '../dht/state/dht.ts'
import { tendCatchUp, onCatchUpAnswer, isUpToDate, wasSkipped } from './search/catch-up.ts'
import { recordArrivals } from './roster/status.ts'

/** Smaller values stay in the journal, because a file takes at least one disk block. */
const LARGE_VALUE_BYTES = 4_096

export const SEARCH_DEFAULTS = {
  rosterEveryMs: 1_000,
  /** An upload that has been idle for a day counts as abandoned. */
  forgetUploadsAfterMs: 86_400_000,
  markersWithinMs: 2_000,
  /** Long enough to download the largest chunk over a slow connection. */
  keepCheckpointsMs: 600_000,
} as const

const correctRules: SearchRules = {
  readsFirst: true,
  revisionOf: (given, last) => given ?? (last?.revision ?? 0) + 1,
  awaitsPieces: true,
  indexes: () => true,
  isStale: (token, heeded) => token < heeded,
  keepsToken: true,
  isUpToDate,
  wasSkipped,
  isComplete: isCoveredByAnswers,
  replacesVoters: true,
  canSpareSilent,
  rejoins: true,
  widensAccessRecords: true,
  widensFileRecords: true,
  holdAll: (dht, { sections }, members) => sections.every(({ homes }) => coverOf(dht, true)(homes, members)),
}

export interface SearchNodeConfiguration {
  /** The options of the embedded DHT, which stores the files. */
  readonly storage: Omit<DhtConfiguration, 'tellsOfItems' | 'ownWrites'>
  /** The options of the node registry. */
  readonly control: ControlConfiguration
  /** The interval between the coordinator's roster broadcasts. */
  readonly rosterEveryMs?: Millis
  /** How long the chunks of an unfinished upload are kept. */
  readonly forgetUploadsAfterMs?: Millis
  /** How long a search waits for a member before trying others. Default: the storage's `retryMs`. */
  readonly lookAgainMs?: Millis
  /** The timeout for recording a checkpoint, during which clients wait, and how long an unread one is kept. */
  readonly markersWithinMs?: Millis
  readonly keepCheckpointsMs?: Millis
  /** The prefix of the node's name, usually the host name. */
  readonly computer?: string | undefined
  /** The node's whole name, which replaces the one made from `computer`. */
  readonly name?: string | undefined
  readonly isWorker?: boolean
  /** How long a member may be down before other nodes take over its copies. Default: forever. */
  readonly replaceAfterMs?: Millis
}

/**
 * A DistriSearch node. Files and their chunks are stored in a DHT, and each node has a full-text index of the files
 * that it holds. Any node accepts any request.
 */
export function searchNode(
  configuration: SearchNodeConfiguration,
  overrides: Partial<SearchRules> = {},
  storageOverrides: Partial<StorageRules> = {},
): Machine<SearchNodeState, SearchNodeMessage, SearchNodeTimer> {
  const { storage: options, control } = configuration
  // Use strict quorums, because searches query only the primary replicas.
  const ownWrites = options.writeQuorum ?? 2
  const storage: DhtConfiguration = {
    largeValueBytes: LARGE_VALUE_BYTES,
    ...options,
    ownWrites,
    tellsOfItems: true,
  }
  const storageRules = { heapBytesBesides: indexBytesOf, ...storageOverrides }
  const whole = compose({ storage: dhtNode(storage, storageRules), control: controlNode(control) })
  const rules = { ...correctRules, ...overrides }
  const own = setupOf(storage, storageRules)
  const setup: SearchSetup = { whole, storage: own, options: withDefaults(configuration, own.options.retryMs), rules }
  // `state` and `ctx` rarely change, so cache the object instead of allocating one per event.
  let last: SearchNode | undefined
  const nodeOf = (state: SearchNodeState, ctx: SearchContext): SearchNode =>
    last?.state === state && last.ctx === ctx ? last : (last = handlingNode(setup, state, ctx))
  return {
    start: (ctx) => start(setup, ctx),
    onMessage: (state, outer, from, message) => {
      const ctx = committing(state, outer)
      const node = nodeOf(state, ctx)
      const { view } = state.storage.history
      if (!whole.isMessage(message)) onMessage(node, from, message)
      else if (message.type === 'storage/Answer') onStorageAnswer(node, message.message)
      else if (message.type === 'control/Answered') onRegistryAnswer(node, message.message.id, message.message.result)
      else if (message.type === 'control/Announce') onAnnounce(node, message.message)
      else whole.onMessage(state, ctx, from, message)
      if (message.type === 'storage/GossipAck') {
        followMembers(node)
        rejoinIfEvicted(node)
        // Widening at once lets the ring settle only once, before a new member reports that it is ready.
        if (state.storage.history.view !== view) widenRecords(node)
      }
      if (message.type === 'storage/Offer' || message.type === 'storage/Pulled') onCatchUpAnswer(node, message.message)
      if (!setup.rules.indexes(message.type)) state.storage.changed?.clear()
      indexChanges(node)
    },
    onTimer: (state, outer, timer) => {
      const ctx = committing(state, outer)
      const node = nodeOf(state, ctx)
      if (whole.isTimer(timer)) whole.onTimer(state, ctx, timer)
      else if (timer === 'roster') {
        recordArrivals(node)
        followMembers(node)
        repeatAnnouncement(node)
        tendRoster(node)
        replaceDownMembers(node)
        widenRecords(node)
        tendCatchUp(node)
      } else if (timer === 'uploads') tendUploads(node)
      else if (timer === 'index') state.isCatchingUp = false
      else if (timer.type === 'search') onSearchTimer(node, timer.id)
      else if (timer.type === 'markers') giveUpRecording(node, timer.id)
      else if (timer.type === 'checkpoint') forgetCheckpoint(node, timer.id)
      else onReadingTimer(node, timer.id)
      indexChanges(node)
    },
    onPeer: (state, outer, peer, status) => {
      const ctx = committing(state, outer)
      whole.onPeer(state, ctx, peer, status)
      if (status === 'down') onLostPeer(nodeOf(state, ctx), peer)
    },
  }
}

function withDefaults(given: SearchNodeConfiguration, storageRetryMs: Millis): SearchOptions {
  return {
    rosterEveryMs: given.rosterEveryMs ?? SEARCH_DEFAULTS.rosterEveryMs,
    forgetUploadsAfterMs: given.forgetUploadsAfterMs ?? SEARCH_DEFAULTS.forgetUploadsAfterMs,
    lookAgainMs: given.lookAgainMs ?? storageRetryMs,
    markersWithinMs: given.markersWithinMs ?? SEARCH_DEFAULTS.markersWithinMs,
    keepCheckpointsMs: given.keepCheckpointsMs ?? SEARCH_DEFAULTS.keepCheckpointsMs,
    computer: given.computer,
    name: given.name,
    isWorker: given.isWorker ?? false,
    control: given.control,
    replaceAfterMs: given.replaceAfterMs ?? Infinity,
  }
}

function handlingNode(setup: SearchSetup, state: SearchNodeState, ctx: SearchContext): SearchNode {
  const { whole, storage, options, rules } = setup
  const dht = handling(storage, state.storage, whole.parts.storage.context(ctx))
  return { whole, storage, options, rules, state, ctx, dht }
}

function start(setup: SearchSetup, ctx: SearchContext): SearchNodeState {
  const { whole, options } = setup
  const state: SearchNodeState = {
    ...whole.start(ctx),
    files: new Map(),
    catalog: emptyCatalog(),
    isCatchingUp: false,
    catchUp: { isDone: false, view: '', sources: new Map(), hasQuorum: true, inContactMs: ctx.now },
    arrivals: new Map(),
    ...(options.replaceAfterMs < Infinity ? { downSinceMs: new Map() } : {}),
    // Start at a random id, so that replies to an earlier incarnation do not match new requests.
    nextId: ctx.random.named('searches').integer(0, 0xffffffff) * 1_048_576,
    tasks: new Map(),
    searches: new Map(),
    circuits: new Map(),
    tally: {
      searches: 0,
      stoodIn: 0,
      spared: 0,
      inPart: 0,
      outdated: 0,
      staleTokens: 0,
      abandoned: 0,
      checkpoints: 0,
      keptBack: 0,
    },
    roster: recoverRoster(ctx),
    checkpoints: {
      recordings: new Map(),
      unsaid: [],
      begun: new Map(),
      parts: new Map(),
      known: new Set(),
      readings: new Map(),
    },
    subscribers: new Map(),
    uploads: new Map(),
    usage: null,
  }
  ctx.setTimer('roster', [0, options.rosterEveryMs])
  if (options.forgetUploadsAfterMs < Infinity) ctx.setTimer('uploads', options.forgetUploadsAfterMs / 4)
  // Joining the ring brings a new node its data. One that was set up as a member may have missed writes already.
  const { generation, history } = state.storage
  state.catchUp.isDone = generation === 1 && history.members.size <= 1
  const node = handlingNode(setup, state, ctx)
  rejoinIfEvicted(node)
  tendCatchUp(node)
  indexChanges(node)
  return state
}

function onMessage(node: SearchNode, from: NodeId, message: SearchMessage): void {
  switch (message.type) {
    case 'Request': {
      const { id, request } = message
      const asker = { node: from, id }
      if (request.type === 'SEARCH') beginSearch(node, asker, request)
      else if (request.type === 'TAKE CHECKPOINT') takeCheckpoint(node, asker)
      else if (request.type === 'CHECKPOINT FILES' || request.type === 'CHECKPOINT PIECE') {
        readCheckpoint(node, asker, request)
      } else beginRequest(node, asker, request)
      break
    }
    case 'Look':
    case 'Count':
    case 'Rank':
      onLook(node, from, message)
      break
    case 'Seen':
    case 'Counted':
      onSeen(node, from, message)
      break
    case 'Roster':
      onRoster(node, from, message)
      break
    case 'Holding':
      onHolding(node, from, message.holding)
      break
    case 'Subscribe':
      onSubscribe(node, from)
      break
    case 'Happened':
      publish(node, message.event, false)
      break
    case 'Heeded':
      node.state.roster.heeded = message.token
      break
    case 'Marker':
      onMarker(node, from, message)
      break
    case 'Recorded':
      onRecorded(node, from, message)
      break
    case 'ReadPart':
      onReadPart(node, from, message)
      break
    case 'PartRead':
      onPartRead(node, from, message)
      break
    case 'Answer':
      if (from === node.ctx.self) onUsage(node, message.id, message.answer)
      break
  }
}

/** Dispatches the storage's response to the task that requested it. */
function onStorageAnswer(node: SearchNode, { id, answer }: ClientAnswer): void {
  const { tasks } = node.state
  const task = tasks.get(id)
  tasks.delete(id)
  switch (task?.kind) {
    case 'read':
      onRead(node, task.asker, task.request, answer)
      break
    case 'write':
      onWritten(node, task, answer)
      break
    case 'admit':
      onAdmitted(node, task.asker, task.request, answer)
      break
    case 'mark':
      onMarked(node, task.upload, answer)
      break
    case 'copies':
      onCopies(node, task.asker, answer)
      break
    case 'forget':
      forget(node, task.keys)
      break
    case 'look up':
      onLookedUp(node, task.search, task.hit, answer)
      break
    case undefined:
      break
  }
}
