import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { TRACE_KINDS } from '../../sim/events/trace.ts'
import type { NodeId, PlainData } from '../../sim/machine/machine.ts'
import type { BakedIn, Cause, Shrunk } from '../../explore/result.ts'
import type { Segment } from '../../explore/playback/segment.ts'
import { causeSentence, explanationSentence } from '../failure/cause.ts'
import { operationsInConflict } from '../failure/conflict.ts'
import type { Story } from '../failure/story.ts'
import { Numbering, timelineColumns } from '../timeline/data.ts'
import type { TimelineFile } from '../timeline/data.ts'
import { dataWords, inputWords, outcomeWords } from '../text/data.ts'
import { startOf } from '../failure/fault-section.ts'
import { faultWords } from '../text/fault-words.ts'
import { describeNetworkNoise } from '../text/network-words.ts'
import { violationMarker } from '../text/violation-words.ts'
import { count, duration, moment, plural, seedText } from '../text/words.ts'
import { isLeading, roleChange, roleGlyph, roleWords } from '../trace/roles.ts'
import { happenedWords, noteWords, rowWords, tellingOf } from '../trace/row-words.ts'
import { sliceOf } from '../trace/slice.ts'
import type { ExportedRun } from '../exports/exported-run.ts'
import { bandsOf } from './bands.ts'
import type { Band } from './bands.ts'
import { activityOf, redactorOf } from '../activity/readable.ts'
import { type ActivityData, activityData } from '../activity/activity-data.ts'
import { isRecord } from '../../sim/machine/records.ts'

/** The results of analysing a failure with additional runs. */
export interface Insight {
  readonly bakedIn?: BakedIn | undefined
  readonly required?: Shrunk['required'] | undefined
  readonly cause?: Cause | undefined
  /** The number of faults before shrinking. */
  readonly faultsBefore?: number | undefined
}

/** A role change. `leads` is 1 for a leader role. */
export type RoleTaken = readonly [event: number, node: number, glyph: string, words: string, leads: 0 | 1]

export interface ConflictCard {
  readonly name: string
  readonly words: string
  readonly about: string
  /** The operation's return event, or its invocation if it never returned. */
  readonly event: number
}

export interface FaultLine {
  readonly time: string
  readonly words: string
  readonly proof: string
  /** The event at which the fault began, or 0 if it never did. */
  readonly event: number
}

export interface StoryRow {
  readonly events: readonly number[]
  readonly words: string
  readonly violated: boolean
}

export interface PageExport {
  readonly name: string
  readonly file: string
  readonly reader: string
  /** Undefined if it would make the page too large. */
  readonly text?: string | undefined
  readonly remark?: string | undefined
}

/** The page's data, apart from the event columns. */
export interface RunPageData {
  readonly title: string
  readonly verdict: 'ok' | 'violated' | 'unknown'
  readonly summary: string
  readonly shape: string
  readonly expected: string | undefined
  readonly actual: string | undefined
  readonly source: string | undefined
  /** Defined for Node.js programs. */
  readonly activity: ActivityData | undefined
  readonly because: readonly string[]
  readonly conflict: readonly ConflictCard[]
  readonly replay: string
  readonly token: string
  readonly figures: readonly string[]
  readonly faults: readonly FaultLine[]
  readonly faultsAbout: string
  readonly cause: string
  readonly odds: { readonly futures: number; readonly instants: readonly (readonly [event: number, failing: number])[] }
  /** The event that is marked as the violation; the last one of a run that passed. */
  readonly end: number
  readonly kinds: readonly string[]
  readonly nodes: readonly string[]
  /** The scenario role of each node, such as `server` or `client`. */
  readonly parts: readonly string[]
  /** The nodes that the diagram shows initially. */
  readonly shown: readonly number[]
  readonly story: readonly StoryRow[]
  readonly bands: readonly Band[]
  readonly roles: readonly RoleTaken[]
  readonly timeline: TimelineFile
  readonly exports: readonly PageExport[]
  /** Notices about data that was omitted from the page. */
  readonly left: readonly string[]
}

/** The events and state changes in columnar form. */
export interface RunColumns {
  /** Microseconds. */
  readonly at: readonly number[]
  readonly kind: readonly number[]
  readonly node: readonly number[]
  readonly peer: readonly number[]
  readonly cause: readonly number[]
  readonly operation: readonly number[]
  /** Indexes into `texts`, or −1 for none. */
  readonly words: readonly number[]
  readonly body: readonly number[]
  readonly reason: readonly number[]
  readonly label: readonly number[]
  /** For each state change: the node, event, field and new value, which is −1 if the field was removed. */
  readonly stateNode: readonly number[]
  readonly stateEvent: readonly number[]
  readonly stateField: readonly number[]
  readonly stateValue: readonly number[]
}

