import type { Context, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { SearchMessage } from '../messages/messages.ts'
import type { FileAnswer, FileRequest, NodeHealth, ShownNode } from '../messages/requests.ts'
import { SUBSCRIPTION_MS } from '../roster/events.ts'

export interface GatewayConfiguration {
  /** The nodes from which the gateway discovers the others. */
  readonly seeds: readonly NodeId[]
  /** The interval between refreshes of the node list. */
  readonly rosterEveryMs?: Millis
  /** How long to wait for one node before trying the next. */
  readonly patienceMs?: Millis
  /** The timeout of the whole request, including retries. */
  readonly requestTimeoutMs?: Millis
}

interface PendingRequest {
  readonly asker: NodeId
  /** The client's request id. */
  readonly id: number
  readonly request: FileRequest
  readonly untilMs: Millis
  readonly asked: NodeId[]
}

export interface GatewayState {
  nodes: readonly NodeId[]
  /** The nodes whose connection is down. */
  readonly severed: Set<NodeId>
  readonly errands: Map<number, PendingRequest>
  nextId: number
  /** The id of the latest request for the node list. */
  rosterId: number
  /** The round-robin counter. */
  turn: number
  /** The in-process event subscribers, with their expiry times. */
  readonly subscribers: Map<NodeId, Millis>
}

export const GATEWAY_DEFAULTS = {
  rosterEveryMs: 1_000,
  patienceMs: 3_000,
  requestTimeoutMs: 20_000,
} as const

type GatewayTimer = 'roster' | { readonly type: 'errand'; readonly id: number }
type Ctx = Context<SearchMessage, GatewayTimer>
type Gateway = Required<GatewayConfiguration>

/**
 * A stateless gateway that distributes client requests round-robin. It retries on another node after a failure or
 * timeout, except for a write without a revision: a late copy of that would replace the client's next write.
 */
export function searchGateway(configuration: GatewayConfiguration): Machine<GatewayState, SearchMessage, GatewayTimer> {
  const gateway: Gateway = { ...GATEWAY_DEFAULTS, ...configuration }
  return {
    start: (ctx) => {
      ctx.setTimer('roster', 0)
      const nextId = ctx.random.named('requests').integer(0, 0xffffffff) * 1_048_576
      const { seeds } = gateway
      return {
        nodes: seeds,
        severed: new Set(),
        errands: new Map(),
        nextId,
        rosterId: -1,
        turn: 0,
        subscribers: new Map(),
      }
    },
    onMessage: (state, ctx, from, message) => onMessage(gateway, state, ctx, from, message),
    onTimer: (state, ctx, timer) => {
      if (timer === 'roster') requestRoster(gateway, state, ctx)
      else forward(gateway, state, ctx, timer.id)
    },
    onPeer: (state, ctx, peer, status) => {
      if (status === 'up') state.severed.delete(peer)
      else state.severed.add(peer)
      if (status === 'up') return
      for (const [id, { asked }] of Array.from(state.errands)) {
        if (asked.at(-1) === peer) forward(gateway, state, ctx, id)
      }
    },
  }
}

function onMessage(gateway: Gateway, state: GatewayState, ctx: Ctx, from: NodeId, message: SearchMessage): void {
  switch (message.type) {
    case 'Request': {
      const { id, request } = message
      if (request.type === 'HEALTH') {
        ctx.send(from, { type: 'Answer', id, answer: { status: 200, health: healthOf(gateway, state) } })
        break
      }
      const pending: PendingRequest = {
        asker: from,
        id,
        request,
        untilMs: ctx.now + gateway.requestTimeoutMs,
        asked: [],
      }
      state.errands.set(state.nextId, pending)
      forward(gateway, state, ctx, state.nextId++)
      break
    }
    case 'Answer':
      if (message.id === state.rosterId) learn(gateway, state, ctx, message.answer.nodes ?? [])
      else onAnswer(state, ctx, message.id, message.answer)
      break
    case 'Subscribe':
      state.subscribers.set(from, ctx.now + SUBSCRIPTION_MS)
      subscribe(state, ctx)
      break
    case 'Happened':
      for (const [subscriber, untilMs] of state.subscribers) if (untilMs > ctx.now) ctx.send(subscriber, message)
      break
    default:
      break
  }
}

/** The gateway is healthy once it has a node list. */
function healthOf({ seeds }: Gateway, { nodes }: GatewayState): NodeHealth {
  const problem = nodes === seeds ? 'the gateway knows no nodes yet' : null
  return { problem, files: 0, bytes: 0, filesLackingCopies: 0 }
}

/** Forwards a request to an untried node. Once all have been tried, it starts over until the deadline. */
function forward(gateway: Gateway, state: GatewayState, ctx: Ctx, id: number): void {
  const pending = state.errands.get(id)
  if (pending === undefined) return
  const { asked, request, untilMs } = pending
  const isSentOnce = request.type === 'STORE FILE' && request.file.revision === undefined
  const isCutOff = isSentOnce && asked.some((node) => state.severed.has(node))
  if (ctx.now >= untilMs || isCutOff) {
    answer(state, ctx, id, { status: 503, message: 'no node has answered in time', mayTakeEffect: true })
    return
  }
  const reachable = state.nodes.filter((node) => !state.severed.has(node))
  const left = reachable.filter((node) => !asked.includes(node))
  const choice = left.length > 0 ? left : reachable.length > 0 ? reachable : state.nodes
  const to = choice[state.turn++ % choice.length]
  const mustWait = isSentOnce && (asked.length > 0 || reachable.length === 0)
  if (to !== undefined && !mustWait) {
    asked.push(to)
    ctx.send(to, { type: 'Request', id, request })
  }
  ctx.setTimer({ type: 'errand', id }, Math.max(1, Math.min(gateway.patienceMs, untilMs - ctx.now)))
}

function onAnswer(state: GatewayState, ctx: Ctx, id: number, given: FileAnswer): void {
  const pending = state.errands.get(id)
  if (pending === undefined) return
  // A failure on one node says nothing about another node that got the same write.
  const isOpenElsewhere = pending.request.type === 'STORE FILE' && pending.asked.length > 1 && given.status !== 200
  answer(state, ctx, id, isOpenElsewhere ? { ...given, mayTakeEffect: true } : given)
}

function answer(state: GatewayState, ctx: Ctx, id: number, given: FileAnswer): void {
  const pending = state.errands.get(id)!
  state.errands.delete(id)
  ctx.cancelTimer({ type: 'errand', id })
  ctx.send(pending.asker, { type: 'Answer', id: pending.id, answer: given })
}

/** Requests the node list from a different node each time, in case one is down. */
function requestRoster({ rosterEveryMs }: Gateway, state: GatewayState, ctx: Ctx): void {
  const { nodes } = state
  state.rosterId = state.nextId++
  const to = nodes[state.turn++ % nodes.length]
  if (to !== undefined) ctx.send(to, { type: 'Request', id: state.rosterId, request: { type: 'NODES' } })
  ctx.setTimer('roster', rosterEveryMs)
}

function learn({ seeds }: Gateway, state: GatewayState, ctx: Ctx, shown: readonly ShownNode[]): void {
  if (shown.length === 0) return
  const nodes = shown.filter(({ status }) => status !== 'DOWN').map(({ url }) => url)
  if (state.nodes === seeds) ctx.note('knows the nodes', { nodes: nodes.length })
  for (const node of nodes) if (!state.nodes.includes(node)) ctx.introduce(node)
  state.nodes = nodes
}

/** Subscribing to one node is enough, because it relays the others' events. */
function subscribe(state: GatewayState, ctx: Ctx): void {
  const to = state.nodes.find((node) => !state.severed.has(node))
  if (to !== undefined) ctx.send(to, { type: 'Subscribe' })
}
