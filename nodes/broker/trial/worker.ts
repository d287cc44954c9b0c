import type { Context, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { appendRecord, type Journal, openJournal, syncJournal } from '../../storage/journal.ts'
import {
  brokerClient,
  type BrokerClientState,
  type BrokerClientTimer,
  type BrokerEvent,
  type Delivery,
} from '../client/client.ts'
import type { BrokerMessage } from '../messages.ts'
import type { TrialTimings } from './producer.ts'
import { FRAGILE, trialQueues, trialTopology } from './routes.ts'

export interface WorkerState {
  readonly broker: BrokerClientState
  readonly journal: Journal
  /** The processed messages, as `queue/messageId`. Also persisted in the journal. */
  readonly done: Set<string>
  /** The unacknowledged deliveries of the current connection. */
  held: HeldMessage[]
  /** The deliveries of earlier connections on which the worker is still working. The broker redelivers them meanwhile. */
  late: HeldMessage[]
  readonly prefetch: number
}

export interface HeldMessage {
  readonly queue: string
  readonly delivery: Delivery
}

export interface WorkerOptions extends TrialTimings {
  readonly prefetch: number
  /** The maximum delay before it processes some of its deliveries. */
  readonly thinksMs: Millis
  /** Creates its broker client. Planted bugs replace this. */
  readonly createClient?: typeof brokerClient | undefined
}

type WorkerContext = Context<BrokerMessage, BrokerClientTimer | 'work'>

const JOURNAL_PATH = 'done'
/** The probability of picking a delivery in each round, and of then requeueing it instead of processing it. */
const PICK_PROBABILITY = 0.7
const REQUEUE_PROBABILITY = 0.1
/** Most deliveries of an earlier connection wait until their tag is in use again, when a mix-up would do harm. */
const LATE_PICK_PROBABILITY = 0.01
/** The probability of rejecting a round's fragile messages without requeueing, which dead-letters them at once. */
const REJECT_PROBABILITY = 0.1

/**
 * A consumer of all queues that persists each result before acknowledging it. It processes messages in random order and
 * requeues some. It finishes its work even if the connection breaks, and then settles that work late.
 */
export function worker(
  broker: NodeId,
  options: WorkerOptions,
): Machine<WorkerState, BrokerMessage, BrokerClientTimer | 'work'> {
  const { prefetch, thinksMs, createClient = brokerClient, ...timings } = options
  const consumers = trialQueues.map((queue) => ({ consumer: queue, queue, prefetch }))
  const client = createClient({ broker, topology: trialTopology, consumers, ...timings })

  const onBrokerEvent = (state: WorkerState, ctx: WorkerContext, event: BrokerEvent | undefined): void => {
    if (event?.event === 'disconnected' || event?.event === 'refused') {
      state.late.push(...state.held)
      state.held = []
    }
    if (event?.event !== 'delivered') return
    for (const delivery of event.deliveries) state.held.push({ queue: event.consumer, delivery })
    ctx.setTimer('work', [0, thinksMs])
  }

  const work = (state: WorkerState, ctx: WorkerContext): void => {
    const picked = state.held.filter(() => ctx.random.chance(PICK_PROBABILITY))
    const isTagInUse = ({ delivery }: HeldMessage): boolean =>
      state.held.some((held) => held.delivery.tag === delivery.tag && !picked.includes(held))
    const chosen = [
      ...picked,
      ...state.late.filter((late) => isTagInUse(late) || ctx.random.chance(LATE_PICK_PROBABILITY)),
    ]
    const refused = chosen.filter(({ queue }) => queue === FRAGILE || ctx.random.chance(REQUEUE_PROBABILITY))
    const fragile = refused.filter(({ queue }) => queue === FRAGILE)
    const rejected = fragile.length > 0 && ctx.random.chance(REJECT_PROBABILITY) ? fragile : []
    const requeued = refused.filter((held) => !rejected.includes(held))
    const processed = chosen.filter((held) => !refused.includes(held))
    state.held = state.held.filter((held) => !chosen.includes(held))
    state.late = state.late.filter((held) => !chosen.includes(held))
    for (const { queue, delivery } of processed) {
      const name = `${queue}/${delivery.messageId}`
      if (state.done.has(name)) continue
      state.done.add(name)
      appendRecord(state.journal, ctx.disk, name)
    }
    syncJournal(state.journal, ctx.disk)
    client.ack(state.broker, ctx, processed.map(deliveryOf))
    client.nack(state.broker, ctx, requeued.map(deliveryOf), true)
    client.nack(state.broker, ctx, rejected.map(deliveryOf), false)
    if (state.held.length > 0) ctx.setTimer('work', [0, thinksMs])
  }

  return {
    start: (ctx) => {
      const { journal, records } = openJournal(ctx.disk, JOURNAL_PATH)
      const done = new Set(records as readonly string[])
      return { broker: client.start(ctx), journal, done, held: [], late: [], prefetch }
    },
    onMessage: (state, ctx, from, message) => {
      if (client.isMessage(message)) onBrokerEvent(state, ctx, client.onMessage(state.broker, ctx, from, message))
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'work') work(state, ctx)
      else onBrokerEvent(state, ctx, client.onTimer(state.broker, ctx, timer))
    },
    onPeer: (state, ctx, peer, status) => onBrokerEvent(state, ctx, client.onPeer(state.broker, ctx, peer, status)),
    onStop: (state, ctx) => {
      client.close(state.broker, ctx)
      ctx.exit('stopped')
    },
  }
}

function deliveryOf({ delivery }: HeldMessage): Delivery {
  return delivery
}