export interface PackedRun {
  readonly data: RunPageData
  readonly texts: readonly string[]
  readonly columns: RunColumns
}

/** Longer payloads and fields are truncated. `petrel replay` can show them in full. */
const LONGEST_BODY = 5000
const MAX_ITEMS = 300
/** Limits the total text, so that a browser can still open the page. */
const MAX_CHARACTERS = 100_000_000
/** In a longer run, only the payloads leading up to the failure are included. */
const MAX_BODIES = 200_000
const MAX_STATE_CHANGES = 2_000_000
const MAX_COLUMNS = 12

/** Collects the data for a run's HTML report. */
export function runPageData(
  run: ExportedRun,
  insight: Insight,
  /** The node states, which may cover only the later part of the run. */
  captured: Segment | undefined,
  exports: readonly PageExport[],
): PackedRun {
  const { trace, story } = run
  const slice = story && sliceOf(trace, story.violation)
  const nodes = new Numbering()
  for (const node of [...(slice?.nodes ?? []), ...trace.nodes]) nodes.of(node)
  const texts = new Texts()
  const end = Math.min(story?.violation.atEvent ?? trace.events.length, trace.events.length)
  const bodiesFrom = Math.max(0, end - MAX_BODIES)
  const events = eventColumns(run, nodes, texts, bodiesFrom)
  const { columns, parts, isWhole } = stateColumns(captured, nodes.names, texts, trace)
  const decoded = activityOf(trace)
  const finding = story?.violation.finding
  const focus = story?.findingView?.focus
  const activity =
    decoded &&
    activityData(
      decoded,
      story?.violation,
      story?.plan?.faults,
      finding && focus && ((rows) => focus(rows, decoded, finding)),
    )
  const telling = tellingOf(trace, story?.violation)
  const roles = trace.events.flatMap((event) => rolesOf(event, nodes))
  const left = [
    ...(activity === undefined || activity.omitted === 0
      ? []
      : [`${count(activity.omitted)} steps are omitted to limit the size of this report.`]),
    ...(texts.isFull ? ['Some payloads are omitted to limit the size of this report.'] : []),
    ...(bodiesFrom === 0 ? [] : [`Payloads are available from event #${bodiesFrom} on.`]),
    ...(isWhole ? [] : ['Some node states are omitted to limit the size of this report.']),
    ...(captured === undefined ? [] : describeCapturedRange(captured, trace)),
  ]
  const data: RunPageData = {
    ...headOf(run),
    ...whyOf(story, insight),
    summary: summaryOf(run),
    because: [...(story?.violation.because ?? []), ...severalLeaders(roles, end, nodes.names)],
    end: slice?.rows.find(({ violated }) => violated)?.events.at(-1)?.number ?? end,
    expected: story?.violation.expected,
    actual: story?.violation.actual,
    source: story?.violation.source?.replace(/^.*[\\/]/, ''),
    activity,
    kinds: TRACE_KINDS,
    nodes: nodes.names,
    parts,
    shown: (slice?.nodes ?? trace.nodes).slice(0, MAX_COLUMNS).map((node) => nodes.of(node)),
    story: (slice?.rows ?? []).map((row) => ({
      events: row.events.map(({ number }) => number),
      words: rowWords(row, telling),
      violated: row.violated,
    })),
    bands: bandsOf(trace, (node) => nodes.of(node)),
    roles,
    timeline: timelineOf(run),
    exports,
    left,
  }
  return { data, texts: texts.all, columns: { ...events, ...columns } }
}

function headOf({ scenario, seed, result, story, token }: ExportedRun) {
  const bug = story?.bug === undefined ? '' : ` --bug ${story.bug}`
  const { ok, fail, info } = result.operations
  return {
    title: `${scenario}${bug}`,
    verdict: result.verdict,
    replay: story?.replay ?? `npx petrel replay ${story?.token ?? token}`,
    token: story?.token ?? token,
    figures: [
      `seed ${seedText(seed)}`,
      plural(result.events, 'event'),
      `${duration(result.virtualMs)} of virtual time`,
      ...(ok + fail + info === 0 ? [] : [plural(ok + fail + info, 'operation')]),
      ...(story?.codeHash === undefined ? [] : [`code ${story.codeHash}`]),
    ],
  }
}

