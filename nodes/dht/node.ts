import type { Machine, NodeId } from '../../sim/machine/machine.ts'
import { newHeartbeats } from '../failure-detection/heartbeats.ts'
import { ownersAt, ringOf } from '../ring/ring.ts'
import { administer } from './membership/admin.ts'
import { quorumsAtStart } from './membership/agreement.ts'
import { answerTo } from './state/answer.ts'
import { dropTombstone } from './state/contents.ts'
import { indexRecovered } from './state/set-item.ts'
import { findStrays } from './state/strays.ts'
import { abandonCompaction, compact, continueCompaction } from './state/compaction.ts'
import { emptyIndex } from './state/item-index.ts'
import { isAtQuota } from './state/quota.ts'
import { shortenClocks } from './replicas/shorten.ts'
import { collect } from './replicas/collect.ts'
import { defaultDhtOptions, type Dht, type DhtOptions, type DhtSetup, type Rules } from './state/dht.ts'
import { noticePeer } from './membership/doubt.ts'
import { askerOf, mayForward, mayRepeat, onForward, onForwardTimer, onKeyRequest, onSevered } from './requests/route.ts'
import { onForwarded } from './requests/forward.ts'
import { gossip, onGossipAck, onGossipSyn } from './membership/gossip.ts'
import { handOver, mayDrop, onHandedOver } from './replicas/handover.ts'
import { byLogicalClock, historyOf } from './state/history.ts'
import { drawActor, drawIdentity } from './membership/identity.ts'
import { beginJoin, beginLeave, buryGhosts, enroll, continueLeaving, mayDepart } from './membership/join-and-leave.ts'
import { ghostsOf, introduceOthers, selfMember, setStanding } from './membership/membership.ts'
import type { ClientRequest, DhtMessage } from './messages/messages.ts'
import { beginAnew, onOperationTimer } from './requests/operations.ts'
import { createJournal, recordStart, recover, type Recovered } from './state/persistence.ts'
import { knowsEveryWrite, onClockFound } from './requests/prepare-write.ts'
import { removalRefusal } from './requests/removal.ts'
import { beginRead, onFound } from './requests/read.ts'
import { onContents } from './replicas/replica.ts'
import { unavailable } from './messages/requests.ts'
import { ringsToAsk } from './requests/quorum.ts'
import { quorumsOf } from './messages/quorums.ts'
import { repairWithAnother, sendRoots } from './replicas/repair.ts'
import { noticeSettled, putInForce } from './membership/settle.ts'
import { type Change, type DhtContext, type DhtState, type DhtTimer, emptyTally, noValueFiles } from './state/state.ts'
import { checkNextFile, compareWithDisk, removeUnused } from './state/long-values.ts'
import { isIntact } from './state/value-file.ts'
import { beginSync, onOffer, onPulled, repeatSync } from './replicas/sync.ts'
import { onStored } from './requests/write.ts'
import { beginWrite } from './requests/begin-write.ts'
import { onCommitted } from './requests/group-commit.ts'
import { rememberCollected } from './state/collected.ts'
import { exitIfStale } from './membership/eviction.ts'

const correctRules: Rules = {
  eventOrder: byLogicalClock,
  ringOf,
  ringsToAsk,
  isSameView: (said, own) => said === own,
  mayForward,
  mayRepeat,
  knowsEveryWrite,
  confirmsReads: true,
  introducesRemoved: true,
  ownersToMoveTo: ownersAt,
  actor: drawActor,
  leave: beginLeave,
  mayDepart,
  mayDrop,
  dropTombstone,
  heapBytesBesides: () => 0,
  reconcile: sendRoots,
  ghostsOf,
  fileName: (generation, number) => `${generation}-${number}`,
  isIntact,
  onSilence: () => {},
}

export type DhtConfiguration = Partial<DhtOptions>

/**
 * A node of a zero-hop distributed hash table in the manner of Dynamo (DeCandia et al., "Dynamo: Amazon's Highly
 * Available Key-value Store", SOSP 2007): consistent hashing with virtual nodes, membership by explicit events that
 * spread by gossip, replicas with quorums, versions that tell concurrent writes from later ones.
 */
export function dhtNode(
  configuration: DhtConfiguration,
  overrides: Partial<Rules> = {},
): Machine<DhtState, DhtMessage, DhtTimer> {
  const setup = setupOf(configuration, overrides)
  return {
    start: (ctx) => start(setup, ctx),
    onMessage: (state, ctx, from, message) => {
      const dht = handling(setup, state, ctx)
      const { view } = state.history
      onMessage(dht, from, message)
      followUp(dht, view)
    },
    onTimer: (state, ctx, timer) => {
      const dht = handling(setup, state, ctx)
      const { view } = state.history
      onTimer(dht, timer)
      followUp(dht, view)
    },
    onPeer: (state, ctx, peer, status) => {
      noticePeer(state, peer, status)
      if (status === 'down') onSevered(handling(setup, state, ctx), peer)
    },
  }
}

