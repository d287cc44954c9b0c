import type { NodeId } from '../../../sim/machine/machine.ts'
import type { OpenConnection } from '../messages.ts'
import { cancelConsumer, deleteQueue } from './consumers.ts'
import { comeBack, takeBack } from './settling.ts'
import type { Broker } from '../state/handling.ts'

export function openConnection(broker: Broker, client: NodeId, { connection, heartbeatMs }: OpenConnection): void {
  const { state, ctx } = broker
  endConnection(broker, client)
  state.connections.set(client, {
    connection,
    heartbeatMs,
    heardAtMs: ctx.now,
    consumers: new Map(),
    unacked: new Map(),
    nextTag: 1,
    isPublisher: false,
  })
  ctx.setTimer({ type: 'heartbeat', client }, heartbeatMs / 2)
  ctx.send(client, { type: 'connection.opened', connection })
}

/** Closes a connection and requeues its unacknowledged messages. Notifies the client if a reason is given. */
export function endConnection(broker: Broker, client: NodeId, reason?: string): void {
  const { state, ctx, outgoing } = broker
  const connection = state.connections.get(client)
  if (connection === undefined) return
  if (reason !== undefined) ctx.send(client, { type: 'connection.closed', connection: connection.connection, reason })
  for (const consumer of connection.consumers.keys()) cancelConsumer(broker, client, connection, consumer)
  const { unacked } = connection
  for (const [queue, numbers] of takeBack(broker, connection, [...unacked.keys()])) comeBack(broker, queue, numbers)
  state.connections.delete(client)
  outgoing.delete(connection)
  for (const { queue, owner } of state.queues.values()) if (owner === client) deleteQueue(broker, queue.queue)
  ctx.cancelTimer({ type: 'heartbeat', client })
  ctx.cancelTimer({ type: 'deliver', client })
}

/** Sends a heartbeat, or closes the connection if the client's heartbeat or an acknowledgement is overdue. */
export function onHeartbeat(broker: Broker, client: NodeId): void {
  const { state, ctx } = broker
  const { connection, heartbeatMs, heardAtMs, unacked } = state.connections.get(client)!
  if (ctx.now - heardAtMs > 2 * heartbeatMs) {
    endConnection(broker, client, 'heartbeat timeout')
    return
  }
  const [oldest] = unacked.values()
  if (oldest !== undefined && ctx.now - oldest.deliveredAtMs > broker.options.consumerTimeoutMs) {
    endConnection(broker, client, 'delivery acknowledgement timed out')
    return
  }
  ctx.send(client, { type: 'connection.heartbeat', connection })
  ctx.setTimer({ type: 'heartbeat', client }, heartbeatMs / 2)
}
