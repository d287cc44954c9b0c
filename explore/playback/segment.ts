import type { NodeId, PlainData, Tagged } from '../../sim/machine/machine.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { lastUpTo, type DeltaLog } from './delta-log.ts'

/**
 * A captured range of events with the state after each. Stepping takes microseconds. Frames are plain data and must not
 * be mutated, because consecutive frames usually share their unchanged fields.
 */
export class Segment {
  /** The segment begins right after this event. */
  readonly from: number
  readonly events: readonly TraceEvent[]
  /** From before the segment, the latest event for each node and kind of note. */
  readonly past: readonly TraceEvent[]
  private readonly logs: readonly NodeLog[]
  private readonly spans: MessageSpans

  constructor(from: number, data: SegmentData) {
    this.from = from
    this.events = data.events
    this.past = data.past
    this.logs = data.logs
    this.spans = new MessageSpans(data.events, data.leftOver)
  }

  get to(): number {
    return this.from + this.events.length
  }

  event(number: number): TraceEvent | undefined {
    return this.events[number - this.from - 1]
  }

  /** The nodes that have started by this event, in order of creation. */
  nodesAt(event: number): readonly NodeFrame[] {
    return this.logs.flatMap((log) => frameOf(log, event) ?? [])
  }

  /** The messages in flight after an event, in sending order. */
  messagesAt(event: number): readonly CapturedMessage[] {
    return this.spans.at(event)
  }

  /** The events that changed a node, in ascending order. */
  changesOf(node: NodeId): readonly number[] {
    return this.logs.find(({ id }) => id === node)?.log.events ?? []
  }

  /** The frame of a single node, or undefined before its first start. */
  nodeAt(node: NodeId, event: number): NodeFrame | undefined {
    const log = this.logs.find(({ id }) => id === node)
    return log === undefined ? undefined : frameOf(log, event)
  }
}

/** The captured data of a segment. */
export interface SegmentData {
  readonly events: readonly TraceEvent[]
  readonly past: readonly TraceEvent[]
  readonly logs: readonly NodeLog[]
  /** The messages still in flight at its end. */
  readonly leftOver: readonly CapturedMessage[]
}

function frameOf({ id, role, log }: NodeLog, event: number): NodeFrame | undefined {
  const record = log.at(event) as NodeRecord | undefined
  if (record === undefined) return undefined
  const { timers, ...rest } = record
  const armed = [...timers].map(([name, atUs]) => ({ name, atMs: atUs / 1000 }))
  return { id, role, changedAt: log.events[lastUpTo(log.events, event)]!, ...rest, timers: armed }
}

export interface NodeFrame extends Omit<NodeRecord, 'timers'> {
  readonly id: NodeId
  readonly role: string
  /** The event that last changed the node. */
  readonly changedAt: number
  /** In the order they were first armed. */
  readonly timers: readonly { readonly name: string; readonly atMs: number }[]
}

/** The captured state of a node. */
export interface NodeRecord {
  readonly up: boolean
  readonly paused: boolean
  /** The number of times that the node has started. */
  readonly incarnation: number
  /** Whether a sync is in progress and holding back the node's later output. */
  readonly syncing: boolean
  /** The nodes that its messages cannot currently reach. */
  readonly cutOffFrom: readonly NodeId[]
  /** The deadline of each timer, in microseconds of global time. */
  readonly timers: ReadonlyMap<string, number>
  /** Undefined while the node is down. */
  readonly state: PlainData
}

export interface NodeLog {
  readonly id: NodeId
  readonly role: string
  readonly log: DeltaLog
}

/** An in-flight message and its eventual outcome. */
export interface CapturedMessage {
  /** The message's sequence number, which a duplicate shares. */
  readonly number: number
  readonly from: NodeId
  readonly to: NodeId
  readonly message: Tagged
  /** The event that sent it. */
  readonly saidAt: number
  /** The event that delivers or drops it. Undefined if that is beyond the end of the run or segment. */
  readonly ends: TraceEvent | undefined
}

/** The sending and ending event of each message, in typed arrays because every step scans them. */
class MessageSpans {
  private readonly ending: readonly TraceEvent[]
  private readonly leftOver: readonly CapturedMessage[]
  private readonly saidAt: Int32Array
  private readonly endedAt: Int32Array

  constructor(events: readonly TraceEvent[], leftOver: readonly CapturedMessage[]) {
    this.ending = events.filter(({ kind }) => kind === 'deliver' || kind === 'drop')
    this.leftOver = leftOver
    this.saidAt = Int32Array.from(this.ending, ({ cause }) => cause)
    this.endedAt = Int32Array.from(this.ending, ({ number }) => number)
  }

  at(event: number): readonly CapturedMessage[] {
    const found = this.leftOver.filter(({ saidAt }) => saidAt <= event)
    for (let place = lastUpTo(this.endedAt, event) + 1; place < this.endedAt.length; place++) {
      if (this.saidAt[place]! > event) continue
      const ends = this.ending[place]!
      const { message: number, peer, node, body, cause } = ends
      found.push({ number: number!, from: peer!, to: node!, message: body as Tagged, saidAt: cause, ends })
    }
    return found.sort((a, b) => a.number - b.number)
  }
}
