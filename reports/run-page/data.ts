import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { TRACE_KINDS } from '../../sim/events/trace.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { BakedIn, Cause, Shrunk } from '../../explore/result.ts'
import type { Segment } from '../../explore/playback/segment.ts'
import { explanationOfStory, explanationSentence, needsSentence } from '../failure/cause.ts'
import { operationsInConflict } from '../failure/conflict.ts'
import type { Story } from '../failure/story.ts'
import { Numbering, timelineColumns } from '../timeline/data.ts'
import type { TimelineFile } from '../timeline/data.ts'
import { dataWords, inputWords, outcomeWords } from '../text/data.ts'
import { violationMarker } from '../text/violation-words.ts'
import { count, duration, plural, seedText } from '../text/words.ts'
import { isLeading, roleChange, roleGlyph, roleWords } from '../trace/roles.ts'
import { happenedWords, noteWords, rowWords, tellingOf } from '../trace/row-words.ts'
import { causeEventsOf, sliceWithEvidence } from '../trace/fold.ts'
import type { ExportedRun } from '../exports/exported-run.ts'
import { bandsOf, MAX_BANDS } from './bands.ts'
import type { Band } from './bands.ts'
import { activityOf, type Redactor } from '../activity/readable.ts'
import type { ActivityData } from '../activity/activity-data.ts'
import { withAsyncReasons } from '../failure/async-history.ts'
import { describeMissingFeatures } from '../failure/missing-features.ts'
import { effectiveFaults } from '../failure/readable-story.ts'
import { pageActivityOf } from './activity.ts'
import { type FaultLine, faultLinesOf } from './fault-lines.ts'
import { MAX_DEPTH, MAX_ITEMS, MAX_VALUE_LENGTH } from './state-words.ts'
import { type StateColumns, States } from './states.ts'
import { Texts } from './texts.ts'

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
  /** The operation's return event. It is the invocation for an action of an async node, or if it never returned. */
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
  /** What happened to the operations, and the events that decide it. */
  readonly cause: string
  readonly causeEvents: readonly number[]
  /** The class of fault that the failure needs. */
  readonly needs: string
  /** Names the features that the code looked for and that are not simulated. */
  readonly missing: string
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
export interface RunColumns extends StateColumns {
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
}

export interface PackedRun {
  readonly data: RunPageData
  readonly texts: readonly string[]
  readonly columns: RunColumns
}

/** In a longer run, only the payloads leading up to the failure are included. */
const MAX_BODIES = 200_000
const MAX_COLUMNS = 12

/** Collects the data for a run's HTML report. */
export function runPageData(
  run: ExportedRun,
  insight: Insight,
  /** The node states, which may cover only the later part of the run. */
  captured: Segment | undefined,
  exports: readonly PageExport[],
  /** Masks the credentials of the run, which its readable trace no longer lists. */
  redact: Redactor,
): PackedRun {
  const { trace, story } = run
  const explanation = story && explanationOfStory(story)
  const slice = story && sliceWithEvidence(trace, story.violation, explanation)
  const nodes = new Numbering()
  for (const node of [...(slice?.nodes ?? []), ...trace.nodes]) nodes.of(node)
  const texts = new Texts()
  const end = Math.min(story?.violation.atEvent ?? trace.events.length, trace.events.length)
  const bodiesFrom = Math.max(0, end - MAX_BODIES)
  const events = eventColumns(run, nodes, texts, bodiesFrom)
  const { columns, parts, isWhole } = new States(trace, captured, nodes.names, texts, redact)
  const activity = pageActivityOf(run)
  const bands = bandsOf(trace, (node) => nodes.of(node))
  const telling = tellingOf(trace, story?.violation)
  const roles = trace.events.flatMap((event) => rolesOf(event, nodes))
  // The values of async nodes may go wrong after the action that caused it has returned.
  const violatedRow = trace.asyncNodes === undefined ? slice?.rows.find(({ violated }) => violated) : undefined
  const marked = violatedRow?.events.at(-1)?.number ?? end
  const left = [
    ...(activity === undefined || activity.omitted === 0
      ? []
      : [`${count(activity.omitted)} steps are omitted to limit the size of this report.`]),
    ...(texts.isFull ? ['Some payloads are omitted to limit the size of this report.'] : []),
    ...(bodiesFrom === 0 ? [] : [`Payloads are available from event #${bodiesFrom} on.`]),
    ...(isWhole ? [] : ['Some node states are omitted to limit the size of this report.']),
    ...(bands.length < MAX_BANDS ? [] : [`Only the first ${count(MAX_BANDS)} faults and outages are shaded.`]),
    ...(captured === undefined ? [] : describeCapturedRange(captured, trace)),
  ]
  const data: RunPageData = {
    ...headOf(run),
    ...whyOf(story, insight),
    ...faultsOf(run, insight, redact),
    causeEvents: causeEventsOf(explanation),
    summary: summaryOf(run),
    because: [...reasonsOf(story), ...severalLeaders(roles, end, nodes.names)],
    end: marked,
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
      violated: row.events.some(({ number }) => number === marked),
    })),
    bands,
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

