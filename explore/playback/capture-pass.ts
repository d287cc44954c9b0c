import type { TraceEvent, TraceKind } from '../../sim/events/trace.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { type RunObserver, runInTurnsFor, type RunMode } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { StateCapture } from './state-capture.ts'
import { SentData } from './edits.ts'
import { NotesSoFar } from './notes-so-far.ts'
import type { Segment } from './segment.ts'

/** The events of a segment: those after `from`, up to `to` or slightly beyond. */
export interface SegmentRange {
  /** Identifies the segment: it serves the events after this one. */
  readonly place: number
  readonly from: number
  readonly to: number
}

/** Events that run a node's handler, or start or end its process. */
const HANDLED: ReadonlySet<TraceKind> = new Set(['start', 'deliver', 'timer', 'peer-up', 'peer-down', 'crash', 'exit'])

/** Executes a run incrementally and captures selected segments, discarding the rest of the trace. */
export class CapturePass implements RunObserver {
  /** How many events have happened. */
  event = 0
  /** Set when the run ends. It has no trace. */
  result: RunResult | undefined
  /** Called for each event in order. */
  hear: ((event: TraceEvent) => void) | undefined
  private world!: World
  private latest!: readonly TraceEvent[]
  private readonly run: Generator<void, RunResult>
  private readonly notes = new NotesSoFar()
  private readonly sent = new SentData()
  /** The segments to capture, in the order they begin. */
  private ranges: Iterator<SegmentRange> = [][Symbol.iterator]()
  private next: SegmentRange | undefined
  private readonly captures = new Map<SegmentRange, StateCapture>()
  private readonly taken: (range: SegmentRange, segment: Segment) => void

  constructor(
    { scenario, plan, mode }: { readonly scenario: Scenario; readonly plan: RunPlan; readonly mode: RunMode },
    ranges: Iterable<SegmentRange>,
    taken: (range: SegmentRange, segment: Segment) => void,
  ) {
    this.taken = taken
    this.capture(ranges)
    this.run = runInTurnsFor(this, scenario, plan, mode)
  }

  /** Advances the run by a few hundred events. */
  turn(): void {
    if (this.result !== undefined) return
    const { done, value } = this.run.next()
    if (done !== true) return
    for (const [range, capture] of this.captures) this.taken(range, capture.segment())
    this.captures.clear()
    this.result = { ...value, trace: undefined }
  }

  /** Whether this segment is being captured or is next. */
  isAbout({ place }: SegmentRange): boolean {
    return [this.next, ...this.captures.keys()].some((range) => range?.place === place)
  }

  /** Replaces the segments to capture. They must not have started yet. */
  capture(ranges: Iterable<SegmentRange>): void {
    this.captures.clear()
    this.ranges = ranges[Symbol.iterator]()
    this.next = this.ranges.next().value as SegmentRange | undefined
  }

  /** The mean number of collection items in a node's state, not counting nested ones. */
  get itemsOfStates(): number {
    const { nodes } = this.world
    return nodes.reduce((sum, { state }) => sum + itemsIn(state), 0) / nodes.length
  }

  begins(world: World): void {
    this.world = world
    this.latest = world.trace!.events
    this.beginCaptures()
  }

  /** Attributes the node's state to the event that it handled, although its handler may have recorded later events. */
  handled(node: SimulatedNode): void {
    const { latest, event } = this
    let place = latest.length - 1
    while (place >= 0 && latest[place]!.number > event && !isHandling(latest[place]!, node.id)) place--
    const found = latest[place]
    const handling = found !== undefined && found.number > event ? found : undefined
    if (handling?.kind === 'deliver') this.sent.add(handling.body)
    for (const capture of this.captures.values()) capture.take(node, handling?.number ?? this.world.hash.events)
  }

  stepped(): void {
    const before = this.event
    this.event = this.world.hash.events
    if (this.event === before) return
    const latest = this.latest.filter(({ number }) => number > before)
    for (const event of latest) this.hear?.(event)
    for (const event of latest) this.notes.hear(event)
    for (const [range, capture] of this.captures) {
      capture.happened(latest)
      if (this.event < range.to) continue
      this.captures.delete(range)
      this.taken(range, capture.segment())
    }
    this.beginCaptures()
    this.world.forgetTrace()
  }

  private beginCaptures(): void {
    while (this.next !== undefined && this.next.from <= this.event) {
      this.captures.set(this.next, new StateCapture(this.world, this.notes.all, this.sent))
      this.next = this.ranges.next().value as SegmentRange | undefined
    }
  }
}

function isHandling({ kind, node }: TraceEvent, id: string): boolean {
  return node === id && HANDLED.has(kind)
}

const DEEPEST_LIST = 4

/** The number of collection items in a state, not counting nested ones. */
export function itemsIn(value: unknown, depth = 0): number {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return 0
  if (Array.isArray(value)) return value.length
  if (value instanceof Map || value instanceof Set) return value.size
  return depth === DEEPEST_LIST
    ? 0
    : Object.values(value).reduce((sum: number, inner) => sum + itemsIn(inner, depth + 1), 0)
}
