import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Cut } from './cut.ts'
import type { NodeLog } from './follow.ts'
import { numbered, Passages, type Survey } from './survey.ts'

/** An undelivered datagram sent longer than this before the cut counts as lost. */
const DATAGRAM_MS = 1_000
/** Twice the longest delay of a reconnection, after which a sender can repeat a message that broke its stream. */
const RETRY_MS = 2_000
/** A node counts as down if its recording ends more than this long before the cut. */
const SILENCE_MS = 1_000

/** One node's network state at a cut. */
export interface NodeTraffic {
  /** The indices of its sent messages that are still in flight. */
  readonly underWay: ReadonlySet<number>
  /** The indices of its recent stream messages that were lost in a break. */
  readonly lost: ReadonlySet<number>
  /** The streams that it considers up. One is broken if the peer disagrees or is down. */
  readonly streams: readonly { readonly peer: NodeId; readonly isBroken: boolean }[]
}

/** What one end knows of a stream. */
interface StreamEnd {
  readonly status: 'connecting' | 'up' | 'down'
  /** The first event whose messages use the current or pending connection. */
  readonly from: number
  /** The wall-clock time of the last status change. */
  readonly sinceMs: Millis
}

/** The messages and connections between nodes at a cut. */
export class Traffic {
  private readonly survey: Survey
  private readonly cut: Cut
  private readonly heard: ReadonlyMap<NodeId, Passages>

  constructor(survey: Survey, cut: Cut) {
    this.survey = survey
    this.cut = cut
    this.heard = new Map(
      [...survey.logs].map(([self, { heard }]) => [
        self,
        new Passages(heard.filter(({ place }) => place < this.placeOf(self))),
      ]),
    )
  }

  /** Whether the node's process was running at the cut, as far as the recording shows. */
  isRunning(self: NodeId): boolean {
    const log = this.survey.logs.get(self)!
    const count = this.placeOf(self)
    const incarnation = this.incarnationOf(log)
    if (incarnation < 0) return false
    const isOver = count === (log.starts[incarnation + 1] ?? log.wallClocks.length)
    if (log.ends.has(count - 1)) return false
    return !isOver || log.wallClocks[count - 1]! + SILENCE_MS >= this.cut.wallClock
  }

  /** Returns the index of the last incarnation that began before the cut, or −1. */
  incarnationOf(log: NodeLog): number {
    return log.starts.filter((start) => start < this.placeOf(log.self)).length - 1
  }

  of(self: NodeId): NodeTraffic {
    const log = this.survey.logs.get(self)!
    const peers = [...new Set(log.streams.map(({ peer }) => peer))].filter((peer) => this.survey.logs.has(peer))
    const streams = peers.flatMap((peer) => {
      const end = this.endOf(log, peer)
      return end.status === 'up' ? [{ peer, isBroken: peer !== self && this.isBroken(end, self, peer) }] : []
    })
    return { streams, ...this.unreceived(log, new Set(streams.flatMap((one) => (one.isBroken ? one.peer : [])))) }
  }

  private unreceived(log: NodeLog, broken: ReadonlySet<NodeId>): Omit<NodeTraffic, 'streams'> {
    const { self } = log
    const start = log.starts[this.incarnationOf(log)]!
    const wallClock = log.wallClocks[this.placeOf(self) - 1]!
    const ends = new Map<NodeId, StreamEnd>()
    const onStreams = new Map<NodeId, number[]>()
    const others: number[] = []
    const lost = new Set<number>()
    for (const [nth, { passage, nth: nthOfContent }] of numbered(log.sent).entries()) {
      const { peer, place, key, transport } = passage
      if (place >= this.placeOf(self)) break
      const heard = this.heard.get(peer)
      if (heard === undefined || !this.isRunning(peer)) continue
      const isReceived = nthOfContent < heard.places(self, key).length
      if (peer === self || transport !== 'stream') {
        const isRecent = peer === self ? place >= start : log.wallClocks[place]! >= wallClock - DATAGRAM_MS
        if (!isReceived && isRecent) others.push(nth)
        continue
      }
      const end = ends.get(peer) ?? this.endOf(log, peer)
      const ofPeer = onStreams.get(peer) ?? []
      ends.set(peer, end)
      onStreams.set(peer, ofPeer)
      // Streams are ordered, so nothing sent before a received message can still be in flight.
      if (isReceived) ofPeer.length = 0
      else if (end.status !== 'down' && place >= end.from && !broken.has(peer)) ofPeer.push(nth)
      else if (place >= start && log.wallClocks[place]! >= wallClock - RETRY_MS) lost.add(nth)
    }
    return { underWay: new Set([...others, ...[...onStreams.values()].flat()]), lost }
  }

  private endOf(log: NodeLog, peer: NodeId): StreamEnd {
    const start = log.starts[this.incarnationOf(log)]!
    let end: StreamEnd = { status: 'connecting', from: start, sinceMs: 0 }
    for (const { place, peer: other, status } of log.streams) {
      if (place >= this.placeOf(log.self)) break
      if (place < start || other !== peer) continue
      // Messages sent before the first connection are buffered for it. Those sent during a break are lost.
      const from = status === 'up' && end.status === 'connecting' ? end.from : place
      end = { status, from, sinceMs: log.wallClocks[place]! }
    }
    return end
  }

  /** Whether the peer is down, has restarted or has already seen this stream break. */
  private isBroken(end: StreamEnd, self: NodeId, peer: NodeId): boolean {
    if (!this.isRunning(peer)) return true
    const log = this.survey.logs.get(peer)!
    const other = this.endOf(log, self)
    if (other.status === 'down') return true
    return other.status === 'connecting' && log.wallClocks[other.from]! > end.sinceMs
  }

  private placeOf(self: NodeId): number {
    return this.cut.places.get(self)!
  }
}