function reasonsOf(story: Story | undefined): readonly string[] {
  if (story === undefined) return []
  const activity = activityOf(story.result?.trace)
  const { because } = (activity?.trace.asyncNodes === undefined ? story : withAsyncReasons(story, activity)).violation
  const unlistedCount = story.violation.operations.length - operationsInConflict(story).length
  return unlistedCount === 0 ? because : [`The conflict has ${plural(unlistedCount, 'more operation')}.`, ...because]
}

function faultsOf(
  { story, played, result, trace }: ExportedRun,
  { required, faultsBefore }: Insight,
  redact: Redactor,
) {
  const plan = story?.plan ?? { ...played.plan, faults: redact(effectiveFaults(played.plan, trace)) }
  const { length } = plan.faults
  return {
    faults: faultLinesOf(plan, result, required),
    faultsAbout:
      faultsBefore === undefined || faultsBefore < length
        ? `(${count(length)} planned)`
        : `(${length} of ${count(faultsBefore)} faults)`,
  }
}

function whyOf(story: Story | undefined, { bakedIn, cause }: Insight) {
  const { violation, plan, result } = story ?? {}
  const isUndisturbed = plan?.faults.length === 0 && plan.scheduling === 'fixed'
  return {
    shape:
      violation === undefined
        ? ''
        : result?.explanation === undefined
          ? violationMarker(violation)
          : violation.property,
    conflict: story === undefined ? [] : operationsInConflict(story).map((parts, index) => cardOf(story, parts, index)),
    cause: (story && explanationSentence(story)) ?? '',
    needs: cause === undefined ? (isUndisturbed ? 'no fault was injected' : '') : needsSentence(cause, result),
    missing: (story && describeMissingFeatures(story)) ?? '',
    odds: {
      futures: bakedIn?.futures ?? 0,
      instants: (bakedIn?.instants ?? []).map(({ atEvent, failing }) => [atEvent, failing] as const),
    },
  }
}

function cardOf({ violation, result }: Story, parts: readonly string[], index: number): ConflictCard {
  const [head = '', times = '', events = '', served = ''] = parts
  const operation = result?.history.find(({ id }) => id === violation.operations[index])
  // The steps of async nodes show no end for an action that returns nothing.
  const end = result?.trace?.asyncNodes === undefined ? operation?.returnedAtEvent : undefined
  return {
    name: `T${index + 1}`,
    words: head.replace(/^T\d+ +/, '').replace('->', '→'),
    about: [`${times.replace('..', ' to ')} s`, events.replace('..', ' to '), served].filter(Boolean).join(' · '),
    event: end ?? operation?.invokedAtEvent ?? 0,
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
    body: events.map(({ body, number }) =>
      body === undefined || number < bodiesFrom ? -1 : texts.of(payloadWords(body)),
    ),
    reason: events.map(({ reason }) => (reason === undefined ? -1 : texts.of(reason))),
    label: events.map(({ label }) => texts.of(label)),
  }
}

function describeCapturedRange({ from, to }: Segment, trace: Trace): readonly string[] {
  if (to < trace.events.length) return [`Node states are available from event #${from} to event #${to}.`]
  return from === 0 ? [] : [`Node states are available from event #${from} on.`]
}

function payloadWords(value: unknown): string {
  const budget = { items: MAX_ITEMS }
  const words = dataWords(value, MAX_DEPTH, budget)
  const isCut = budget.items < 0 || words.length > MAX_VALUE_LENGTH
  return isCut ? `${words.slice(0, MAX_VALUE_LENGTH)} … (the rest is cut)` : words
}
