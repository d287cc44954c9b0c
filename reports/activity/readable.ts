import { type AsyncNodesTrace, isTcp, isOfProgram, type Trace, type TraceEvent } from '../../sim/events/trace.ts'
import { Secrets } from './secrets.ts'
import { type Step, stepText } from './step.ts'
import { stepsOf } from './steps.ts'
import { binaryPreview, hexDump } from './binary.ts'
import { type Change, changesOf } from './changes.ts'
import { weighDeployedSteps } from './deployed.ts'

const MAX_LINE_LENGTH = 400
const MAX_DETAIL_LENGTH = 8000
/** An ORM names every column, which leaves no room for the table and the condition. The details keep the list. */
const LONG_COLUMN_LIST = /\b(select) (?:(?!\b(?:from|select)\b)[\w"`., ]){120,}(?=from )/gi

/** A run of Node.js programs, decoded and with credentials masked. */
export interface Activity {
  readonly steps: readonly Step[]
  /** The same events without raw bytes, each described by its steps. */
  readonly trace: Trace
  readonly secrets: Secrets
  /** How the run differs from the one without faults. Empty if that is not known. */
  readonly changes: readonly Change[]
  readonly baselineEndUs: number
}

const activities = new WeakMap<Trace, Activity | undefined>()

/** Undefined if the run used no sockets or files of Node.js and has no test body. */
export function activityOf(trace: Trace | undefined): Activity | undefined {
  if (trace === undefined) return undefined
  if (!activities.has(trace)) {
    const activity = trace.asyncNodes !== undefined || trace.events.some(isOfProgram) ? decode(trace) : undefined
    activities.set(trace, activity).set(activity?.trace ?? trace, activity)
  }
  return activities.get(trace)
}

/** The trace as reports may show it. */
export function readableTrace(trace: Trace): Trace {
  const readable = activityOf(trace)?.trace
  if (readable !== undefined || !trace.secrets?.size) return readable ?? trace
  return { ...trace, events: redactorOf(trace)(trace.events), secrets: undefined }
}

/** An event as reports may show it, given the whole trace of its run. */
export function readableEvent(trace: Trace | undefined, event: TraceEvent): TraceEvent {
  return activityOf(trace)?.trace.events[event.number - 1] ?? event
}

export type Redactor = <Data>(data: Data) => Data

/** Returns a function that masks the credentials of this run in a text or in plain data. */
export function redactorOf(trace: Trace | undefined): Redactor {
  const secrets = activityOf(trace)?.secrets ?? (trace?.secrets?.size ? new Secrets(trace.secrets) : undefined)
  return (data) => (secrets === undefined ? data : secrets.redactData(data))
}

function decode(trace: Trace): Activity {
  const secrets = new Secrets(trace.secrets)
  const own = redactedSteps(trace, secrets)
  const changes = trace.baseline === undefined ? [] : changesOf(own, redactedSteps(trace.baseline, secrets))
  const marks = new Map(changes.flatMap(({ step, kind }) => (kind === 'missing' ? [] : [[step, kind] as const])))
  const steps = own.map((step) => (marks.has(step) ? { ...step, change: marks.get(step) } : step))
  const texts = new Map<number, string[]>()
  for (const step of steps) {
    if (['log', 'process', 'fault', 'operation', 'phase'].includes(step.kind)) continue
    if (!texts.has(step.event)) texts.set(step.event, [])
    texts.get(step.event)!.push(stepText(step))
  }
  const events = trace.events.map(({ io: _io, ...event }): TraceEvent => {
    const { label, reason, notes } = event
    const description = texts.get(event.number)?.join('; ')
    const body = isTcp(event) ? (event.body as { error?: string } | undefined)?.error : event.body
    return { ...event, ...secrets.redactData({ label, reason, notes, body }), description }
  })
  return {
    steps,
    secrets,
    changes,
    baselineEndUs: trace.baseline?.events.at(-1)?.atUs ?? 0,
    trace: {
      ...trace,
      events,
      secrets: undefined,
      baseline: undefined,
      asyncNodes: trace.asyncNodes && redactedAsyncNodes(trace.asyncNodes, secrets),
    },
  }
}

function redactedAsyncNodes(
  { values, actions, missing = [], subject }: AsyncNodesTrace,
  secrets: Secrets,
): AsyncNodesTrace {
  return {
    values: values.map((value) => ({ ...value, text: secrets.redact(value.text) })),
    actions: new Map([...actions].map(([id, text]) => [id, secrets.redact(text)])),
    decoded: new Map(),
    missing: missing.map((name) => secrets.redact(name)),
    subject,
  }
}

function redactedSteps(trace: Trace, secrets: Secrets): readonly Step[] {
  const all = stepsOf(trace, secrets)
  const raw = trace.isDeployed === true ? weighDeployedSteps(all) : all
  for (const value of trace.asyncNodes?.storedSecrets ?? []) secrets.learnStored(value)
  // A first pass finds the credentials, which may appear without a name before they appear with one.
  for (const event of trace.events) secrets.redactData(event.body)
  for (const step of raw) redacted(step, secrets)
  return raw.map((step) => redacted(step, secrets))
}

/** Texts are cut only after masking, so that the start of a credential cannot remain. */
function redacted(step: Step, secrets: Secrets): Step {
  const line = (text: string | undefined) =>
    text && cut(secrets.redact(text).replace(/\s+/g, ' ').trim(), MAX_LINE_LENGTH)
  const binary = step.binary && secrets.redact(step.binary)
  const details = binary === undefined ? step.details : [...step.details!, ['Bytes', hexDump(binary)] as const]
  return {
    ...step,
    binary,
    title: line(step.kind === 'statement' ? step.title.replaceAll(LONG_COLUMN_LIST, '$1 ... ') : step.title)!,
    path: line(step.path),
    preview: binary === undefined ? line(step.preview) : binaryPreview(binary),
    failure: line(step.failure),
    result: line(step.result),
    problem: line(step.problem),
    source: step.source && { ...step.source, code: secrets.redactData(step.source.code) },
    details: details
      ?.filter(([, text]) => text !== '')
      .map(([title, text]) => [title, cut(secrets.redact(text), MAX_DETAIL_LENGTH)]),
  }
}

function cut(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength)}... (truncated)`
}
