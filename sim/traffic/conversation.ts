import { findFinalHead, readRequestLine as readLine, SWITCHING_PROTOCOLS } from '../protocols/http-lines.ts'
import type { Flow, Socket } from '../delivery/connection.ts'
import { MESH_PORT } from '../machine/kernel.ts'
import { httpStep } from '../protocols/http-steps.ts'
import { FrameNamer } from './frames.ts'
import { latin1Of, nameOfBytes } from './message-names.ts'
import type { StepType } from '../faults/step-aims.ts'
import type { CallSite } from '../process/call-site.ts'

/**
 * - `requested`: the client has written a request, and the server has not answered.
 * - `answered`: the server has written the head of a response that has an end.
 * - `stream`: it has written the head of one that consists of events.
 */
export type Phase = 'new' | 'requested' | 'answered' | 'stream' | 'websocket' | 'other protocol'

/** Enough for a request line with a token in its query, or for the head of a response. */
const HEAD_BYTES = 16_384
const METHOD = /^[A-Z]{3,} \S/
const EVENT_CONTENT = /\r\ncontent-type: *(?:text\/event-stream|application\/(?:x-ndjson|jsonl|json-seq))/i
export const LAST_CHUNK = '0\r\n\r\n'
const CHUNKED = /\r\ntransfer-encoding: *chunked/i

/** The method and the path of a request that begins with these bytes. */
export function readRequestLine(bytes: Uint8Array): readonly [method: string, path: string] | undefined {
  const line = readRequestTarget(bytes)
  return line && [line.method, line.path]
}

/** Like `readRequestLine`, with the query. That is empty, or begins with `?`. */
export function readRequestTarget(
  bytes: Uint8Array,
): Readonly<Record<'method' | 'path' | 'query', string>> | undefined {
  if (!METHOD.test(latin1Of(bytes, 12))) return undefined
  const line = readLine(latin1Of(bytes, Math.min(HEAD_BYTES, bytes.indexOf(10))))
  if (line === undefined) return undefined
  const path = line.target.split('?')[0]!
  return { method: line.method, path, query: line.target.slice(path.length) }
}

/** Follows what both ends write to one TCP connection. */
export class Conversation {
  readonly client: Socket
  phase: Phase = 'new'
  /** The name of the latest request, and where it was made. */
  request = ''
  site: CallSite | undefined
  isChunked = false
  /** How many bytes the server has written in answer to that request. */
  responseBytes = 0
  private hasLastChunk = false
  private respondedAtUs = -1
  private readonly frames = { client: new FrameNamer(), server: new FrameNamer() }

  constructor(client: Socket, site: CallSite | undefined) {
    this.client = client
    this.site = site
  }

  /** Whether it runs between two hosts on behalf of the user's code, so that a proxy or a network can be in between. */
  get isExposed(): boolean {
    const { port, node, flows } = this.client
    return port !== MESH_PORT && node !== flows!.out.to.node
  }

  /** Whether the client still waits for the first byte of a response. */
  get isUnanswered(): boolean {
    const isWritten = this.phase === 'answered' || this.phase === 'stream' || this.phase === 'websocket'
    return this.phase === 'requested' || (isWritten && this.client.flows!.into.bytes >= this.responseBytes)
  }

  /** Whether the client has the head of a response, and has yet to get the end of its body. */
  get isInResponse(): boolean {
    if (this.phase !== 'answered') return false
    return this.client.flows!.into.bytes > 0 || (this.isChunked && !this.hasLastChunk)
  }

  /** Returns the step that a write begins, if it does not continue an earlier one. */
  wrote(flow: Flow, bytes: Uint8Array, site: CallSite | undefined, nowUs: number): StepName | undefined {
    const side = flow.from === this.client ? 'client' : 'server'
    if (side === 'server') this.responseBytes += bytes.length
    if (this.phase === 'websocket') {
      const name = this.frames[side].name(bytes)
      return name === undefined ? undefined : { type: 'message', name, site }
    }
    const request = side === 'client' && this.phase !== 'other protocol' ? readRequestLine(bytes) : undefined
    if (request !== undefined) return this.requested(request, site)
    if (this.phase === 'new') this.phase = 'other protocol'
    if (this.phase === 'other protocol') return { type: 'message', name: nameOfBytes(bytes), site }
    return side === 'server' ? this.responded(bytes, nowUs) : undefined
  }

  private requested([method, path]: readonly [string, string], site: CallSite | undefined): StepName {
    // A WebSocket sends its request once it has connected, when its caller has left the stack.
    this.site = site ?? (this.phase === 'new' ? this.site : undefined)
    this.phase = 'requested'
    this.request = httpStep(method, path).key
    this.responseBytes = 0
    return { type: 'request', name: this.request, site: this.site }
  }

  private responded(bytes: Uint8Array, nowUs: number): StepName | undefined {
    const step = { name: this.request, site: this.site }
    const isLater = nowUs > this.respondedAtUs
    this.respondedAtUs = nowUs
    this.hasLastChunk = latin1Of(bytes.subarray(-LAST_CHUNK.length), LAST_CHUNK.length) === LAST_CHUNK
    if (this.phase !== 'requested') return isLater ? { type: 'message', ...step } : undefined
    const head = findFinalHead(latin1Of(bytes, HEAD_BYTES))
    if (head?.status === undefined) return undefined
    this.phase =
      head.status === SWITCHING_PROTOCOLS ? 'websocket' : EVENT_CONTENT.test(head.text) ? 'stream' : 'answered'
    this.isChunked = CHUNKED.test(head.text)
    return { type: 'response', ...step }
  }
}

interface StepName {
  readonly type: StepType
  readonly name: string
  readonly site: CallSite | undefined
}
