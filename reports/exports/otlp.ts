import type { NodeId } from '../../sim/machine/machine.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { inputWords } from '../text/data.ts'
import { causalGraph } from '../trace/causality.ts'
import type { CausalGraph } from '../trace/causality.ts'
import { happenedWords, noteWords, tellingOf } from '../trace/row-words.ts'
import type { Telling } from '../trace/row-words.ts'
import { jsonValue, violationOf } from './exported-run.ts'
import type { Exported, ExportedRun } from './exported-run.ts'
import { activityOf } from '../activity/readable.ts'
import { groupsOf, hasProblem, stepText } from '../activity/step.ts'

/** The start of virtual time, matching the nodes' wall clocks. */
const EPOCH_MS = 1_700_000_000_000n

const KIND = { internal: 1, server: 2, client: 3 } as const
const STATUS = { unset: 0, ok: 1, error: 2 } as const

interface Attribute {
  readonly key: string
  readonly value: { readonly stringValue: string } | { readonly intValue: string }
}

interface Link {
  readonly traceId: string
  readonly spanId: string
}

interface Span extends Link {
  readonly parentSpanId?: string
  readonly name: string
  readonly kind: number
  readonly startTimeUnixNano: string
  readonly endTimeUnixNano: string
  readonly attributes: readonly Attribute[]
  readonly events?: readonly object[]
  readonly links?: readonly Link[]
  readonly status: { readonly code: number; readonly message?: string }
}

/**
 * Exports OTLP JSON for OpenTelemetry tools such as Jaeger and Grafana Tempo. Each node is a resource, each client
 * operation a trace, and each resulting message a span from sending to arrival or loss. A duplicate is linked to the
 * original.
 */
export function otlpTraces(run: ExportedRun): Exported {
  return { text: chunks(run) }
}

function* chunks(run: ExportedRun): Generator<string> {
  const spans = new Map<NodeId, Span[]>()
  const add = (node: NodeId, span: Span): void => {
    const own = spans.get(node)
    if (own === undefined) spans.set(node, [span])
    else own.push(span)
  }
  const graph = causalGraph(run.trace)
  const operationOf = operationsOf(run, graph)
  for (const { id, process, input, outcome, reason, invokedAtMs, returnedAtMs } of run.result.history) {
    const end = Math.max(invokedAtMs, Number.isFinite(returnedAtMs) ? returnedAtMs : run.result.virtualMs)
    add(process, {
      traceId: traceId(run, id),
      spanId: rootId(id),
      name: inputWords(input) || 'operation',
      kind: KIND.client,
      startTimeUnixNano: nanoseconds(invokedAtMs * 1000),
      endTimeUnixNano: nanoseconds(end * 1000),
      attributes: [text('petrel.outcome', outcome), whole('petrel.operation', id)],
      status: outcome === 'ok' ? { code: STATUS.ok } : { code: STATUS.error, message: reason ?? outcome },
    })
  }
  const telling = tellingOf(run.trace, violationOf(run))
  const arrived = new Map<string, Link>()
  for (const [event, operation] of operationOf) {
    if (event.kind !== 'deliver' && event.kind !== 'drop') continue
    const span = spanOf(run, event, operation, { graph, operationOf, telling, arrived })
    add(event.node ?? event.peer ?? 'unknown', span)
  }
  if (run.played.scenario.scripted === true) for (const [node, span] of stepSpans(run)) add(node, span)
  yield '{"resourceSpans":[\n'
  let separator = ''
  for (const [node, own] of spans) {
    const resource = { attributes: [text('service.name', node), text('service.namespace', run.scenario)] }
    yield `${separator}${JSON.stringify({ resource, scopeSpans: [{ scope: { name: 'petrel' }, spans: own }] })}`
    separator = ',\n'
  }
  yield '\n]}\n'
}

