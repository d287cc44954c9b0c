import { isOfProgram, type Trace, type TraceEvent } from '../../sim/events/trace.ts'
import type { Operation } from '../../checks/history.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { executeRun, type RunMode } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type SegmentRange, CapturePass } from './capture-pass.ts'
import type { CapturedMessage, NodeFrame, Segment } from './segment.ts'

/** The number of events that one segment serves. */
const EVENTS_PER_SEGMENT = 10_000
/** A segment also holds this many earlier events, for displaying recent history. */
const EVENTS_BEFORE = 200
/** Segments kept in memory, across all playbacks. */
const MAX_SEGMENTS = 6
/** Capturing compares a node's whole state after every event, so segments are shorter where states are large. */
const MAX_ITEMS_PER_SEGMENT = 1_000_000
const MIN_EVENTS_PER_SEGMENT = 400
const MAX_FRAMES = 8

export interface PlaybackOptions {
  /** The event that will be viewed first. */
  readonly event?: number
  /** Lets several playbacks share one memory limit. */
  readonly cache?: SegmentCache
  readonly eventsPerSegment?: number
  /** Encodes and decodes every message. */
  readonly wire?: boolean
}

/**
 * Gives random access to the state of a run after any event.
 *
 *     const playback = new Playback(scenario, plan)
 *     const { nodes, messages, operations, broken } = playback.at(412)
 *
 * Only a few segments are kept in memory. Others are captured on demand by repeating the run. `isAtHand` reports
 * whether an event is cached, and `bring` loads it incrementally.
 */
export class Playback {
  readonly plan: RunPlan
  /** The result of running to the end, even past violations. It has no trace. */
  readonly result: RunResult
  private readonly scenario: Scenario
  private readonly cache: SegmentCache
  private eventsPerSegment: number
  private readonly mode: RunMode
  /** Cached, because several views request the same frame. */
  private readonly frames = new Map<number, Frame>()
  /** Kept so that later segments can be captured without restarting the run. */
  private pass: CapturePass | undefined
  private hasPrograms = false
  private trace: Trace | undefined

  constructor(scenario: Scenario, plan: RunPlan, options: PlaybackOptions = {}) {
    const { event = 0, cache = new SegmentCache(), eventsPerSegment = cache.eventsPerSegment, wire = false } = options
    this.scenario = scenario
    this.plan = plan
    this.cache = cache
    this.eventsPerSegment = eventsPerSegment
    // Continue after a violation, so that the user can see its consequences.
    this.mode = { keepGoing: true, wire }
    this.result = this.carryOut([this.rangeFor(event)])
  }

  /** The number of events. Frames range from 0, before the first event, to this number. */
  get length(): number {
    return this.result.events
  }

  /**
   * The whole trace if the run has Node.js programs, whose traffic cannot be decoded from a segment alone. The first call
   * repeats the run.
   */
  programTrace(): Trace | undefined {
    if (!this.hasPrograms) return undefined
    return (this.trace ??= executeRun(this.scenario, this.plan, { ...this.mode, trace: true }).trace)
  }

  /** The state after an event, including the outputs of its handler. */
  at(event: number): Frame {
    const known = this.frames.get(event)
    if (known !== undefined) return known
    const frame = this.frameAt(event)
    if (this.frames.size >= MAX_FRAMES) this.frames.clear()
    this.frames.set(event, frame)
    return frame
  }

  private frameAt(event: number): Frame {
    const segment = this.segmentAt(event)
    const operations = this.result.history.filter(({ id, invokedAtEvent, returnedAtEvent }) => {
      return id >= 0 && invokedAtEvent! <= event && (returnedAtEvent ?? Infinity) > event
    })
    return {
      event,
      atMs: (segment.event(event)?.atUs ?? 0) / 1000,
      nodes: segment.nodesAt(event),
      messages: segment.messagesAt(event),
      operations,
      broken: this.result.violations.filter(({ atEvent }) => (atEvent ?? this.length) <= event),
    }
  }

  /** An event by its number; undefined if the run has none. */
  event(number: number): TraceEvent | undefined {
    return number < 1 || number > this.length ? undefined : this.segmentAt(number).event(number)
  }

  /** Up to `maxCount` events, ending with `event`. */
  eventsUpTo(event: number, maxCount: number): readonly TraceEvent[] {
    const { events, from } = this.segmentAt(event)
    return events.slice(Math.max(0, event - from - maxCount), event - from)
  }

  /** Yields events up to `event`, including all whose notes describe the nodes' current status. */
  *notesUpTo(event: number): Generator<TraceEvent> {
    const { past, events, from } = this.segmentAt(event)
    yield* past
    for (let place = 0; place < event - from; place++) yield events[place]!
  }

  isAtHand(event: number): boolean {
    return this.cache.has(this, this.rangeFor(event).place)
  }

  /** Does one slice of the work of loading an event's segment. Returns true once it is cached. */
  bring(event: number): boolean {
    const range = this.rangeFor(event)
    if (this.cache.has(this, range.place)) return true
    // A jump is usually followed by steps back, which must not have to repeat the run at once.
    const earlier = this.rangeFor(event - Math.min(EVENTS_BEFORE, this.eventsPerSegment / 2))
    this.passFor(this.cache.has(this, earlier.place) ? range : earlier).turn()
    return this.cache.has(this, range.place)
  }

