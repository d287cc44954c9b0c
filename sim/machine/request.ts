import type { Context, Millis, NodeId, PlainData } from './machine.ts'

/**
 * Pending requests, as plain data for a machine's state. Each has an id and a timer, and ends once: by a reply, a
 * timeout or cancellation. Late and duplicate replies are ignored.
 */
export interface Requests<Detail extends PlainData = undefined> {
  nextId: number
  readonly pending: Map<number, PendingRequest<Detail>>
}

export interface PendingRequest<Detail> {
  readonly to: NodeId
  /** Data that the machine needs when it handles the reply or timeout. */
  readonly detail: Detail
  /** When it was sent, by the node's monotonic clock. */
  readonly sentAtMs: Millis
}

/** Include this in the machine's timer type: `Machine<State, Message, 'tick' | RequestTimer>`. */
export interface RequestTimer {
  readonly type: 'request timeout'
  readonly id: number
}

/** The number of requests that one incarnation can make before its ids may collide with another's. */
const IDS_PER_INCARNATION = 1_048_576

/**
 * Creates an empty set of requests in `start`. Ids begin at a random value, so that late replies from before a restart
 * do not match.
 */
export function newRequests<Detail extends PlainData = undefined>(ctx: Context<never, never>): Requests<Detail> {
  return { nextId: ctx.random.named('requests').integer(0, 0xffffffff) * IDS_PER_INCARNATION, pending: new Map() }
}

/**
 * Sends a request and waits for its reply.
 *
 * @param message the request with this id, which the reply must carry back
 * @param timeoutMs how long to wait; the machine's `onTimer` then gets a {@link RequestTimer}
 * @param detail what {@link settle} and {@link expire} give back
 * @returns the id
 */
export function request<const Message, Detail extends PlainData>(
  requests: Requests<Detail>,
  ctx: Context<Message, RequestTimer>,
  to: NodeId,
  message: (id: number) => NoInfer<Message>,
  timeoutMs: Millis,
  detail: Detail,
): number {
  const id = requests.nextId++
  requests.pending.set(id, { to, detail, sentAtMs: ctx.now })
  ctx.setTimer({ type: 'request timeout', id }, timeoutMs)
  ctx.send(to, message(id))
  return id
}

/**
 * Removes and returns the request that a reply answers. Returns undefined for a reply that is late, duplicated or from
 * the wrong node.
 */
export function settle<Detail extends PlainData>(
  requests: Requests<Detail>,
  ctx: Context<never, RequestTimer>,
  from: NodeId,
  id: number,
): PendingRequest<Detail> | undefined {
  const pending = requests.pending.get(id)
  if (pending === undefined || pending.to !== from) return undefined
  requests.pending.delete(id)
  ctx.cancelTimer({ type: 'request timeout', id })
  return pending
}

/** Removes and returns the request that timed out. Returns undefined if it has already ended. */
export function expire<Detail extends PlainData>(
  requests: Requests<Detail>,
  { id }: RequestTimer,
): PendingRequest<Detail> | undefined {
  const pending = requests.pending.get(id)
  requests.pending.delete(id)
  return pending
}

/** Cancels a request and its timer. */
export function abandon<Detail extends PlainData>(
  requests: Requests<Detail>,
  ctx: Context<never, RequestTimer>,
  id: number,
): void {
  if (requests.pending.delete(id)) ctx.cancelTimer({ type: 'request timeout', id })
}