function summaryOf({ story, result }: ExportedRun): string {
  // The page's title already names the test or the property.
  if (
    story !== undefined &&
    (story.violation.source !== undefined || violationMarker(story.violation) === story.violation.property)
  )
    return story.violation.summary
  if (story !== undefined) return `${story.violation.property}: ${story.violation.summary}`
  return result.verdict === 'unknown' ? `Inconclusive: ${result.reason ?? 'a checker gave up'}` : 'Every property held.'
}

function whyOf(story: Story | undefined, { bakedIn, required, cause, faultsBefore }: Insight) {
  const { violation, plan, result } = story ?? {}
  const events = result?.trace?.events ?? []
  const began = new Map(
    events.flatMap(({ kind, fault, number }) => (kind === 'fault' && fault !== undefined ? [[fault, number]] : [])),
  )
  const faults = [...(plan?.faults ?? [])].sort((a, b) => a.atMs - b.atMs || a.id - b.id)
  const noise = describeNetworkNoise(plan, result).map((words): FaultLine => ({
    time: 'always',
    words,
    proof: '',
    event: 0,
  }))
  return {
    shape:
      violation === undefined
        ? ''
        : result?.explanation === undefined
          ? violationMarker(violation)
          : violation.property,
    conflict: story === undefined ? [] : operationsInConflict(story).map((parts, index) => cardOf(story, parts, index)),
    faults: noise.concat(
      faults.map((fault): FaultLine => {
        const proven = required?.find((one) => one.fault === fault.id)
        const proof = proven === undefined ? '' : `without it ${proven.pass} of ${proven.of} runs pass`
        // A script test's fault has another id in the trace than in the plan.
        const event =
          (fault.kind === 'choice'
            ? events.find(({ atUs }) => atUs >= Math.round(fault.atMs * 1000))?.number
            : began.get(fault.id)) ?? 0
        return { time: moment(startOf(fault, { result })), words: faultWords(fault, '→'), proof, event }
      }),
    ),
    faultsAbout:
      faultsBefore === undefined || faultsBefore < faults.length
        ? ''
        : `(${faults.length} of ${count(faultsBefore)} faults)`,
    cause:
      (story && explanationSentence(story)) ??
      (cause === undefined
        ? plan?.faults.length === 0 && plan.scheduling === 'fixed'
          ? 'no fault was injected'
          : ''
        : causeSentence(cause)),
    odds: {
      futures: bakedIn?.futures ?? 0,
      instants: (bakedIn?.instants ?? []).map(({ atEvent, failing }) => [atEvent, failing] as const),
    },
  }
}

function cardOf({ violation, result }: Story, parts: readonly string[], index: number): ConflictCard {
  const [head = '', times = '', events = '', served = ''] = parts
  const operation = result?.history.find(({ id }) => id === violation.operations[index])
  return {
    name: `T${index + 1}`,
    words: head.replace(/^T\d+ +/, '').replace('->', '→'),
    about: [`${times.replace('..', ' to ')} s`, events.replace('..', ' to '), served].filter(Boolean).join(' · '),
    event: operation?.returnedAtEvent ?? operation?.invokedAtEvent ?? 0,
  }
}

/** The role change that an event causes. A crash or exit gives the role `down`. */
function rolesOf(event: TraceEvent, nodes: Numbering): RunPageData['roles'] {
  if (event.kind === 'crash' || event.kind === 'exit') return [[event.number, nodes.of(event.node!), '✕', 'down', 0]]
  const role = event.node === undefined ? undefined : roleChange(event)
  if (role === undefined && event.kind === 'start') return [[event.number, nodes.of(event.node!), '', '', 0]]
  return role === undefined
    ? []
    : [[event.number, nodes.of(event.node!), roleGlyph(role), roleWords(role), isLeading(role) ? 1 : 0]]
}

/** Points out simultaneous leaders, a common cause of failures. */
function severalLeaders(roles: readonly RoleTaken[], end: number, nodes: readonly string[]): readonly string[] {
  const last = new Map<number, RoleTaken>()
  for (const role of roles) if (role[0] <= end) last.set(role[1], role)
  const leading = [...last.values()].filter(([, , , , leads]) => leads === 1)
  if (leading.length < 2) return []
  const names = leading.map(([event, node, , words]) => `${nodes[node]} (${words}, since #${event})`)
  return [`At that moment ${names.slice(0, -1).join(', ')} and ${names.at(-1)} are leaders at the same time`]
}