  private passFor(range: SegmentRange): CapturePass {
    const { pass } = this
    if (pass?.isAbout(range) === true) return pass
    if (pass !== undefined && pass.event <= range.from) pass.capture(this.rangesFrom(range))
    else this.pass = this.startPass(this.rangesFrom(range))
    return this.pass!
  }

  /** Does one slice of the work of prefetching nearby segments. Returns true once they are cached. */
  prepare(event: number): boolean {
    const margin = this.eventsPerSegment / 4
    const near = [event + margin, event - margin].find(
      (other) => other > 0 && other <= this.length && !this.isAtHand(other),
    )
    return near === undefined || this.bring(near)
  }

  /** Searches forwards or backwards for the nearest matching event, yielding between slices. Returns its number. */
  *find(event: number, by: 1 | -1, matches: (event: TraceEvent) => boolean): Generator<void, number | undefined> {
    const segment = this.segmentAt(event)
    for (let number = event + by; segment.event(number) !== undefined; number += by)
      if (matches(segment.event(number)!)) return number
    if (by === 1 ? segment.to >= this.length : segment.from === 0) return undefined
    let found: number | undefined
    const pass = this.startPass([])
    pass.hear = (happened) => {
      const isWanted = by === 1 ? happened.number > event && found === undefined : happened.number < event
      if (isWanted && matches(happened)) found = happened.number
    }
    while (pass.result === undefined && (by === 1 ? found === undefined : pass.event < event)) {
      pass.turn()
      yield
    }
    return found
  }

  private segmentAt(event: number): Segment {
    while (!this.bring(event));
    return this.cache.get(this, this.rangeFor(event).place)!
  }

  private carryOut(ranges: Iterable<SegmentRange>): RunResult {
    const pass = this.startPass(ranges, this.scenario)
    pass.hear = (event) => (this.hasPrograms ||= isOfProgram(event))
    while (pass.result === undefined) pass.turn()
    if (pass.result.events > EVENTS_PER_SEGMENT) {
      const fitting = Math.max(MIN_EVENTS_PER_SEGMENT, Math.floor(MAX_ITEMS_PER_SEGMENT / pass.itemsOfStates))
      this.cache.eventsPerSegment = this.eventsPerSegment = Math.min(this.eventsPerSegment, fitting)
    }
    return pass.result
  }

  /** Violations do not affect the run, so later passes can skip the properties. */
  private startPass(ranges: Iterable<SegmentRange>, scenario = withoutProperties(this.scenario)): CapturePass {
    return new CapturePass({ scenario, plan: this.plan, mode: this.mode }, ranges, (range, segment) =>
      this.cache.put(this, range.place, segment),
    )
  }

  private rangeFor(event: number): SegmentRange {
    return this.range(Math.max(0, Math.ceil(event / this.eventsPerSegment) - 1) * this.eventsPerSegment)
  }

  private *rangesFrom({ place }: SegmentRange): Generator<SegmentRange> {
    for (let next = place; ; next += this.eventsPerSegment) yield this.range(next)
  }

  /** The range extends 10% past the segment, to include the arrival of its in-flight messages. */
  private range(place: number): SegmentRange {
    const { eventsPerSegment } = this
    return {
      place,
      from: Math.max(0, place - EVENTS_BEFORE),
      to: place + Math.ceil(1.1 * eventsPerSegment),
    }
  }
}

function withoutProperties(scenario: Scenario): Scenario {
  return { ...scenario, properties: () => [] }
}

/** A least-recently-used cache of segments, shared between playbacks. */
export class SegmentCache {
  /** The length that suited the last playback, and so probably suits its branches. */
  eventsPerSegment = EVENTS_PER_SEGMENT
  private readonly segments = new Map<string, Segment>()
  private readonly playbacks = new WeakMap<Playback, number>()
  private known = 0

  has(playback: Playback, place: number): boolean {
    return this.segments.has(this.nameOf(playback, place))
  }

  get(playback: Playback, place: number): Segment | undefined {
    const name = this.nameOf(playback, place)
    const found = this.segments.get(name)
    if (found !== undefined) this.keep(name, found)
    return found
  }

  put(playback: Playback, place: number, segment: Segment): void {
    this.keep(this.nameOf(playback, place), segment)
    const [oldest] = this.segments.keys()
    if (this.segments.size > MAX_SEGMENTS) this.segments.delete(oldest!)
  }

  private keep(name: string, segment: Segment): void {
    this.segments.delete(name)
    this.segments.set(name, segment)
  }

  private nameOf(playback: Playback, place: number): string {
    const number = this.playbacks.get(playback) ?? ++this.known
    this.playbacks.set(playback, number)
    return `${number} ${place}`
  }
}

/** The world after one event. */
export interface Frame {
  readonly event: number
  readonly atMs: number
  readonly nodes: readonly NodeFrame[]
  readonly messages: readonly CapturedMessage[]
  /** The pending client operations. */
  readonly operations: readonly Operation[]
  /** The violations so far. */
  readonly broken: readonly Violation[]
}