/** Fills in the default options and rules. */
export function setupOf(options: DhtConfiguration, overrides: Partial<Rules> = {}): DhtSetup {
  return {
    options: { ...defaultDhtOptions, ...options },
    rules: { ...correctRules, ...overrides },
  }
}

export function handling({ options, rules }: DhtSetup, state: DhtState, ctx: DhtContext): Dht {
  return { options, rules, state, ctx }
}

function start(setup: DhtSetup, ctx: DhtContext): DhtState {
  const recovered = recover(ctx.disk, setup.rules)
  if (typeof recovered === 'string') {
    ctx.exit(recovered)
    return newState(setup, ctx, undefined)
  }
  const state = newState(setup, ctx, recovered)
  const dht = handling(setup, state, ctx)
  const isInRing = recordedUri(state) !== undefined
  const agreed = quorumsAtStart(setup, recovered?.quorums, isInRing)
  if (typeof agreed === 'string') {
    ctx.exit(agreed)
    return state
  }
  Object.assign(state, agreed)
  const previousUri = recordedUri(state)
  if (previousUri !== undefined && previousUri !== selfMember(dht).uri) {
    ctx.exit(
      `this data belongs to the ring member at ${previousUri}: start the node at that address, or have it leave the ring from there first`,
    )
    return state
  }
  for (const [position, clock] of recovered?.dropped ?? [])
    rememberCollected(state.collected, position, clock, setup.options.maxCollectedKeys)
  indexRecovered(dht)
  const itemBytes = state.index.usage.journalBytes
  state.compacted = { length: Math.min(state.journal.length, itemBytes), itemBytes }
  abandonCompaction(dht)
  putInForce(dht)
  recordStart(state, ctx.disk, recovered?.undone ?? [])
  introduceOthers(dht)
  setStanding(dht)
  compareWithDisk(dht)
  findStrays(dht)
  armTimers(dht)
  if (recovered !== undefined) ctx.note('recovered', { standing: state.standing, items: state.items.size })
  const isOut = state.standing === 'idle' || (state.standing === 'removed' && state.items.size === 0)
  if (dht.options.joinsAtStart && isOut) beginJoin(dht)
  followUp(dht, '')
  return state
}

/** Returns this node's address according to the membership history, if it is in the ring. */
function recordedUri({ history, identity }: DhtState): NodeId | undefined {
  return (history.members.get(identity.id) ?? history.leavers.get(identity.id))?.uri
}

function newState({ options, rules }: DhtSetup, ctx: DhtContext, recovered: Recovered | undefined): DhtState {
  const identity =
    recovered?.identity ?? drawIdentity(ctx.random.named('identity'), options.tokens, options.displayName)
  return {
    identity,
    generation: (recovered?.generation ?? 0) + 1,
    quorums: quorumsOf(options),
    hasAgreed: false,
    actor: rules.actor(identity, ctx),
    collectedCount: 0,
    journal: recovered?.journal ?? createJournal(ctx.disk, identity),
    compacted: { length: 0, itemBytes: 0 },
    compaction: null,
    history: historyOf(recovered?.events ?? [], rules.eventOrder, rules.ringOf),
    standing: 'idle',
    asksToJoin: false,
    inForce: recovered?.inForce ?? [],
    synced: recovered?.synced ?? '',
    sync: null,
    items: recovered?.items ?? new Map(),
    index: emptyIndex(),
    isFull: false,
    files: noValueFiles(),
    commits: { isUnderWay: false, waiting: [], group: null },
    changed: options.tellsOfItems ? new Set(recovered?.items.keys()) : null,
    strays: new Map(),
    straysAfter: '',
    records: new Map(),
    heartbeats: newHeartbeats(),
    severed: new Set(),
    strangers: new Set(),
    gossipedMs: 0,
    // Start at a random id, so that replies to an earlier incarnation do not match new requests.
    nextId: ctx.random.named('ids').integer(0, 0xffffffff) * 1_048_576,
    operations: new Map(),
    forwards: new Map(),
    handovers: new Map(),
    repairsWith: null,
    takers: new Map(),
    deletions: new Map(),
    longClocks: new Map(),
    evictedMs: -Infinity,
    collected: new Map(),
    tally: emptyTally(),
  }
}

