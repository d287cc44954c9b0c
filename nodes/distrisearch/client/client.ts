import type { ClientContext, ClientMachine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type FileContent, type FileVersion, isOfSystem } from '../files/version.ts'
import type { FileAnswer, FileRequest } from '../messages/requests.ts'
import { MOST_HITS } from '../messages/schemas.ts'
import type { SearchNodeMessage } from '../state/state.ts'
import {
  COMMON_WORD,
  contentOf,
  isWholeUpload,
  nameOf,
  operationOf,
  piecesOf,
  type SearchInput,
  type SearchOperation,
  uploadOf,
} from './operations.ts'

export interface SearchClientConfiguration {
  readonly servers: readonly NodeId[]
  readonly operations: readonly SearchOperation[]
  /** The timeout for one request to one server. */
  readonly serverTimeoutMs: Millis
  /** The timeout for a whole operation. */
  readonly timeToRetryMs: Millis
  readonly pauseMs?: Millis
  /** Avoid servers whose connection is down, as an HTTP client does when it is refused. Default: false. */
  readonly avoidsSevered?: boolean
}

type ClientTimer = 'next' | 'retry' | 'give up'

export interface SearchClientState {
  /** The index of the next operation in the workload. */
  next: number
  /** The offset from workload time to this incarnation's clock. */
  readonly shiftMs: Millis
  current: SearchOperation | null
  /** An upload sends its chunks and then the file record. A download fetches the record and then the chunks. */
  step: number
  attempts: number
  /** How many attempts of this step were answered as having had no effect. Over HTTP, that is a 503. */
  refusals: number
  /** Whether the last attempt may still take effect. */
  isOpen: boolean
  server: NodeId
  /** The servers that were contacted in this operation and have not replied. */
  silent: readonly NodeId[]
  /** With `avoidsSevered`: the servers whose connection is down. */
  severed?: readonly NodeId[]
  /** What the current operation uploads. */
  upload: { readonly content: FileContent; readonly pieces: readonly Uint8Array[] } | null
  file: FileVersion | null
  readonly pieces: Uint8Array[]
  /** The id of the upload for which a chunk was not found. */
  missing: string
  /** The latest answer to a search, for the terminal viewer. */
  lastSearch?: { readonly files: number; readonly isWhole: boolean }
}

type Ctx = ClientContext<SearchNodeMessage, ClientTimer>

/** Request ids encode the operation, the step and the attempt. */
const ATTEMPTS = 64
const STEPS = 16
const PAUSE_MS = 50
/** Operations that are later than this are skipped, so that the system can settle before the run ends. */
const LATE_MS = 2_500

/** A client that runs its operations sequentially. Each step goes to a random node and is retried on another. */
export function searchClient(
  client: SearchClientConfiguration,
): ClientMachine<SearchClientState, SearchNodeMessage, ClientTimer> {
  return {
    start: (ctx) => start(client, ctx),
    onMessage: (state, ctx, from, message) => {
      state.silent = state.silent.filter((server) => server !== from)
      if (message.type === 'Answer') onResponse(client, state, ctx, message.id, message.answer)
      else if (message.type === 'storage/Answer') {
        const { id, answer } = message.message as { id: number; answer: { status: FileAnswer['status'] } }
        onResponse(client, state, ctx, id, { status: answer.status })
      }
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'next') begin(client, state, ctx)
      else if (state.current === null) return
      else if (timer === 'give up') giveUp(client, state, ctx, state.current)
      else if (mayRepeat(state, state.current.input)) sendRequest(client, state, ctx, state.current)
    },
    onPeer: (state, ctx, peer, status) => {
      const others = state.severed?.filter((server) => server !== peer) ?? []
      if (client.avoidsSevered === true) state.severed = status === 'down' ? [...others, peer] : others
      if (status === 'down' && state.current !== null && state.server === peer) {
        ctx.setTimer('retry', client.pauseMs ?? PAUSE_MS)
      }
    },
  }
}

function start(client: SearchClientConfiguration, ctx: Ctx): SearchClientState {
  const { operations } = client
  // Resume after the last operation that was started, so that skipped operations stay skipped.
  let next = operations.length
  while (next > 0 && !ctx.history.begun(operations[next - 1]!.id)) next--
  const shiftMs = next > 0 && next < operations.length ? -operations[next]!.atMs : 0
  const state: SearchClientState = {
    next,
    shiftMs,
    current: null,
    step: 0,
    attempts: 0,
    refusals: 0,
    isOpen: false,
    server: '',
    silent: [],
    upload: null,
    file: null,
    pieces: [],
    missing: '',
  }
  awaitNext(client, state, ctx)
  return state
}