/** One trace for a script test, with a span for each request, statement and message. Everything else is an event. */
function* stepSpans(run: ExportedRun): Generator<readonly [NodeId, Span]> {
  const steps = (activityOf(run.trace)?.steps ?? []).filter(({ isRoutine }) => isRoutine !== true)
  const root = { traceId: traceId(run, -1), spanId: rootId(-1) }
  const statusOf = (message: string | undefined): Span['status'] =>
    message === undefined ? { code: STATUS.unset } : { code: STATUS.error, message }
  const events: object[] = []
  for (const [index, group] of groupsOf(steps, (step) => step.group ?? step).entries()) {
    const first = group.find(({ kind }) => kind === 'request' || kind === 'statement') ?? group[0]!
    const { node = 'test', to, title, source, sentUs, atUs } = first
    if (to === undefined) {
      events.push({ timeUnixNano: nanoseconds(atUs), name: `${node} ${stepText(first)}` })
      continue
    }
    yield [
      node,
      {
        traceId: root.traceId,
        spanId: `e${hex(index, 15)}`,
        parentSpanId: root.spanId,
        name: title,
        kind: KIND.client,
        startTimeUnixNano: nanoseconds(Math.min(sentUs ?? atUs, atUs)),
        endTimeUnixNano: nanoseconds(first.isAwaited === true ? run.result.virtualMs * 1000 : group.at(-1)!.atUs),
        attributes: [
          text('server.address', to),
          ...(source === undefined
            ? []
            : [text('code.file.path', source.file), whole('code.line.number', source.line)]),
        ],
        events: group.map((step) => ({ timeUnixNano: nanoseconds(step.atUs), name: stepText(step) })),
        status: statusOf(group.find(hasProblem)?.problem),
      },
    ]
  }
  const times = { startTimeUnixNano: nanoseconds(0), endTimeUnixNano: nanoseconds(run.result.virtualMs * 1000) }
  const status = statusOf(violationOf(run)?.summary)
  yield ['test', { ...root, ...times, name: run.scenario, kind: KIND.internal, attributes: [], events, status }]
}

interface Around {
  readonly graph: CausalGraph
  readonly operationOf: ReadonlyMap<TraceEvent, number>
  readonly telling: Telling
  /** The first arrival of each message. */
  readonly arrived: Map<string, Link>
}

function spanOf(run: ExportedRun, event: TraceEvent, operation: number, around: Around): Span {
  const { graph, operationOf, telling, arrived } = around
  const ids = { traceId: traceId(run, operation), spanId: hex(event.number, 16) }
  const cause = graph.causeOf(event)
  const key = JSON.stringify([event.cause, event.peer, event.node, event.label, event.body ?? null], jsonValue)
  const first = event.kind === 'deliver' ? arrived.get(key) : undefined
  if (event.kind === 'deliver' && first === undefined) arrived.set(key, ids)
  const notes = noteWords(event)
  return {
    ...ids,
    parentSpanId: parentOf(cause, operation, graph, operationOf),
    name: happenedWords(event, telling) || event.kind,
    kind: KIND.server,
    startTimeUnixNano: nanoseconds(Math.min(cause?.atUs ?? event.atUs, event.atUs)),
    endTimeUnixNano: nanoseconds(event.atUs),
    attributes: [
      whole('petrel.event', event.number),
      ...(event.peer === undefined ? [] : [text('petrel.from', event.peer)]),
    ],
    ...(notes === '' ? {} : { events: [{ timeUnixNano: nanoseconds(event.atUs), name: notes }] }),
    ...(first === undefined ? {} : { links: [first] }),
    status: event.kind === 'drop' ? { code: STATUS.error, message: event.reason ?? 'lost' } : { code: STATUS.unset },
  }
}

/** Returns the span of the operation's nearest causally preceding message, or else the operation's own span. */
function parentOf(
  cause: TraceEvent | undefined,
  operation: number,
  graph: CausalGraph,
  operationOf: ReadonlyMap<TraceEvent, number>,
): string {
  for (let event = cause; event !== undefined && operationOf.get(event) === operation; event = graph.causeOf(event)) {
    if (event.kind === 'deliver') return hex(event.number, 16)
    const before = graph.causeOf(event)
    if (before !== undefined && before.number >= event.number) break
  }
  return rootId(operation)
}

/** Maps each event to the pending operation that caused it. */
function operationsOf({ trace }: ExportedRun, graph: CausalGraph): ReadonlyMap<TraceEvent, number> {
  const found = new Map<TraceEvent, number>()
  /** The events in which a client invoked an operation. Their messages belong to it, whatever caused the event. */
  const asking = new Map<TraceEvent, number>()
  const ended = new Set<number>()
  for (const event of trace.events) {
    const cause = graph.causeOf(event)
    const operation = event.operation ?? (cause && (asking.get(cause) ?? found.get(cause)))
    if (operation === undefined || ended.has(operation)) continue
    found.set(event, operation)
    if (event.kind === 'invoke' && cause !== undefined) asking.set(cause, operation)
    if (event.kind === 'return') ended.add(operation)
  }
  return found
}

function traceId({ result }: ExportedRun, operation: number): string {
  return `${result.traceHash.padStart(16, '0').slice(-16)}${rootId(operation)}`
}

/** An operation's span id, which cannot collide with event numbers. Operation ids may be negative. */
function rootId(operation: number): string {
  return `f${hex(operation < 0 ? 2 ** 50 - operation : operation, 15)}`
}

function hex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, '0')
}

function nanoseconds(us: number): string {
  return String(EPOCH_MS * 1_000_000n + BigInt(Math.round(us * 1000)))
}

function text(key: string, value: string): Attribute {
  return { key, value: { stringValue: value } }
}

function whole(key: string, value: number): Attribute {
  return { key, value: { intValue: String(value) } }
}