function armTimers(dht: Dht): void {
  const { ctx, options } = dht
  // Stagger the timers across nodes.
  ctx.setTimer('gossip', [0, options.gossipEveryMs])
  ctx.setTimer('chores', [0, options.choresEveryMs])
  ctx.setTimer('repair', [0, options.repairEveryMs])
}

function onTimer(dht: Dht, timer: DhtTimer): void {
  const { state, ctx } = dht
  if (typeof timer !== 'string') {
    if (timer.type === 'operation') onOperationTimer(dht, timer.id)
    else onForwardTimer(dht, timer.id)
    return
  }
  switch (timer) {
    case 'gossip':
      ctx.setTimer('gossip', [dht.options.gossipEveryMs * 0.9, dht.options.gossipEveryMs * 1.1])
      if (state.standing === 'idle') break
      dht.rules.onSilence(dht)
      gossip(dht)
      break
    case 'chores':
      ctx.setTimer('chores', dht.options.choresEveryMs)
      if (exitIfStale(dht)) break
      repeatSync(dht)
      handOver(dht)
      collect(dht)
      shortenClocks(dht)
      continueLeaving(dht)
      compact(dht)
      removeUnused(dht)
      noticeFullness(dht)
      break
    case 'handover':
      handOver(dht)
      break
    case 'repair':
      ctx.setTimer('repair', [dht.options.repairEveryMs * 0.9, dht.options.repairEveryMs * 1.1])
      checkNextFile(dht)
      repairWithAnother(dht)
      break
  }
}

function noticeFullness(dht: Dht): void {
  const { state, ctx } = dht
  if (state.isFull === isAtQuota(dht)) return
  state.isFull = !state.isFull
  ctx.note(state.isFull ? 'is full' : 'has room again')
}

function onMessage(dht: Dht, from: NodeId, message: DhtMessage): void {
  const { state } = dht
  switch (message.type) {
    case 'Request':
      onRequest(dht, from, message)
      break
    case 'Answer':
      break
    case 'Forward':
      onForward(dht, from, message)
      break
    case 'Forwarded':
      onForwarded(dht, from, message)
      break
    case 'GossipSyn':
      onGossipSyn(dht, from, message)
      break
    case 'GossipAck':
      onGossipAck(dht, from, message)
      // The history has arrived, so the joining node can add itself.
      if (state.asksToJoin && state.history.members.size > 0) enroll(dht)
      break
    case 'Stored':
      onStored(dht, message)
      break
    case 'Found':
      onFound(dht, message)
      break
    case 'ClockFound':
      onClockFound(dht, message)
      break
    case 'Offer':
      onOffer(dht, message)
      break
    case 'Pulled':
      onPulled(dht, message)
      break
    case 'Committed':
      onCommitted(dht, (change) => applyChange(dht, change))
      break
    case 'Compacted':
      continueCompaction(dht)
      break
    case 'HandedOver':
      onHandedOver(dht, message)
      break
    default:
      onContents(dht, from, message)
  }
}

function applyChange(dht: Dht, change: Change): void {
  if (change.kind === 'told') onContents(dht, change.from, change.message)
  else beginWrite(dht, change.asker, change.request)
}

function onRequest(dht: Dht, from: NodeId, { id, request }: ClientRequest): void {
  const { state, ctx } = dht
  const asker = askerOf(dht, from, id)
  if (request.type === 'GET' || request.type === 'PUT' || request.type === 'DELETE') {
    onKeyRequest(dht, asker, request, 0)
  } else if (request.type === 'GET LIVE') {
    // Any member can ask the replicas, so this read does not depend on a coordinator that may be down.
    if (state.standing === 'member' && state.inForce.length > 0) beginRead(dht, asker, request.key, request.type)
    else onKeyRequest(dht, asker, { type: 'GET', key: request.key }, 0)
  } else if (request.type === 'COPIES') {
    if (state.inForce.length > 0) beginRead(dht, asker, request.key, request.type)
    else answerTo(ctx, asker, unavailable('this node is not part of a ring, or not yet'))
  } else {
    const refusal = request.type === 'REMOVE' ? removalRefusal(dht, request) : undefined
    answerTo(ctx, asker, refusal ?? administer(dht, request))
  }
}

/** Runs after each event: starts migration if the view changed, and checks whether the ring has settled. */
export function followUp(dht: Dht, viewBefore: string): void {
  const { state } = dht
  if (state.history.view !== viewBefore) {
    // A joining node removes its ghosts in `enroll` instead.
    if (state.standing !== 'joining') buryGhosts(dht)
    beginSync(dht)
    beginAnew(dht)
  }
  noticeSettled(dht)
}
