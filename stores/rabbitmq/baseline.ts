/** Brings the queues back to an earlier state. Like the schema of a database, the topology stays as it is. */
import { contentOfMessage } from '../../nodes/broker/log/contents.ts'
import { settle, takeAll } from '../../nodes/broker/server/queue.ts'
import { store } from '../../nodes/broker/server/storing.ts'
import { itemsOf } from '../../nodes/broker/state/fifo.ts'
import type { Broker } from '../../nodes/broker/state/handling.ts'
import type { QueueState, StoredContent } from '../../nodes/broker/state/state.ts'
import { envelopeOf, seal } from './envelope.ts'

interface SavedQueue {
  readonly ready: readonly { readonly content: StoredContent; readonly isPersistent: boolean }[]
  readonly unacked: readonly number[]
}

export interface Baseline {
  readonly queues: ReadonlyMap<string, SavedQueue>
  readonly takenAtMs: number
}

const EMPTY: SavedQueue = { ready: [], unacked: [] }

/** Leaves out the queues that belong to one connection, whose names change whenever it reconnects. */
export function sharedQueues({ state }: Broker): readonly (readonly [string, QueueState])[] {
  return [...state.queues].filter(([name, { queue }]) => queue.exclusive !== true && !name.startsWith('amq.'))
}

export function baselineOf(broker: Broker): Baseline {
  const queues = sharedQueues(broker).map(([name, { returned, fresh, unacked }]) => {
    const ready = [...itemsOf(returned), ...itemsOf(fresh)].map((number) => ({
      content: contentOfMessage(broker, number),
      isPersistent: broker.state.messages.get(number)!.isPersistent,
    }))
    return [name, { ready, unacked: [...unacked] }] as const
  })
  return { queues: new Map(queues), takenAtMs: broker.ctx.wallClock }
}

/** A deleted queue has lost its bindings and consumers, and a delivery cannot be taken back from its consumer. */
export function canRestore(broker: Broker, { queues }: Baseline): boolean {
  const hasSameDeliveries = ([name, { unacked }]: readonly [string, QueueState]): boolean => {
    const saved = (queues.get(name) ?? EMPTY).unacked
    return unacked.size === saved.length && saved.every((number) => unacked.has(number))
  }
  return (
    [...queues.keys()].every((name) => broker.state.queues.has(name)) && sharedQueues(broker).every(hasSameDeliveries)
  )
}

/** Call it in a handler of the broker's node. Each message gets back its age, on which its expiry depends. */
export function restore(broker: Broker, { queues, takenAtMs }: Baseline): void {
  for (const [name, queue] of sharedQueues(broker)) {
    settle(broker, queue, takeAll(queue))
    for (const { content, isPersistent } of (queues.get(name) ?? EMPTY).ready) {
      const { properties, enqueuedAtMs } = envelopeOf(content)
      const messageId = seal({ properties, enqueuedAtMs: enqueuedAtMs + broker.ctx.wallClock - takenAtMs })
      store(broker, { ...content, messageId }, isPersistent, [name])
    }
  }
}