function timelineOf({ result, story, scenario }: ExportedRun): TimelineFile {
  const history = result.history.filter(({ id }) => id >= 0)
  const rowOf = new Map(history.map(({ id }, row) => [id, row]))
  const core = (story?.violation.operations ?? []).flatMap((id) => rowOf.get(id) ?? [])
  const violations =
    story === undefined ? [] : [{ core, stuck: -1, attempts: [], property: '', summary: '', because: [], remarks: [] }]
  return {
    ...timelineColumns(history, (operation) => `${inputWords(operation.input)} ${outcomeWords(operation, '→')}`),
    name: scenario,
    model: '',
    verdict: result.verdict,
    about: '',
    timed: true,
    violations,
    orders: [],
    remarks: [],
  }
}

function eventColumns({ trace, story }: ExportedRun, nodes: Numbering, texts: Texts, bodiesFrom: number) {
  const { events } = trace
  const telling = tellingOf(trace, story?.violation)
  const nodeNumber = (node: NodeId | undefined): number => (node === undefined ? -1 : nodes.of(node))
  return {
    at: events.map(({ atUs }) => atUs),
    kind: events.map(({ kind }) => TRACE_KINDS.indexOf(kind)),
    node: events.map(({ node }) => nodeNumber(node)),
    peer: events.map(({ peer }) => nodeNumber(peer)),
    cause: events.map(({ cause }) => cause),
    operation: events.map(({ operation }) => operation ?? -1),
    words: events.map((event) => {
      const notes = noteWords(event)
      return texts.of(`${happenedWords(event, telling)}${notes === '' ? '' : `; ${notes}`}`)
    }),
    body: events.map(({ body, number }) => (body === undefined || number < bodiesFrom ? -1 : texts.of(long(body)))),
    reason: events.map(({ reason }) => (reason === undefined ? -1 : texts.of(reason))),
    label: events.map(({ label }) => texts.of(label)),
  }
}

function describeCapturedRange({ from, to }: Segment, trace: Trace): readonly string[] {
  if (to < trace.events.length) return [`Node states are available from event #${from} to event #${to}.`]
  return from === 0 ? [] : [`Node states are available from event #${from} on.`]
}

/** A row for each field that changed, node by node. */
function stateColumns(segment: Segment | undefined, nodes: readonly NodeId[], texts: Texts, trace: Trace) {
  const redact = redactorOf(trace)
  const columns = {
    stateNode: [] as number[],
    stateEvent: [] as number[],
    stateField: [] as number[],
    stateValue: [] as number[],
  }
  const add = (node: number, event: number, field: string, value: number): void => {
    columns.stateNode.push(node)
    columns.stateEvent.push(event)
    columns.stateField.push(texts.of(field))
    columns.stateValue.push(value)
  }
  const parts = nodes.map(() => '')
  if (segment === undefined) return { columns, parts, isWhole: true }
  for (const [number, node] of nodes.entries()) {
    let known: { readonly [field: string]: PlainData } = {}
    const shown = new Map<string, number>()
    for (const event of segment.changesOf(node)) {
      if (columns.stateNode.length > MAX_STATE_CHANGES) return { columns, parts, isWhole: false }
      const frame = segment.nodeAt(node, event)
      if (frame === undefined) continue
      parts[number] = frame.role
      const now = frame.up ? fieldsOf(redact(frame.state)) : {}
      for (const [field, value] of Object.entries(now)) {
        if (known[field] === value && shown.has(field)) continue
        const text = texts.of(long(value))
        if (shown.get(field) !== text) add(number, event, field, text)
        shown.set(field, text)
      }
      for (const field of shown.keys()) {
        if (field in now) continue
        shown.delete(field)
        add(number, event, field, -1)
      }
      known = now
    }
    // The last captured values must not stand for those of later events.
    if (segment.to < trace.events.length) for (const field of shown.keys()) add(number, segment.to + 1, field, -1)
  }
  return { columns, parts, isWhole: true }
}

function fieldsOf(state: PlainData): { readonly [field: string]: PlainData } {
  return isRecord(state) ? ({ ...state } as { readonly [field: string]: PlainData }) : { state }
}

function long(value: unknown): string {
  const words = dataWords(value, 7, { items: MAX_ITEMS })
  return words.length <= LONGEST_BODY ? words : `${words.slice(0, LONGEST_BODY)}…`
}

/** Interns strings, and rejects long ones once the size limit is reached. */
class Texts {
  isFull = false
  private characters = 0
  private readonly numbering = new Numbering()

  get all(): readonly string[] {
    return this.numbering.names
  }

  of(text: string): number {
    const before = this.numbering.names.length
    if (this.isFull && text.length > 100) return -1
    const number = this.numbering.of(text)
    if (number === before) this.characters += text.length
    if (this.characters > MAX_CHARACTERS) this.isFull = true
    return number
  }
}
