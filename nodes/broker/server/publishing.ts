import type { NodeId } from '../../../sim/machine/machine.ts'
import { memoryOf } from '../log/contents.ts'
import { isDurable } from '../log/records.ts'
import type { Publish, Published } from '../messages.ts'
import { endConnection } from './connections.ts'
import { deliverFrom } from './delivery.ts'
import { isFull } from './queue.ts'
import { route } from './routing.ts'
import type { Broker } from '../state/handling.ts'
import type { Connection } from '../state/state.ts'
import { store } from './storing.ts'
import { noticeFull } from '../log/log.ts'
import { hasDiskRoom } from '../log/room.ts'

/** Publishers are blocked at the memory limit. Messages that still arrive are accepted up to this multiple of it. */
const MAX_MEMORY = 1.25

export function onPublish(broker: Broker, client: NodeId, connection: Connection, { first, messages }: Publish): void {
  const { ctx, state, rules } = broker
  const number = connection.connection
  const acked: number[] = []
  const nacked: number[] = []
  const unroutable: number[] = []
  let mustSync = false
  let unknown: string | undefined
  for (const [place, message] of messages.entries()) {
    const queues = route(state, message.exchange, message.routingKey)
    if (queues === undefined) {
      unknown = message.exchange
      break
    }
    if (queues.length === 0 && message.mandatory === true) unroutable.push(first + place)
    const isTaken = queues.length === 0 || accept(broker, message, queues)
    if (isTaken) acked.push(first + place)
    else nacked.push(first + place)
    mustSync ||= isTaken && message.transient !== true && queues.some((queue) => isDurable(state.queues.get(queue)))
  }
  if (mustSync) rules.makeDurable(broker)
  if (unroutable.length > 0) ctx.send(client, { type: 'basic.return', connection: number, unroutable })
  if (acked.length + nacked.length > 0) ctx.send(client, { type: 'basic.confirm', connection: number, acked, nacked })
  if (unknown !== undefined) endConnection(broker, client, `404: there is no exchange '${unknown}'`)
}

/** Stores a message. Returns false, which causes a nack, unless every queue accepted it. */
function accept(broker: Broker, message: Published, queues: readonly string[]): boolean {
  const { state, options, rules } = broker
  if (state.log.isFull || memoryOf(broker) > MAX_MEMORY * options.memoryBytes) return false
  if (!hasDiskRoom(broker, message.body.length)) {
    noticeFull(broker)
    return false
  }
  const open = queues.filter((name) => {
    const queue = state.queues.get(name)!
    if (!isFull(queue) || queue.queue.overflow !== 'reject-publish') return true
    // Try to make room by delivering to ready consumers.
    deliverFrom(broker, queue)
    return !isFull(queue) || !rules.refusesWhenFull(queue)
  })
  state.tally.refused += queues.length - open.length
  const { exchange, routingKey, messageId, body, transient = false } = message
  const isStored = open.length === 0 || store(broker, { exchange, routingKey, messageId, body }, !transient, open)
  return isStored && open.length === queues.length
}