function awaitNext(client: SearchClientConfiguration, state: SearchClientState, ctx: Ctx): void {
  const operation = client.operations[state.next]
  if (operation !== undefined) ctx.setTimer('next', Math.max(0, operation.atMs + state.shiftMs - ctx.now))
}

function begin(client: SearchClientConfiguration, state: SearchClientState, ctx: Ctx): void {
  const { operations } = client
  while (state.next < operations.length && operations[state.next]!.atMs < ctx.now - state.shiftMs - LATE_MS)
    state.next++
  const operation = operations[state.next++]
  if (operation === undefined) return
  Object.assign(state, { current: operation, step: 0, attempts: 0, silent: [], upload: null, file: null, missing: '' })
  state.refusals = 0
  if (operation.input.action === 'upload') {
    // A system record, such as an account, has no chunks.
    const pieces = isOfSystem(nameOf(operation.input.file)) ? [] : piecesOf(operation.id)
    state.upload = { content: contentOf(operation.id, pieces, operation.input.prose), pieces }
  }
  state.pieces.length = 0
  ctx.history.invoke(operation.id, operation.input)
  ctx.setTimer('give up', client.timeToRetryMs)
  sendRequest(client, state, ctx, operation)
}

/** Whether a retry is safe. A write without its own revision number would create a second version. */
function mayRepeat({ step, isOpen, upload }: SearchClientState, input: SearchInput): boolean {
  const isPiece = upload !== null && step < upload.pieces.length
  return !isOpen || isPiece || !('isNumbered' in input) || input.isNumbered
}

function sendRequest(
  client: SearchClientConfiguration,
  state: SearchClientState,
  ctx: Ctx,
  operation: SearchOperation,
): void {
  const { input } = operation
  const id = (operation.id * STEPS + state.step) * ATTEMPTS + Math.min(state.attempts, ATTEMPTS - 1)
  state.server = serverFor(client, state, ctx, operation)
  if (!state.silent.includes(state.server)) state.silent = [...state.silent, state.server]
  state.attempts++
  state.isOpen = true
  if ('node' in input) {
    const request = { type: input.action === 'join' ? 'JOIN' : 'SHUTDOWN' } as const
    ctx.send(state.server, { type: 'storage/Request', message: { type: 'Request', id, request } })
  } else {
    ctx.send(state.server, { type: 'Request', id, request: requestFor(state, operation.id, input) })
  }
  ctx.setTimer('retry', client.serverTimeoutMs)
}

/**
 * Picks a server, avoiding silent ones so that they do not use up the operation's time. Each operation has its own
 * random stream, so removing one does not affect the others.
 */
function serverFor(
  { servers }: SearchClientConfiguration,
  { server, attempts, silent, severed = [] }: SearchClientState,
  ctx: Ctx,
  { id, input }: SearchOperation,
): NodeId {
  if ('node' in input) return input.node
  const others = servers.filter((other) => attempts === 0 || other !== server)
  const random = ctx.random.named(`operation ${id}`)
  const drawn = random.pick(others.length === 0 ? servers : others)
  const isResponsive = (other: NodeId): boolean => !silent.includes(other) && !severed.includes(other)
  if (isResponsive(drawn)) return drawn
  const responsive = others.filter(isResponsive)
  return responsive.length === 0 ? drawn : random.pick(responsive)
}

type FileInput = Exclude<SearchInput, { readonly node: NodeId }>

function requestFor({ step, upload: own, file, pieces }: SearchClientState, id: number, input: FileInput): FileRequest {
  if (input.action === 'search') {
    return {
      type: 'SEARCH',
      words: COMMON_WORD,
      limit: MOST_HITS,
      isThorough: input.isThorough,
      ...(input.isStrong === true && { needsAllReplicas: true }),
      ...(input.readableOwner !== undefined && { within: [{ node: input.readableOwner, path: '' }] }),
    }
  }
  const name = nameOf(input.file)
  if (input.action === 'download') {
    if (file === null) return { type: 'FIND FILE', ...name }
    return { type: 'FETCH PIECE', upload: file.upload, hash: file.content!.pieces[pieces.length]! }
  }
  const upload = uploadOf(id)
  const content = own?.content ?? null
  const hash = content?.pieces[step]
  if (hash !== undefined) return { type: 'STORE PIECE', upload, hash, bytes: own!.pieces[step]! }
  return { type: 'STORE FILE', file: { ...name, upload, content, ...(input.isNumbered ? { revision: id + 1 } : {}) } }
}

