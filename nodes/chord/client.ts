import type { ClientContext, ClientMachine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { type ChordCommand, type ChordMessage, type ClientReply, isRingCommand } from './messages/messages.ts'

/** One operation of a client's workload. */
export interface ChordOperation {
  /** Increases through the workload. */
  readonly id: number
  /** The earliest start time, relative to the start of the workload. */
  readonly atMs: Millis
  readonly input: ChordCommand
}

export interface ChordClientConfiguration {
  /** The nodes to send requests to. */
  readonly nodes: readonly NodeId[]
  readonly operations: readonly ChordOperation[]
  /** How long to wait for one node, which must look up the key and contact its owner. */
  readonly nodeTimeoutMs?: Millis
  /** The timeout of the whole request, including retries. */
  readonly giveUpMs?: Millis
  /** The delay before a retry after a `busy` reply. */
  readonly pauseMs?: Millis
}

/** `next`: the next operation is due. `retry`: resend the request. `give up`: the request has timed out. */
export type ChordClientTimer = 'next' | 'retry' | 'give up'

export interface ChordClientState {
  readonly name: string
  /** The index of the next operation in the workload. */
  next: number
  /** The offset from workload time to this incarnation's clock. */
  readonly shiftMs: Millis
  current: ChordOperation | null
}

type Configuration = Required<ChordClientConfiguration>
type Ctx = ClientContext<ChordMessage, ChordClientTimer>

/**
 * A client that runs its operations sequentially. It sends each to a random node, and picks again if the node is silent
 * or busy. Retries are safe, because a put's version comes from the operation id.
 */
export function chordClient(
  configuration: ChordClientConfiguration,
): ClientMachine<ChordClientState, ChordMessage, ChordClientTimer> {
  const client: Configuration = { nodeTimeoutMs: 400, giveUpMs: 2_500, pauseMs: 80, ...configuration }
  return {
    start: (ctx) => start(client, ctx),
    onMessage: (state, ctx, _from, message) => {
      if (message.type === 'ClientReply') onReply(client, state, ctx, message)
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'next') begin(client, state, ctx)
      else if (timer === 'retry') sendRequest(client, state, ctx)
      else giveUp(client, state, ctx)
    },
  }
}

function start(client: Configuration, ctx: Ctx): ChordClientState {
  const { operations } = client
  // Resume after the last operation that was started, so that skipped operations stay skipped.
  let next = operations.length
  while (next > 0 && !ctx.history.begun(operations[next - 1]!.id)) next--
  // A restart resets the clock. Start the remaining operations now, keeping their planned spacing.
  const shiftMs = next > 0 ? -(operations[next]?.atMs ?? 0) : 0
  const state: ChordClientState = { name: ctx.self, next, shiftMs, current: null }
  awaitNext(client, state, ctx)
  return state
}

function awaitNext(client: Configuration, state: ChordClientState, ctx: Ctx): void {
  const operation = client.operations[state.next]
  if (operation === undefined) return
  const waitMs = operation.atMs + state.shiftMs - ctx.now
  if (waitMs > 0) ctx.setTimer('next', waitMs)
  else begin(client, state, ctx)
}

/** Joins and leaves that are later than this are skipped, so that the ring can stabilize before the run ends. */
const LATE_MS = 1_000

function isTooLate({ shiftMs }: ChordClientState, ctx: Ctx, { atMs, input }: ChordOperation): boolean {
  // A restarted client does not know how long it was down, so it assumes that it is late.
  return isRingCommand(input) && (shiftMs !== 0 || atMs < ctx.now - LATE_MS)
}

function begin(client: Configuration, state: ChordClientState, ctx: Ctx): void {
  const { operations } = client
  while (state.next < operations.length && isTooLate(state, ctx, operations[state.next]!)) state.next++
  const operation = operations[state.next++]
  if (operation === undefined) return
  state.current = operation
  ctx.history.invoke(operation.id, operation.input as unknown as Readonly<Record<string, string>>)
  ctx.setTimer('give up', client.giveUpMs)
  sendRequest(client, state, ctx)
}

function sendRequest(client: Configuration, { name, current }: ChordClientState, ctx: Ctx): void {
  if (current === null) return
  const { id, input } = current
  // Each operation has its own random stream, so removing one does not affect the others.
  const node = isRingCommand(input) ? input.node : ctx.random.named(`operation ${id}`).pick(client.nodes)
  ctx.send(node, { type: 'ClientRequest', client: name, serial: id + 1, command: input })
  ctx.setTimer('retry', client.nodeTimeoutMs)
}

function onReply(client: Configuration, state: ChordClientState, ctx: Ctx, reply: ClientReply): void {
  const { current } = state
  if (current === null || reply.client !== state.name || reply.serial !== current.id + 1) return
  if (reply.status === 'busy') {
    ctx.setTimer('retry', client.pauseMs)
    return
  }
  if (reply.status === 'refused') ctx.history.fail(current.id, 'refused')
  else ctx.history.ok(current.id, current.input.action === 'get' ? reply.found : null)
  finish(client, state, ctx)
}

/** Ends an operation that timed out. A read fails, but any other operation may still take effect. */
function giveUp(client: Configuration, state: ChordClientState, ctx: Ctx): void {
  const { current } = state
  if (current === null) return
  if (current.input.action === 'get') ctx.history.fail(current.id, 'no answer in time')
  else ctx.history.info(current.id, 'no answer in time')
  finish(client, state, ctx)
}

function finish(client: Configuration, state: ChordClientState, ctx: Ctx): void {
  state.current = null
  ctx.cancelTimer('retry')
  ctx.cancelTimer('give up')
  awaitNext(client, state, ctx)
}
