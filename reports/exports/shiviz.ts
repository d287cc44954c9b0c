import type { NodeId } from '../../sim/machine/machine.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { causalGraph } from '../trace/causality.ts'
import { happenedWords, noteWords, tellingOf } from '../trace/row-words.ts'
import { eventsFor, inOneLine, violationOf } from './exported-run.ts'
import type { Exported, ExportedRun } from './exported-run.ts'

/** How ShiViz reads each line. */
const PARSER = '(?<host>\\S+) (?<clock>\\{.*?\\}) t=(?<t>\\d+) (?<event>.*)'
/** ShiViz draws all events at once, and becomes unusably slow beyond this. */
const MAX_EVENTS = 5000
/** The host name for events that belong to no single node. */
const WORLD = 'faults'

/** A vector clock: how many events of each host are in the past. Never changed, so that many events can share it. */
type Clock = ReadonlyMap<string, number>

/**
 * Exports a ShiViz log (bestchai.bitbucket.io/shiviz): the parser expression, an empty delimiter, and one line per
 * event with its vector clock. Clocks count only exported events, so they have no gaps. A lost message is attributed to
 * its sender, since the receiver never saw it.
 */
export function shivizLog(run: ExportedRun): Exported {
  const { events, remark } = eventsFor('ShiViz', run, MAX_EVENTS)
  return { text: lines(run, new Set(events)), remark }
}

function* lines(run: ExportedRun, chosen: ReadonlySet<TraceEvent>): Generator<string> {
  const { trace } = run
  const telling = tellingOf(trace, violationOf(run))
  const names = hostNames([...trace.nodes, ...trace.events.flatMap(({ node, peer }) => [node ?? WORLD, peer ?? WORLD])])
  yield `${PARSER}\n\n`
  for (const { event, host, clock } of stamped(run, chosen)) {
    const own = names.get(host)!
    const others = [...clock].map(([other, value]) => `${JSON.stringify(names.get(other))}:${value}`)
    const notes = noteWords(event)
    const words = inOneLine(`${happenedWords(event, telling)}${notes === '' ? '' : `; ${notes}`} #${event.number}`)
    yield `${own} {${others.join(',')}} t=${event.atUs} ${words}\n`
  }
}

function* stamped(
  { trace }: ExportedRun,
  chosen: ReadonlySet<TraceEvent>,
): Generator<{ readonly event: TraceEvent; readonly host: NodeId; readonly clock: Clock }> {
  const graph = causalGraph(trace)
  const clocks = new Map<TraceEvent, Clock>()
  const last = new Map<NodeId, Clock>()
  const faults = new Map<number, Clock>()
  for (const event of trace.events) {
    const host = hostOf(event)
    const cause = graph.causeOf(event)
    const faultClock = event.kind === 'crash' && event.fault !== undefined ? faults.get(event.fault) : undefined
    let clock = merged(last.get(host), merged(cause && clocks.get(cause), faultClock))
    if (chosen.has(event)) {
      clock = new Map(clock).set(host, (clock.get(host) ?? 0) + 1)
      yield { event, host, clock }
    }
    clocks.set(event, clock)
    last.set(host, clock)
    if (event.kind === 'fault' && event.fault !== undefined) faults.set(event.fault, clock)
  }
}

function hostOf({ kind, node, peer }: TraceEvent): NodeId {
  return (kind === 'drop' || kind === 'duplicate' ? peer : node) ?? WORLD
}

const NOTHING: Clock = new Map()

/** Merges two clocks, reusing one that dominates the other. In a long run, nearly all events share a few clocks. */
function merged(left: Clock = NOTHING, right: Clock = NOTHING): Clock {
  if (left === right || holds(left, right)) return left
  if (holds(right, left)) return right
  const both = new Map(left)
  for (const [host, value] of right) both.set(host, Math.max(value, both.get(host) ?? 0))
  return both
}

function holds(clock: Clock, other: Clock): boolean {
  if (other.size > clock.size) return false
  for (const [host, value] of other) if ((clock.get(host) ?? 0) < value) return false
  return true
}

/** Unique host names without whitespace, which would end the name in the log. */
function hostNames(nodes: readonly NodeId[]): ReadonlyMap<NodeId, string> {
  const names = new Map<NodeId, string>()
  const taken = new Set<string>()
  for (const node of new Set(nodes)) {
    const plain = node.replace(/[\s\p{Cc}\p{Cs}"\\{}]/gu, '_') || '_'
    let name = plain
    for (let number = 2; taken.has(name); number++) name = `${plain}_${number}`
    taken.add(name)
    names.set(node, name)
  }
  return names
}