function onResponse(
  client: SearchClientConfiguration,
  state: SearchClientState,
  ctx: Ctx,
  id: number,
  answer: FileAnswer,
): void {
  const { current, step } = state
  if (current === null || Math.floor(id / ATTEMPTS) !== current.id * STEPS + step) return
  if (answer.status === 503 || ('isFinal' in current.input && answer.isWhole !== true)) {
    state.isOpen = answer.mayTakeEffect === true
    if (!state.isOpen) state.refusals++
    ctx.setTimer('retry', client.pauseMs ?? PAUSE_MS)
    return
  }
  const output = outputOf(state, current, answer)
  if (output === 'goes on') {
    state.step++
    state.attempts = 0
    state.refusals = 0
    sendRequest(client, state, ctx, current)
    return
  }
  // The upload was rejected as abandoned, but an earlier attempt, or one by a gateway, may still take effect.
  const isOpen =
    answer.status === 409 && answer.file === undefined && (state.attempts > 1 || answer.mayTakeEffect === true)
  if (output === undefined && isOpen) ctx.history.info(current.id, answer.message)
  else if (output === undefined) ctx.history.fail(current.id, answer.message)
  else ctx.history.ok(current.id, output)
  finish(client, state, ctx)
}

/** Returns the operation's output, `goes on` if it has more steps, or undefined if it failed. */
function outputOf(
  state: SearchClientState,
  { input }: SearchOperation,
  answer: FileAnswer,
): object | 'goes on' | undefined {
  const { status } = answer
  switch (input.action) {
    case 'upload':
      if (status !== 200) return undefined
      return state.step < state.upload!.pieces.length ? 'goes on' : {}
    case 'download':
      return downloaded(state, answer)
    case 'search': {
      const { hits = [], isWhole = false } = answer
      const files = hits.map(({ node, path, upload }) => [`${node}/${path}`, operationOf(upload)])
      state.lastSearch = { files: files.length, isWhole }
      if (status !== 200) return undefined
      if (input.recordsScores !== true) return { files, isWhole }
      return { files, isWhole, scores: hits.map(({ upload, score }) => [operationOf(upload), score]) }
    }
    default:
      return status === 200 ? {} : undefined
  }
}

function downloaded(state: SearchClientState, answer: FileAnswer): object | 'goes on' | undefined {
  const { status, file, bytes } = answer
  if (state.file === null) {
    if (status === 404) return { upload: null, isWhole: true }
    if (file === undefined) return undefined
    if (isOfSystem(file)) return { upload: operationOf(file.upload), isWhole: true }
    state.file = file
    return 'goes on'
  }
  const upload = operationOf(state.file.upload)
  if (bytes === undefined) {
    if (state.missing === state.file.upload) return { upload, isWhole: false }
    // The file may have been replaced in the meantime, so look it up again.
    state.missing = state.file.upload
    state.file = null
    state.pieces.length = 0
    return 'goes on'
  }
  state.pieces.push(bytes)
  if (state.pieces.length < state.file.content!.pieces.length) return 'goes on'
  return { upload, isWhole: isWholeUpload(upload, state.pieces) }
}

/** Ends an operation that timed out. It has an unknown outcome only if a request that changes something is still open. */
function giveUp(
  client: SearchClientConfiguration,
  state: SearchClientState,
  ctx: Ctx,
  { id, input }: SearchOperation,
): void {
  const isReading = input.action === 'search' || input.action === 'download'
  const isSendingChunks = state.upload !== null && state.step < state.upload.pieces.length
  const isRefused = 'isNumbered' in input && state.refusals === state.attempts
  if (isReading || isSendingChunks || isRefused) ctx.history.fail(id, 'no answer in time')
  else ctx.history.info(id, 'no answer in time')
  finish(client, state, ctx)
}

function finish(client: SearchClientConfiguration, state: SearchClientState, ctx: Ctx): void {
  state.current = null
  ctx.cancelTimer('retry')
  ctx.cancelTimer('give up')
  awaitNext(client, state, ctx)
}
