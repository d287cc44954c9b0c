import type { NodeId } from '../../../sim/machine/machine.ts'
import { release, takeAll } from './queue.ts'
import type { Broker } from '../state/handling.ts'
import type { Connection } from '../state/state.ts'
import { unbind } from '../state/topology-state.ts'

export function cancelConsumer({ state, touched }: Broker, client: NodeId, connection: Connection, name: string): void {
  const consumer = connection.consumers.get(name)
  if (consumer === undefined) return
  connection.consumers.delete(name)
  const queue = state.queues.get(consumer.queue)!
  const place = queue.consumers.findIndex((key) => key.client === client && key.consumer === name)
  queue.consumers.splice(place, 1)
  if (place < queue.turn) queue.turn--
  // Another consumer may now become the single active one.
  touched.add(consumer.queue)
}

/** Deletes a queue with its messages, and notifies its consumers. */
export function deleteQueue(broker: Broker, name: string): void {
  const { state, ctx } = broker
  const queue = state.queues.get(name)!
  const consumers = queue.consumers.slice()
  for (const { client, consumer } of consumers) {
    const connection = state.connections.get(client)!
    cancelConsumer(broker, client, connection, consumer)
    ctx.send(client, { type: 'consumer.cancelled', connection: connection.connection, consumer })
  }
  for (const { unacked } of state.connections.values())
    for (const [tag, delivery] of unacked) if (delivery.queue === name) unacked.delete(tag)
  release(broker, queue, [...takeAll(queue), ...queue.unacked])
  unbind(state, name)
  state.queues.delete(name)
}
