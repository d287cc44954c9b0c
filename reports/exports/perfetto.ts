import type { NodeId } from '../../sim/machine/machine.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { dataWords, inputWords } from '../text/data.ts'
import { kindWords } from '../text/fault-words.ts'
import { happenedWords, noteWords, tellingOf } from '../trace/row-words.ts'
import { violationOf } from './exported-run.ts'
import type { Exported, ExportedRun } from './exported-run.ts'

/** An event of the Trace Event Format; times are in microseconds. */
interface ChromeEvent {
  readonly ph: 'M' | 'X' | 's' | 'f' | 'b' | 'e' | 'i'
  readonly name: string
  readonly pid: number
  readonly tid: number
  readonly ts?: number
  readonly [field: string]: unknown
}

/** The process id for events that belong to no single node. */
const WORLD = 0
const THREAD = 1

/**
 * A trace for Perfetto (ui.perfetto.dev) and chrome://tracing: a process for each node and in it a slice for each
 * event, an arrow for each message, and operations and faults as bars of their own.
 */
export function perfettoTrace(run: ExportedRun): Exported {
  return { text: chunks(run) }
}

function* chunks(run: ExportedRun): Generator<string> {
  yield '{"displayTimeUnit":"ms","traceEvents":[\n'
  let separator = ''
  for (const event of chromeEvents(run)) {
    yield `${separator}${JSON.stringify(event)}`
    separator = ',\n'
  }
  yield '\n]}\n'
}

function* chromeEvents(run: ExportedRun): Generator<ChromeEvent> {
  const { trace, scenario } = run
  const nodes = [...new Set([...trace.nodes, ...trace.events.flatMap(({ node }) => node ?? [])])]
  const pids = new Map(nodes.map((node, index) => [node, index + 1]))
  const names = [`${scenario}: faults`, ...nodes]
  for (const [pid, name] of names.entries()) {
    yield { ph: 'M', name: 'process_name', pid, tid: THREAD, args: { name } }
    yield { ph: 'M', name: 'process_sort_index', pid, tid: THREAD, args: { sort_index: pid } }
    yield { ph: 'M', name: 'thread_name', pid, tid: THREAD, args: { name: 'events' } }
  }
  yield* slices(run, pids)
  yield* operations(run, pids)
  yield* faults(run)
  const violation = violationOf(run)
  if (violation === undefined) return
  const ts = Number.isFinite(violation.atMs) ? violation.atMs * 1000 : (trace.events.at(-1)?.atUs ?? 0)
  const args = { summary: violation.summary, because: violation.because }
  yield { ph: 'i', s: 'g', name: `VIOLATED ${violation.property}`, cat: 'violation', pid: WORLD, tid: THREAD, ts, args }
}

/** A slice for each event, and an arrow to it from the one in which its message was sent. */
function* slices(run: ExportedRun, pids: ReadonlyMap<NodeId, number>): Generator<ChromeEvent> {
  const telling = tellingOf(run.trace, violationOf(run))
  const placed = new Map<number, Pick<ChromeEvent, 'pid' | 'tid' | 'ts'>>()
  for (const { event, ts, dur } of side(run.trace.events)) {
    const pid = event.node === undefined ? WORLD : pids.get(event.node)!
    const place = { pid, tid: THREAD, ts }
    placed.set(event.number, place)
    const notes = noteWords(event)
    const args = {
      event: event.number,
      ...(event.peer === undefined ? {} : { peer: event.peer }),
      ...(event.cause > 0 ? { cause: event.cause } : {}),
      ...(event.reason === undefined ? {} : { reason: event.reason }),
      ...(event.body === undefined ? {} : { body: dataWords(event.body) }),
      ...(notes === '' ? {} : { notes }),
    }
    yield { ph: 'X', name: happenedWords(event, telling) || event.kind, cat: event.kind, ...place, dur, args }
    const from = placed.get(event.cause)
    if (event.kind !== 'deliver' || from === undefined) continue
    // Keyed by category, name and id: a message that comes twice needs two arrows.
    const arrow = { name: 'message', cat: 'message', id: event.number }
    yield { ph: 's', ...arrow, ...from }
    yield { ph: 'f', bp: 'e', ...arrow, ...place }
  }
}

/** Divides a microsecond among a node's simultaneous events, because arrows attach to slices by timestamp. */
function* side(
  events: readonly TraceEvent[],
): Generator<{ readonly event: TraceEvent; readonly ts: number; readonly dur: number }> {
  const key = ({ node, atUs }: TraceEvent): string => `${atUs} ${node ?? ''}`
  const counts = new Map<string, number>()
  for (const event of events) counts.set(key(event), (counts.get(key(event)) ?? 0) + 1)
  const before = new Map<string, number>()
  for (const event of events) {
    const place = before.get(key(event)) ?? 0
    before.set(key(event), place + 1)
    const dur = 1 / counts.get(key(event))!
    yield { event, ts: event.atUs + place * dur, dur }
  }
}

function* operations({ result, trace }: ExportedRun, pids: ReadonlyMap<NodeId, number>): Generator<ChromeEvent> {
  const endUs = trace.events.at(-1)?.atUs ?? 0
  for (const { id, process, input, output, outcome, reason, invokedAtMs, returnedAtMs } of result.history) {
    const bar = { name: inputWords(input), cat: 'operation', id, pid: pids.get(process) ?? WORLD, tid: THREAD }
    const fromUs = invokedAtMs * 1000
    yield { ph: 'b', ...bar, ts: fromUs, args: { operation: id } }
    const ts = Math.max(fromUs, Number.isFinite(returnedAtMs) ? returnedAtMs * 1000 : endUs)
    yield {
      ph: 'e',
      ...bar,
      ts,
      args: { outcome, ...(reason === undefined ? {} : { reason }), answer: dataWords(output) },
    }
  }
}

function* faults({ trace }: ExportedRun): Generator<ChromeEvent> {
  const endUs = trace.events.at(-1)?.atUs ?? 0
  const ends = new Map(
    trace.events.flatMap((event) => (event.kind === 'heal' ? [[event.fault, event.atUs] as const] : [])),
  )
  for (const { kind, fault, atUs, label } of trace.events) {
    if (kind !== 'fault' || fault === undefined) continue
    const bar = { name: kindWords(label), cat: 'fault', id: fault, pid: WORLD, tid: THREAD }
    yield { ph: 'b', ...bar, ts: atUs }
    yield { ph: 'e', ...bar, ts: Math.max(atUs, ends.get(fault) ?? endUs) }
  }
}
