import type { ClientContext, ClientMachine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { brokerClient, type BrokerClientState, type BrokerClientTimer, type BrokerEvent } from '../client/client.ts'
import type { BrokerMessage, Published } from '../messages.ts'
import { type Route, trialRoutes, trialTopology } from './routes.ts'

export interface PublishOperation {
  readonly id: number
  readonly atMs: Millis
  readonly input: PublishInput
}

/** Publishes `messages` messages of `bytes` bytes each. */
export type PublishInput = {
  readonly action: 'publish'
  readonly route: Route
  readonly messages: number
  readonly bytes: number
}

export interface TrialTimings {
  readonly heartbeatMs: Millis
  readonly backoffMs: readonly [first: Millis, longest: Millis]
}

export interface ProducerState {
  readonly broker: BrokerClientState
  /** The index of the current or next operation. */
  at: number
  /** The current operation's unconfirmed message ids. */
  readonly open: Set<string>
  /** What the broker has said of each message since this start, also if the operation has timed out. */
  readonly replies: Map<string, 'confirmed' | 'returned'>
  /** The workload time at which this incarnation's clock started. */
  readonly offsetMs: Millis
}

type ProducerTimer = BrokerClientTimer | 'publish' | 'go on'
type ProducerContext = ClientContext<BrokerMessage, ProducerTimer>

/** An operation times out after this many heartbeat intervals. The broker client keeps retrying its messages. */
const TIMEOUT_HEARTBEATS = 5

const OPERATIONS_PER_EXTRAS = 10

/** Publishes the messages of a workload, one operation after the other. */
export function producer(
  broker: NodeId,
  operations: readonly PublishOperation[],
  timings: TrialTimings,
): ClientMachine<ProducerState, BrokerMessage, ProducerTimer> {
  const client = brokerClient({ broker, topology: trialTopology, ...timings })

  const awaitNext = (state: ProducerState, ctx: ProducerContext): void => {
    const next = operations[state.at]
    if (next !== undefined) ctx.setTimer('publish', Math.max(0, next.atMs - state.offsetMs - ctx.now))
  }
  const publish = (state: ProducerState, ctx: ProducerContext): void => {
    const { id, input } = operations[state.at]!
    ctx.history.invoke(id, input)
    const body = new Uint8Array(input.bytes).fill(id)
    const messages = messageIds(id, input).map((messageId) => ({ ...trialRoutes[input.route], messageId, body }))
    for (const { messageId } of messages) state.open.add(messageId)
    client.publish(state.broker, ctx, [...messages, ...extrasOf(id)])
    ctx.setTimer('go on', TIMEOUT_HEARTBEATS * timings.heartbeatMs)
  }
  const advance = (state: ProducerState, ctx: ProducerContext): void => {
    ctx.cancelTimer('go on')
    state.open.clear()
    state.at++
    awaitNext(state, ctx)
  }
  const onBrokerEvent = (state: ProducerState, ctx: ProducerContext, event: BrokerEvent | undefined): void => {
    if (event?.event !== 'confirmed' && event?.event !== 'unroutable') return
    const reply = event.event === 'confirmed' ? 'confirmed' : 'returned'
    for (const id of event.messageIds) state.replies.set(id, reply)
    let wasOpen = false
    for (const id of event.messageIds) if (state.open.delete(id)) wasOpen = true
    if (!wasOpen || state.open.size > 0) return
    ctx.history.ok(operations[state.at]!.id, reply)
    advance(state, ctx)
  }

  return {
    start: (ctx) => {
      const first = operations.findIndex(({ id }) => !ctx.history.begun(id))
      const at = first < 0 ? operations.length : first
      const offsetMs = at === 0 ? 0 : (operations[at]?.atMs ?? 0)
      const state: ProducerState = { broker: client.start(ctx), at, open: new Set(), replies: new Map(), offsetMs }
      awaitNext(state, ctx)
      return state
    },
    onMessage: (state, ctx, from, message) => {
      if (client.isMessage(message)) onBrokerEvent(state, ctx, client.onMessage(state.broker, ctx, from, message))
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'publish') publish(state, ctx)
      else if (timer === 'go on') {
        ctx.history.info(operations[state.at]!.id, 'no confirm in time')
        advance(state, ctx)
      } else onBrokerEvent(state, ctx, client.onTimer(state.broker, ctx, timer))
    },
    onPeer: (state, ctx, peer, status) => onBrokerEvent(state, ctx, client.onPeer(state.broker, ctx, peer, status)),
  }
}

/** Returns the ids of an operation's messages. */
export function messageIds(operation: number, { messages }: PublishInput): readonly string[] {
  return Array.from({ length: messages }, (_, place) => `${operation}.${place}`)
}

/** Messages that some operations also publish, without waiting for them. The broker may lose both, and returns neither. */
export function extrasOf(operation: number): readonly Published[] {
  if (operation % OPERATIONS_PER_EXTRAS !== 0) return []
  const body = Uint8Array.of(operation)
  return [
    { ...trialRoutes.task, messageId: `${operation}.transient`, body, transient: true },
    { ...trialRoutes.nowhere, messageId: `${operation}.optional`, body, mandatory: false },
  ]
}
