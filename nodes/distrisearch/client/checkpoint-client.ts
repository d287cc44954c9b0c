import type { ClientContext, ClientMachine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { FileVersion } from '../files/version.ts'
import type { FileAnswer, FileRequest } from '../messages/requests.ts'
import type { SearchNodeMessage } from '../state/state.ts'
import { isWholeUpload, operationOf } from './operations.ts'

/** A workload operation that starts a checkpoint on `node`. */
export interface CheckpointInput {
  readonly action: 'checkpoint'
  readonly node: NodeId
}

/** A checkpoint's files, each with the id of its upload operation, and those whose content is incomplete. */
export interface CheckpointOutput {
  readonly files: readonly (readonly [file: string, upload: number])[]
  readonly damaged: readonly string[]
}

export interface CheckpointOperation {
  readonly id: number
  readonly atMs: Millis
  readonly input: CheckpointInput
}

interface CheckpointClientConfiguration {
  readonly servers: readonly NodeId[]
  readonly operations: readonly CheckpointOperation[]
  /** The timeout for one request, and for taking and reading the whole checkpoint. */
  readonly serverTimeoutMs: Millis
  readonly timeToRetryMs: Millis
}

type ClientTimer = 'next' | 'retry' | 'give up'

interface State {
  /** The index of the next operation. */
  next: number
  current: CheckpointOperation | null
  /** The id of the latest request, or 0 before the first. Other replies are ignored. */
  asked: number
  checkpoint: number | null
  /** The cursor of the file listing, or null once it is complete. */
  after: string | null
  /** The files still to download. `pieces` has the chunks of the first. */
  readonly left: FileVersion[]
  readonly pieces: Uint8Array[]
  readonly output: { readonly files: (readonly [string, number])[]; readonly damaged: string[] }
}

type Ctx = ClientContext<SearchNodeMessage, ClientTimer>

const PAUSE_MS = 50

/** A simulated administrator that takes checkpoints and reads them back through random nodes. */
export function checkpointClient(
  client: CheckpointClientConfiguration,
): ClientMachine<State, SearchNodeMessage, ClientTimer> {
  const { operations } = client
  return {
    start: (ctx) => {
      const next = operations.findIndex(({ id }) => !ctx.history.begun(id))
      const state: State = { ...nothingRead(), next: next < 0 ? operations.length : next, current: null, asked: 0 }
      awaitNext(client, state, ctx)
      return state
    },
    onMessage: (state, ctx, _from, message) => {
      if (message.type !== 'Answer' || message.id !== state.asked || state.current === null) return
      if (message.answer.status === 503) ctx.setTimer('retry', PAUSE_MS)
      else onAnswer(client, state, ctx, state.current, message.answer)
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'next') begin(client, state, ctx)
      else if (state.current === null) return
      else if (timer === 'retry') sendRequest(client, state, ctx, state.current)
      else finish(client, state, ctx, () => ctx.history.fail(state.current!.id, 'no whole checkpoint in time'))
    },
  }
}

function nothingRead(): Pick<State, 'checkpoint' | 'after' | 'left' | 'pieces' | 'output'> {
  return { checkpoint: null, after: '', left: [], pieces: [], output: { files: [], damaged: [] } }
}

function awaitNext({ operations }: CheckpointClientConfiguration, { next }: State, ctx: Ctx): void {
  const operation = operations[next]
  if (operation === undefined) return
  // Use the run's elapsed time, because a restart resets the client's own clock.
  ctx.setTimer('next', Math.max(0, operation.atMs - (ctx.history.elapsedMs?.() ?? ctx.now)))
}

function begin(client: CheckpointClientConfiguration, state: State, ctx: Ctx): void {
  const operation = client.operations[state.next++]!
  Object.assign(state, nothingRead(), { current: operation, asked: 0 })
  ctx.history.invoke(operation.id, { ...operation.input })
  ctx.setTimer('give up', client.timeToRetryMs)
  sendRequest(client, state, ctx, operation)
}

function sendRequest(
  client: CheckpointClientConfiguration,
  state: State,
  ctx: Ctx,
  { id, input }: CheckpointOperation,
): void {
  // Each operation has its own random stream, so removing one does not affect the others.
  const server = state.asked === 0 ? input.node : ctx.random.named(`operation ${id}`).pick(client.servers)
  state.asked = ctx.random.named('requests').integer(1, 0xffffffff)
  ctx.send(server, { type: 'Request', id: state.asked, request: nextRequest(state) })
  ctx.setTimer('retry', client.serverTimeoutMs)
}

function nextRequest({ checkpoint, after, left, pieces }: State): FileRequest {
  if (checkpoint === null) return { type: 'TAKE CHECKPOINT' }
  if (after !== null) return { type: 'CHECKPOINT FILES', checkpoint, after }
  const { upload, content } = left[0]!
  return { type: 'CHECKPOINT PIECE', checkpoint, upload, hash: content!.pieces[pieces.length]! }
}

function onAnswer(
  client: CheckpointClientConfiguration,
  state: State,
  ctx: Ctx,
  operation: CheckpointOperation,
  answer: FileAnswer,
): void {
  if (state.checkpoint === null) state.checkpoint = answer.checkpoint!
  else if (state.after !== null) {
    state.left.push(...answer.files!)
    state.after = answer.next ?? null
  } else takePiece(state, answer)
  if (state.after === null && state.left.length === 0) {
    finish(client, state, ctx, () => ctx.history.ok(operation.id, state.output))
  } else sendRequest(client, state, ctx, operation)
}

/** Adds a chunk to the current file, and verifies the file once it is complete. */
function takePiece({ left, pieces, output }: State, { bytes }: FileAnswer): void {
  const { node, path, upload, content } = left[0]!
  if (bytes !== undefined) pieces.push(bytes)
  if (bytes !== undefined && pieces.length < content!.pieces.length) return
  const file = `${node}/${path}`
  output.files.push([file, operationOf(upload)])
  if (!isWholeUpload(operationOf(upload), pieces)) output.damaged.push(file)
  left.shift()
  pieces.length = 0
}

function finish(client: CheckpointClientConfiguration, state: State, ctx: Ctx, recordOutcome: () => void): void {
  recordOutcome()
  state.current = null
  ctx.cancelTimer('retry')
  ctx.cancelTimer('give up')
  awaitNext(client, state, ctx)
}
