import type { Machine, NodeId } from '../../sim/machine/machine.ts'
import { reclaim } from './log/compaction.ts'
import { becomeExact, beginSegment, flush, newLog, noticeFull, syncLog } from './log/log.ts'
import { recoverLog } from './log/recovery.ts'
import type { BrokerMessage, BrokerRequest } from './messages.ts'
import { warn, watchResources } from './server/alarms.ts'
import { endConnection, onHeartbeat, openConnection } from './server/connections.ts'
import { onRequest } from './server/declaring.ts'
import { activeConsumers, deliverAll, hasRoom, isRedelivered } from './server/delivery.ts'
import { onPublish } from './server/publishing.ts'
import { toOldPlaces } from './server/queue.ts'
import { onAck, onNack } from './server/settling.ts'
import type { Broker, BrokerContext, BrokerOptions, BrokerTimer, Rules } from './state/handling.ts'
import type { BrokerState } from './state/state.ts'
import { isDownToLastReserve } from './log/room.ts'

export type BrokerConfiguration = Partial<BrokerOptions>

const MIB = 1024 * 1024
export const DEFAULTS: BrokerOptions = {
  memoryBytes: 256 * MIB,
  segmentBytes: 8 * MIB,
  flushMs: 200,
  markAhead: 1_000,
  consumerTimeoutMs: 1_800_000,
}

export const correctRules: Rules = {
  makeDurable: syncLog,
  requeue: toOldPlaces,
  settledBy: (_connection, tags) => tags,
  hasRoom,
  isRedelivered,
  activeConsumers,
  isSpent: ({ state }, segment) => state.log.segments.get(segment)!.live.size === 0,
  refusesWhenFull: () => true,
  markDead: (content, queue, reason) =>
    reason === 'expired' ? content : { ...content, death: content.death ?? { queue, reason } },
}

/**
 * Creates a single-node message broker with RabbitMQ's semantics. Durable state is kept in a log on disk, so queues can
 * be larger than memory.
 */
export function messageBroker(
  configuration: BrokerConfiguration = {},
  overrides: Partial<Rules> = {},
): Machine<BrokerState, BrokerMessage, BrokerTimer> {
  const options = { ...DEFAULTS, ...configuration }
  const rules = { ...correctRules, ...overrides }
  const handling = (state: BrokerState, ctx: BrokerContext): Broker => ({
    options,
    rules,
    state,
    ctx,
    touched: new Set(),
    outgoing: new Map(),
  })
  return {
    start: (ctx) => {
      const state = emptyState()
      const damage = recoverLog(state, ctx.disk)
      if (damage !== undefined) {
        ctx.note('must not run', { why: damage })
        ctx.exit(`${damage}. Delete the broker's data directory to start with empty queues`)
      } else begin(handling(state, ctx))
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const node = handling(state, ctx)
      if (message.type === 'log.durable') state.log.settledDurably = message.settled
      else onMessage(node, from, message as BrokerRequest)
      followUp(node)
    },
    onTimer: (state, ctx, timer) => {
      const node = handling(state, ctx)
      if (timer === 'log') flush(node)
      else if (timer.type === 'heartbeat') onHeartbeat(node, timer.client)
      else resume(node, timer.client)
      followUp(node)
    },
    onPeer: (state, ctx, peer, status) => {
      if (status === 'up') return
      const node = handling(state, ctx)
      endConnection(node, peer)
      followUp(node)
    },
  }
}

function emptyState(): BrokerState {
  return {
    exchanges: new Map(),
    queues: new Map(),
    messages: new Map(),
    nextMessage: 1,
    connections: new Map(),
    log: newLog(),
    alarm: null,
    tally: {
      requeued: 0,
      deadLettered: 0,
      dropped: 0,
      refused: 0,
      evicted: 0,
      moved: 0,
      removedSegments: 0,
      alarms: 0,
    },
  }
}

function begin(node: Broker): void {
  const { state, ctx } = node
  if (state.log.segments.size === 0) beginSegment(node)
  else ctx.note('recovered', { messages: state.messages.size })
  if (state.log.isExact) return
  // A later flush makes it exact. Until then, consumers must be able to free space.
  if (isDownToLastReserve(node)) noticeFull(node)
  else becomeExact(node)
}

function onMessage(node: Broker, client: NodeId, message: BrokerRequest): void {
  const { state, ctx } = node
  if (message.type === 'connection.open') {
    openConnection(node, client, message)
    return
  }
  const connection = state.connections.get(client)
  if (connection?.connection !== message.connection) {
    const reason = 'there is no such connection'
    if (message.type !== 'connection.close')
      ctx.send(client, { type: 'connection.closed', connection: message.connection, reason })
    return
  }
  connection.heardAtMs = ctx.now
  switch (message.type) {
    case 'connection.close':
      endConnection(node, client)
      return
    case 'connection.heartbeat':
      return
    case 'basic.publish':
      if (!connection.isPublisher) {
        connection.isPublisher = true
        if (state.alarm !== null) warn(node, client)
      }
      onPublish(node, client, connection, message)
      return
    case 'basic.ack':
      onAck(node, connection, message.tags)
      return
    case 'basic.nack':
      onNack(node, connection, message.tags, message.requeue)
      return
    default:
      onRequest(node, client, connection, message)
  }
}

/** Retries delivery to a client whose connection was congested. */
function resume({ state, touched }: Broker, client: NodeId): void {
  for (const { queue } of state.connections.get(client)?.consumers.values() ?? []) touched.add(queue)
}

export function followUp(node: Broker): void {
  deliverAll(node)
  reclaim(node)
  watchResources(node)
}
