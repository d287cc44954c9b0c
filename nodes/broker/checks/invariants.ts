import { always, type AlwaysProperty, type NodeView } from '../../../checks/property.ts'
import { itemsOf } from '../state/fifo.ts'
import type { BrokerState } from '../state/state.ts'
import { brokerState, workerState } from './looking.ts'

/** Ready messages are in publication order, with requeued messages first. */
const inOrder: AlwaysProperty = always('messages wait in their order', (_view, _memory, changed) => {
  for (const { queue, returned, fresh } of brokerState(changed)?.queues.values() ?? []) {
    let last = 0
    // A quorum queue does not order returned messages among themselves.
    const again = queue.kind === 'quorum' ? [...itemsOf(returned)].sort((one, other) => one - other) : itemsOf(returned)
    for (const number of [...again, ...itemsOf(fresh)]) {
      if (number < last) return `in queue ${queue.queue} message ${number} waits behind message ${last}`
      last = number
    }
  }
  return undefined
})

const prefetchHeld: AlwaysProperty = always('no consumer has more than its prefetch', (_view, _memory, changed) => {
  const worker = workerState(changed)
  if (worker === undefined || worker.held.length <= worker.prefetch) return undefined
  const counts = new Map<string, number>()
  for (const { queue } of worker.held) counts.set(queue, (counts.get(queue) ?? 0) + 1)
  for (const [queue, count] of counts)
    if (count > worker.prefetch)
      return `${changed.id} has ${count} messages of ${queue}, and asked for ${worker.prefetch}`
  return undefined
})

const oneActive: AlwaysProperty = always('a single active consumer is alone', (_view, _memory, changed) => {
  const state = brokerState(changed)
  if (state === undefined) return undefined
  const holders = new Map<string, string>()
  for (const [client, { unacked }] of state.connections) {
    for (const { queue } of unacked.values()) {
      const other = holders.get(queue)
      if (other !== undefined && other !== client && state.queues.get(queue)!.queue.singleActiveConsumer === true)
        return `${other} and ${client} both have messages of ${queue}`
      holders.set(queue, client)
    }
  }
  return undefined
})

interface Settled {
  /** The messages in queues after the last event, as `queue/number`. */
  present: Set<string>
  /** Removed messages, each with the value of `log.settled` at its removal. */
  readonly gone: Map<string, number>
  readonly forGood: Set<string>
  settled: number
  next: number
  incarnation: number
}

/** A durably settled message never reappears in its queue, even after a crash. */
const staysSettled: AlwaysProperty<Settled> = always(
  'what is settled for good does not come back',
  (_view, memory: Settled, changed) => {
    const state = brokerState(changed)
    if (state === undefined || !hasChanged(memory, state, changed)) return undefined
    const present = heldIn(state)
    const back = [...present].find((name) => memory.forGood.has(name))
    if (back !== undefined) return `message ${back} is back`
    for (const name of memory.present) if (!present.has(name)) memory.gone.set(name, state.log.settled)
    for (const name of present) memory.gone.delete(name)
    memory.present = present
    for (const [name, count] of memory.gone) {
      if (count > state.log.settledDurably) continue
      memory.forGood.add(name)
      memory.gone.delete(name)
    }
    return undefined
  },
  () => ({ present: new Set(), gone: new Map(), forGood: new Set(), settled: 0, next: 0, incarnation: 0 }),
)

function hasChanged(memory: Settled, { log, nextMessage }: BrokerState, { incarnation }: NodeView): boolean {
  if (memory.incarnation !== incarnation) {
    // A restart resets the counter and may undo settlements that were not durable.
    memory.gone.clear()
    memory.present.clear()
  } else if (memory.settled === log.settled + log.settledDurably && memory.next === nextMessage) return false
  memory.incarnation = incarnation
  memory.settled = log.settled + log.settledDurably
  memory.next = nextMessage
  return true
}

function heldIn({ messages }: BrokerState): Set<string> {
  const present = new Set<string>()
  for (const [number, { queues }] of messages) for (const queue of queues) present.add(`${queue}/${number}`)
  return present
}

interface Seen {
  /** Deliveries by client, connection and tag, and whether a worker had already received the message. */
  readonly deliveries: Map<string, { readonly message: string; readonly wasSeen: boolean }>
  /** The messages that any worker has received. */
  readonly seen: Set<string>
  readonly nextTags: Map<string, number>
}

/** A message that a worker has already received is redelivered with the `redelivered` flag. */
const flagged: AlwaysProperty<Seen> = always(
  'redeliveries carry the flag',
  (_view, { deliveries, seen, nextTags }: Seen, changed) => {
    for (const [client, { connection, unacked, nextTag }] of brokerState(changed)?.connections ?? []) {
      const name = `${client}/${connection}`
      for (let tag = nextTags.get(name) ?? 1; tag < nextTag; tag++) {
        const delivery = unacked.get(tag)
        if (delivery === undefined) continue
        const message = `${delivery.queue}/${delivery.message}`
        deliveries.set(`${name}/${tag}`, { message, wasSeen: seen.has(message) })
      }
      nextTags.set(name, nextTag)
    }
    for (const { delivery } of workerState(changed)?.held ?? []) {
      const name = `${changed.id}/${delivery.connection}/${delivery.tag}`
      const known = deliveries.get(name)
      if (known === undefined) continue
      deliveries.delete(name)
      if (known.wasSeen && !delivery.redelivered)
        return `${changed.id} has ${known.message} as if nobody had had it before`
      seen.add(known.message)
    }
    return undefined
  },
  () => ({ deliveries: new Map(), seen: new Set(), nextTags: new Map() }),
)

/** As long as a worker holds a delivery and its connection lasts, the broker waits for the outcome of that delivery. */
const settledByOwnAck: AlwaysProperty = always(
  'a message is settled only by its own acknowledgement',
  (view, _memory, changed) => {
    const connections = brokerState(changed)?.connections
    if (connections === undefined) return undefined
    for (const node of view.nodes) {
      const held = workerState(node)?.held
      if (held === undefined || held.length === 0) continue
      const open = connections.get(node.id)
      for (const { queue, delivery } of held) {
        if (open?.connection !== delivery.connection || open.unacked.has(delivery.tag)) continue
        return `the broker has settled ${delivery.messageId} of ${queue}, on which ${node.id} is still working`
      }
    }
    return undefined
  },
)

export const brokerInvariants: readonly AlwaysProperty[] = [
  inOrder,
  prefetchHeld,
  oneActive,
  staysSettled,
  flagged,
  settledByOwnAck,
]
