import type { Endpoint } from './network.ts'

/** Something said on a stream. */
export interface Segment {
  /** The message, or its parcel. */
  readonly body: unknown
  readonly luck: number
  readonly bytes: number
  /** What a rule adds to its latency. */
  readonly delayUs: number
  readonly number: number
  readonly cause: number
  /** When it arrives; known once the connection is up. */
  atUs: number
  /** How much of that is due to a fault that has made the link narrow. */
  narrowedUs: number
  clogged: boolean
}

/** One direction of one connection: what is under way on it, in order. */
export interface Pipe {
  readonly line: Line
  readonly from: Endpoint
  readonly to: Endpoint
  /** Tells it from all others of its world. */
  readonly key: number
  readonly segments: Segment[]
  /** Of all segments. */
  bytes: number
  lastArrivalUs: number
  /** When its receiver last heard anything on it, a sign of life included. */
  heardUs: number
  /** The event that waits for the next segment's time, by its number; 0 where none does. */
  awaited: number
  /** Since when the next segment has waited for the link to let it pass; −1 where it does not. */
  stalledSinceUs: number
  /** Nothing could come through when this was last looked at; an event waits for the silence to have been too long. */
  isQuiet: boolean
  isWatched: boolean
  /** Nothing more is put in; behind what is left the receiver hears `down`, at `endsAtUs` at the earliest. */
  isEnding: boolean
  endsAtUs: number
  /** All that is left has reached the receiver's host, and waits for its process there. */
  isHere: boolean
  /** Its receiver does not listen any more. */
  isShut: boolean
}

/** What the process of a node knows of its stream to another. */
export interface End {
  readonly node: Endpoint
  readonly peer: Endpoint
  /**
   * `new`: nothing was said, and nobody has connected. `connecting`: until the first attempt has ended what is said is
   * kept. `down`: after a break, or that attempt, it is gone.
   */
  status: 'new' | 'connecting' | 'up' | 'down'
  kept: Segment[]
  /** What it says goes in here while it is up. */
  out: Pipe | undefined
  /** The pipe that its machine listens to: it has heard `up`, and no `down` since. */
  heard: Pipe | undefined
  /** Its first attempt has failed, which its machine is yet to hear. */
  owesDown: boolean
  /** How often what it had said and was under way was lost. */
  breaks: number
}

/** All that there is between two nodes. */
export interface Line {
  /** One only where a node talks to itself. */
  readonly ends: readonly End[]
  /** Of the present connection, and of earlier ones whose end is yet to be heard. */
  pipes: Pipe[]
  /** How often connecting has failed since the last connection. */
  failures: number
  /** The number of the latest attempt: what belongs to an earlier one is void. */
  attempt: number
  attemptBeganUs: number
  /** The attempt waits for the link, or for a paused process. */
  isBlocked: boolean
}

/** From whom to whom its attempts to connect go, for what is drawn about them. */
export function sidesOf(line: Line): { readonly from: Endpoint; readonly to: Endpoint } {
  const { node: from, peer: to } = line.ends[0]!
  return { from, to }
}

/** The pipe of a new connection that a node says things into. */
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
  return { ends, pipes: [], failures: 0, attempt: 0, attemptBeganUs: 0, isBlocked: false }
}

function newEnd(node: Endpoint, peer: Endpoint): End {
  return {
    node,
    peer,
    status: 'new',
    kept: [],
    out: undefined,
    heard: undefined,
    owesDown: false,
    breaks: 0,
  }
}

/** What a node knows of its stream to the other one. */
export function endOf(line: Line, node: Endpoint): End {
  const { ends } = line
  return ends.length === 1 || ends[0]!.node.index === node.index ? ends[0]! : ends[1]!
}

/** What a fault of bandwidth has held up arrives from this moment on, in order, unless it is due earlier. */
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
