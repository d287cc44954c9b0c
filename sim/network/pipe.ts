import type { Endpoint, TypeInfo } from './network.ts'

/** One message on a stream. */
export interface Segment {
  /** The message, possibly wrapped in a `Parcel`. */
  readonly body: unknown
  readonly type?: TypeInfo
  readonly sentUs?: number
  readonly luck: number
  readonly bytes: number
  /** Extra latency added by a message rule. */
  readonly delayUs: number
  readonly number: number
  readonly cause: number
  /** When it arrives; known once the connection is up. */
  atUs: number
  /** The part of its latency that is due to bandwidth faults. */
  narrowedUs: number
  clogged: boolean
}

/** One direction of a stream connection, with its in-flight segments in order. */
export interface Pipe {
  readonly line: Line
  readonly from: Endpoint
  readonly to: Endpoint
  /** Unique within the world. */
  readonly key: number
  readonly segments: Segment[]
  /** The total size of `segments`. */
  bytes: number
  lastArrivalUs: number
  /** When the receiver last got a message or a keep-alive. */
  heardUs: number
  /** The number of the queued event that will deliver the next segment, or 0 if there is none. */
  awaited: number
  /** When the pipe stalled on a blocked link, or −1 if it is not stalled. */
  stalledSinceUs: number
  /** Whether no traffic could arrive at the last check. `isWatched` means that a timeout event is queued. */
  isQuiet: boolean
  isWatched: boolean
  /** Closed for writing. The receiver gets `down` after the remaining segments, at `endsAtUs` or later. */
  isEnding: boolean
  endsAtUs: number
  /** Whether the remaining segments have reached the receiver's host and only wait for its process. */
  isHere: boolean
  /** Whether the receiving end is closed. */
  isShut: boolean
}

/** One process's view of its stream to a peer. */
export interface End {
  readonly node: Endpoint
  readonly peer: Endpoint
  /**
   * `new` means that the stream has not been used. During the first attempt (`connecting`), messages are buffered in
   * `kept`. After a failure (`down`), they are dropped.
   */
  status: 'new' | 'connecting' | 'up' | 'down'
  kept: Segment[]
  /** Whether an attempt went to the right address. A later introduction does not change that attempt. */
  hasDialledRight?: boolean
  /** The attempt to reconnect that `hasDialledRight` describes. Otherwise it describes the first attempt. */
  dialledAttempt?: number
  /** The outgoing pipe, while the stream is up. */
  out: Pipe | undefined
  /** The incoming pipe for which the machine has received `up` but not yet `down`. */
  heard: Pipe | undefined
  /** Whether the machine has yet to be notified that its first attempt failed. */
  owesDown: boolean
  /** Incremented whenever pending messages are lost, so that a held message can detect a reconnection. */
  breaks: number
}

/** The stream state of one pair of nodes, across reconnections. */
export interface Line {
  /** Two ends, or one if a node sends to itself. */
  readonly ends: readonly End[]
  /** The pipes of the current connection, and of earlier ones whose end has not been reported yet. */
  pipes: Pipe[]
  /** How often connecting has failed since the last connection. */
  failures: number
  /** When the current connection opened, and how many before it broke soon after opening. */
  upSinceUs?: number
  shortConnections?: number
  /** Whether an end could have opened the current connection on sockets. Always true if the socket rules are enforced. */
  isDialled?: boolean
  /** The number of the latest connection attempt. Events of earlier attempts are ignored. */
  attempt: number
  attemptBeganUs: number
  /** The attempt waits for the link, or for a paused process. */
  isBlocked: boolean
}

/** The direction used to draw the latency of connection attempts. */
export function sidesOf(line: Line): { readonly from: Endpoint; readonly to: Endpoint } {
  const { node: from, peer: to } = line.ends[0]!
  return { from, to }
}

/** Creates an end's outgoing pipe for a new connection. */
export function newPipe(line: Line, { node, peer }: End, key: number, nowUs: number): Pipe {
  return {
    line,
    from: node,
    to: peer,
    key,
    segments: [],
    bytes: 0,
    lastArrivalUs: nowUs,
    heardUs: nowUs,
    awaited: 0,
    stalledSinceUs: -1,
    isQuiet: false,
    isWatched: false,
    isEnding: false,
    endsAtUs: 0,
    isHere: false,
    isShut: false,
  }
}

export function newLine(from: Endpoint, to: Endpoint): Line {
  const ends = from === to ? [newEnd(from, to)] : [newEnd(from, to), newEnd(to, from)]
  return {
    ends,
    pipes: [],
    failures: 0,
    upSinceUs: 0,
    shortConnections: 0,
    isDialled: false,
    attempt: 0,
    attemptBeganUs: 0,
    isBlocked: false,
  }
}

function newEnd(node: Endpoint, peer: Endpoint): End {
  return {
    node,
    peer,
    status: 'new',
    kept: [],
    hasDialledRight: false,
    out: undefined,
    heard: undefined,
    owesDown: false,
    breaks: 0,
  }
}

export function endOf(line: Line, node: Endpoint): End {
  const { ends } = line
  return ends.length === 1 || ends[0]!.node.index === node.index ? ends[0]! : ends[1]!
}

/** Removes the delays caused by bandwidth faults. Segments keep their order, and none is moved before `fromUs`. */
export function passAtOnce(pipe: Pipe, fromUs: number): void {
  let atUs = 0
  for (const segment of pipe.segments) {
    if (segment.narrowedUs > 0) {
      segment.atUs = Math.min(segment.atUs, Math.max(fromUs, segment.atUs - segment.narrowedUs))
      segment.narrowedUs = 0
    }
    segment.atUs = atUs = Math.max(atUs, segment.atUs)
  }
  pipe.lastArrivalUs = atUs
}
