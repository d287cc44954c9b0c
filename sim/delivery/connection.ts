import type { EventQueue } from '../events/event-queue.ts'
import type { Choices } from '../machine/choices.ts'
import type { Interface, KeepAliveProbes, KernelEvent } from '../machine/kernel.ts'
import type { Endpoint } from '../network/endpoint.ts'
import type { MessageFate } from './forks.ts'
import type { ConnectionLoss } from '../events/trace.ts'
import { concatBytes } from '../encoding/bytes.ts'

/** The parts of the world that TCP connections use. */
export interface ConnectionHost {
  readonly nowUs: number
  readonly queue: EventQueue
  isUp(node: number): boolean
  choicesOf(node: Endpoint): Choices
  /** Allocates a message number. */
  nextMessage(): number
  /** The effect of a fork (a manual change to the run) on the segment that is about to arrive, if any. */
  forkOfSegment(number: number): MessageFate | undefined
  /** Delivers a socket event from `peer` to the process on `node`. */
  heard(node: Endpoint, peer: Endpoint, event: KernelEvent, number: number, cause: number): void
}

/** One end of a TCP connection. */
export interface Socket {
  readonly node: Endpoint
  /** Positive and chosen by the program for an outgoing connection. Negative for an accepted one. */
  readonly id: number
  /** The server's port. */
  readonly port: number
  /** The client's port. */
  readonly fromPort: number
  /** The interface through which the client has connected. */
  readonly by: Interface
  /** False once the process has closed the socket or died. */
  isOpen: boolean
  /** Both directions. Undefined until the handshake reaches the server. */
  flows: { readonly out: Flow; readonly into: Flow } | undefined
  /** Its host lost power, so the other end was not told that it is closed. */
  lostPower?: true
  /** When and why this end, or the path to it, first lost the connection. */
  loss?: ConnectionLoss
  /** The other end's close has arrived. */
  hasSeenEnd?: true
  keepAlive?: KeepAlive | undefined
}

/** TCP keep-alive of one socket. */
export interface KeepAlive extends KeepAliveProbes {
  readonly idleUs: number
  unanswered: number
}

/** The arguments of a `connect` call. */
export interface ConnectCall {
  readonly socket: number
  readonly port: number
  readonly ownPort: number
  readonly by: Interface
}

/** The bytes of one write, a record of a TLS handshake, or a control packet that opens, ends or resets the connection. */
export interface Segment {
  readonly kind: 'open' | 'data' | 'handshake' | 'end' | 'reset'
  bytes: Uint8Array
  atUs: number
  readonly number: number
  readonly cause: number
}

/** One direction of a connection, with its in-flight and unread segments in order. */
export interface Flow {
  readonly from: Socket
  readonly to: Socket
  /** The random key from which the latencies of its segments are derived. */
  readonly key: number
  segments: Segment[]
  /** The number of segments sent so far. */
  count: number
  /** The total size of the unread segments. */
  bytes: number
  lastArrivalUs: number
  /** When a segment or a keep-alive probe last got through. */
  lastActiveUs: number
  /** Set once a middlebox has forgotten the connection: it discards packets until then, and rejects them afterwards. */
  droppedUntilUs: number | undefined
  /** Set once the path has died. Nothing arrives, and each end finds out only by a timeout. */
  isDead?: true
  /** The number of the queued event that will deliver the next segment, or 0 if there is none. */
  awaited: number
  /** When the flow stalled on a blocked link, or −1 if it is not stalled. */
  stalledSinceUs: number
  /** Whether the receiver has paused reading. */
  isPaused: boolean
  /** Whether the sender is waiting for buffer space. */
  isFull: boolean
  isEnded: boolean
}

export function newFlow(from: Socket, to: Socket, key: number, nowUs: number): Flow {
  return {
    from,
    to,
    key,
    segments: [],
    count: 0,
    bytes: 0,
    lastArrivalUs: nowUs,
    lastActiveUs: nowUs,
    droppedUntilUs: undefined,
    awaited: 0,
    stalledSinceUs: -1,
    isPaused: false,
    isFull: false,
    isEnded: false,
  }
}

/** A connection attempt. Its SYN packet is retransmitted until it is answered or times out. */
export interface Attempt {
  readonly socket: Socket
  readonly to: Endpoint
  readonly by: Interface
  readonly key: number
  readonly beganUs: number
  tries: number
}

/** The kernel's socket table for one process. */
export interface Table {
  /** The listening ports and the interface that each is bound to. Undefined means all interfaces. */
  readonly ports: Map<number, Interface | undefined>
  readonly sockets: Map<number, Socket>
  /** The ids of accepted sockets count down from −1. */
  lastAccepted: number
}

/** The payload of a queued `connection` event. */
export type ConnectionTask =
  | { readonly task: 'handshake'; readonly attempt: Attempt }
  | { readonly task: 'arrive'; readonly flow: Flow }
  | { readonly task: 'release'; readonly held: Flow; readonly behind: Flow | undefined }
  | { readonly task: 'probe'; readonly socket: Socket; readonly keepAlive: KeepAlive }
  | { readonly task: 'tell'; readonly socket: Socket; readonly peer: Endpoint; readonly event: KernelEvent }

/** The socket buffer size: a writer has to wait once this many bytes are unread. */
export const MOST_UNREAD_BYTES = 262_144
/** The maximum size of one read. */
const READ_BYTES = 65_536
/** The TCP payload of one Ethernet packet. */
const PACKET_BYTES = 1448
/** Linux delivers writes up to this size in one piece on the loopback interface. */
const LOOPBACK_PACKET_BYTES = 32_768
/** Delimiters and length prefixes lie this close to the ends of a write, so ending reads there finds framing bugs. */
const EDGE_BYTES = 6

/** The number of bytes after which the next read ends. The seed may cut the stream at any byte that has arrived. */
export function chooseReadSize(flow: Flow, nowUs: number, choices: Choices): number {
  const ends: number[] = []
  let arrived = 0
  for (const { kind, atUs, bytes } of flow.segments) {
    if (kind !== 'data' || atUs > nowUs || arrived >= READ_BYTES) break
    ends.push((arrived = Math.min(READ_BYTES, arrived + bytes.length)))
  }
  const { from, to } = flow
  if (arrived <= (from.node === to.node ? LOOPBACK_PACKET_BYTES : 1)) return READ_BYTES
  const source = to.id > 0 ? `${from.node.id}:${to.port}` : from.node.id
  const cut = choices.choose('cut', `TCP data from ${source}`, (random, ofRun) => {
    // Half of the runs leave single packets intact, so that one framing bug does not mask all other bugs.
    if ((arrived <= PACKET_BYTES && ofRun < 0.5) || random() >= 0.3) return 0
    const upTo = (max: number): number => 1 + Math.floor(random() * max)
    const style = random()
    const at = style < 0.5 ? ends[upTo(ends.length) - 1]! - upTo(EDGE_BYTES) : upTo(style < 0.65 ? EDGE_BYTES : arrived)
    return Math.max(1, Math.min(at, arrived - 1))
  })
  return cut >= 1 ? Math.min(Math.floor(cut), READ_BYTES) : READ_BYTES
}

/** Drops the part of a blocked write that did not fit the kernel's buffer, which is lost when the process dies. */
export function dropUnbuffered(flow: Flow): void {
  const last = flow.segments.at(-1)
  if (!flow.isFull || last?.kind !== 'data') return
  const excess = Math.min(last.bytes.length, Math.max(0, flow.bytes - MOST_UNREAD_BYTES))
  flow.bytes -= excess
  if (excess === last.bytes.length) flow.segments.pop()
  else last.bytes = last.bytes.subarray(0, last.bytes.length - excess)
}

/** Takes up to `maxBytes` of what has arrived, regardless of how it was divided into writes. */
export function read(
  flow: Flow,
  nowUs: number,
  maxBytes: number,
): { readonly bytes: Uint8Array; readonly last: Segment } {
  const parts: Uint8Array[] = []
  let last = flow.segments[0]!
  let room = maxBytes
  while (room > 0 && flow.segments[0]?.kind === 'data' && flow.segments[0].atUs <= nowUs) {
    last = flow.segments[0]
    const part = last.bytes.subarray(0, room)
    parts.push(part)
    room -= part.length
    flow.bytes -= part.length
    if (part.length === last.bytes.length) flow.segments.shift()
    else last.bytes = last.bytes.subarray(part.length)
  }
  return { bytes: concatBytes(parts), last }
}

/** Drops the end of the unread data. Of more than one byte, some stays and some goes, whatever the share. */
export function keepShare(flow: Flow, share: number): void {
  let room = Math.min(flow.bytes - 1, Math.max(1, Math.floor(flow.bytes * share)))
  const kept: Segment[] = []
  flow.bytes = 0
  for (const segment of flow.segments) {
    const cutsRecord = segment.kind === 'handshake' && room < segment.bytes.length
    if (room <= 0 || cutsRecord) break
    segment.bytes = segment.bytes.subarray(0, room)
    room -= segment.bytes.length
    flow.bytes += segment.bytes.length
    kept.push(segment)
  }
  flow.segments = kept
}

/** The event of a segment that is not data, and so is never split or merged. */
export function eventOfWhole({ kind, bytes }: Segment, { from, to }: Flow): KernelEvent {
  const { id: socket, port, fromPort, by } = to
  if (kind === 'open') return { kind: 'accepted', socket, port, from: from.node.id, fromPort, by }
  if (kind === 'handshake') return { kind, socket, bytes }
  return kind === 'end' ? { kind: 'ended', socket } : { kind: 'failed', socket, error: 'ECONNRESET' }
}
