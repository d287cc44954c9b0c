/** Chooses the steps that explain a failure of async nodes. */
import type { Violation } from '../../checks/verdict.ts'
import {
  type AsyncNodesTrace,
  containsUnique,
  findCrash,
  NODE_STORAGE_PATH,
  type Trace,
  type TraceEvent,
} from '../../sim/events/trace.ts'
import { rankedRows, type Row } from '../activity/selection.ts'
import { SWITCHING_PROTOCOLS } from '../../sim/protocols/http-lines.ts'
import { groupsOf, hasProblem, type Step } from '../activity/step.ts'
import { moment, plural } from '../text/words.ts'
import { foldCopies, groupCopies, MAX_COPIES } from './async-copies.ts'
import type { Activity } from '../activity/readable.ts'

/** The ranks of `rankedRows` are above these. */
const RANKS = { deciding: -3, related: -2, hidden: Infinity }
const MAX_TIMES_LISTED = 3
/** Before a violation, these last notes show what the invariant saw. */
const LAST_NOTES = 3
/** Two tabs that each take a lock, read, write and release it need about this many rows. */
const LAST_TAB_STEPS = 14
/** A longer document would fill pages of the report. React's server components send theirs as `text/x-component`. */
const DOCUMENT_PAYLOAD = { type: /^content-type: *text\/(?:html|x-component)\b/im, maxLength: 1000, shownLength: 120 }
/** A script or a style sheet is the same in every run, so its beginning is enough to recognize it. */
const CODE_PAYLOAD = {
  type: /^content-type: *(?:text\/css|(?:text|application)\/(?:x-)?javascript)\b/im,
  maxLength: 60,
  shownLength: 40,
}

/** Ranks the steps. Messages keep their payloads, and say what value they gave their receiver. */
export function asyncRows({ steps, trace }: Activity, violation: Violation | undefined): readonly Row[] {
  const asyncNodes = trace.asyncNodes!
  const ranked = rankedRows(foldWrites(foldHandshakes(steps), trace), violation)
  const changes = attributeChanges(ranked, asyncNodes)
  const rows = ranked.flatMap((row) => reword(row, asyncNodes, changes.get(row)) ?? [])
  const firstEvent = rows.find(
    (row) => row.isRoutine !== true && ['operation', 'fault', 'process'].includes(row.kind),
  )?.event
  const isSetup = (row: Row): boolean => row.event < (firstEvent ?? 0) && !hasProblem(row) && row.kind !== 'browser'
  for (const row of rows.filter(isSetup)) row.rank = RANKS.hidden
  const relevant = rows.filter((row) => !isSetup(row) && row.isRoutine !== true)
  const isPlain = (row: Row): boolean =>
    isMessage(row) && row.result === undefined && !hasProblem(row) && !mentions(row, asyncNodes.subject)
  for (const copies of groupCopies(relevant, isPlain)) rankCopies(copies, asyncNodes.subject, rows.length)
  for (const note of rows.filter(({ kind }) => kind === 'log').slice(-LAST_NOTES)) note.rank = RANKS.related
  const tabSteps = rows.filter(({ kind, rank }) => kind === 'browser' && rank !== RANKS.hidden)
  for (const step of tabSteps.slice(-LAST_TAB_STEPS)) step.rank = RANKS.related
  const bystanders = findBystanders(rows, violation?.nodes)
  for (const row of rows) if (bystanders.has(row.node) || bystanders.has(row.to)) row.rank += 2 * rows.length
  return rows
}

/** Ranks rows that are alike, none worse than `worstRank` unless another stands for it. */
function rankCopies(copies: readonly Row[], subject: string | undefined, worstRank: number): void {
  const isDeciding = (row: Row): boolean =>
    row.kind === 'operation' || row.kind === 'fault' || (isMessage(row) && row.result !== undefined)
  const others = copies.filter((row) => !isDeciding(row))
  const mayFold = ({ kind, type }: Row): boolean => kind !== 'process' || type === 'navigation'
  const isRepetitive = others.length > MAX_COPIES && mayFold(others[0]!)
  const folded = isRepetitive ? foldCopies(others) : undefined
  for (const row of copies) {
    const isRelated = mentions(row, subject)
    // A retry of the value in question may be the bug, but one heartbeat stands for all.
    const isEarlyRetry = (isRelated || row.kind === 'connection') && others.indexOf(row) < MAX_COPIES
    delete row.repeats
    Object.assign(row, folded?.get(row))
    if (isDeciding(row)) row.rank = RANKS.deciding
    else if (folded?.has(row) === false && !isEarlyRetry) row.rank = RANKS.hidden
    else if (isRelated || row.isLost === true) row.rank = RANKS.related
    else row.rank = Math.min(row.rank, worstRank)
  }
}

/** The nodes that only followed along: the violation does not name them, and they neither acted, failed nor served. */
function findBystanders(rows: readonly Row[], nodes: readonly string[] = []): ReadonlySet<string | undefined> {
  const isCall = ({ kind }: Row): boolean => kind === 'request' || kind === 'connection'
  const callers = new Set(nodes.length === 0 ? [] : rows.filter(isCall).map(({ node }) => node))
  for (const node of nodes) callers.delete(node)
  for (const row of rows) {
    if (isCall(row)) callers.delete(row.to)
    if (row.kind === 'operation' || row.kind === 'browser' || hasProblem(row)) callers.delete(row.node)
    if (hasProblem(row)) callers.delete(row.to)
  }
  return callers
}

/** Gives each change of a replica to the last message of its event, because the value was read after all of them. */
function attributeChanges(rows: readonly Row[], { values }: AsyncNodesTrace): ReadonlyMap<Row, string> {
  const arrivals = rows.filter((row) => isMessage(row) && row.isLost !== true)
  const lastArrivals = new Map(arrivals.map((row) => [JSON.stringify([row.event, row.to]), row]))
  return new Map(
    values.flatMap(({ event, node, text }) => {
      const row = lastArrivals.get(JSON.stringify([event, node]))
      return row === undefined ? [] : [[row, `${node} = ${text}`] as const]
    }),
  )
}

/** Replaces the request and the response of each completed upgrade with one step. */
function foldHandshakes(steps: readonly Step[]): readonly Step[] {
  const upgrades = steps.filter(({ status, isLost }) => status === SWITCHING_PROTOCOLS && isLost !== true)
  const upgraded = new Set(upgrades.map(({ group }) => group))
  const pairOf = ({ node, to }: Step): string => JSON.stringify([node, to].sort())
  const numbered = new Set(steps.filter(({ socket }) => (socket?.number ?? 0) > 1).map(pairOf))
  return steps.flatMap((original): readonly Step[] => {
    const { socket, path } = original
    const step = { ...original, showsSocket: socket !== undefined && numbered.has(pairOf(original)) }
    if (!upgraded.has(step.group)) return [step]
    if (step.kind !== 'request') return []
    const { number, stillOpen } = socket!
    const title = number > 1 ? 'connects again' : 'connects'
    const open = stillOpen.map((earlier) => `#${earlier}`).join(' and ')
    const problem =
      stillOpen.length === 0 ? step.problem : `${open} ${stillOpen.length === 1 ? 'is' : 'are'} still open`
    return [{ ...step, kind: 'connection', title, preview: path === '/' ? '' : path, problem, details: [] }]
  })
}

/** Shows each write of `node.storage` as one step, which says when the write became durable. */
function foldWrites(steps: readonly Step[], trace: Trace): readonly Step[] {
  const syncs = findSyncs(steps, trace)
  return steps.flatMap((step): readonly Step[] => {
    if (step.kind !== 'file' || step.path !== NODE_STORAGE_PATH) return [step]
    if (step.type === 'sync' && step.problem === undefined) return []
    if (step.type === 'discard') return [{ ...step, title: 'loses' }]
    if (step.type !== 'append') return [step]
    const sync = syncs.get(step)
    const title = sync === undefined ? 'starts to store' : `stores (until ${moment(sync.atUs / 1000)})`
    return [{ ...step, title }]
  })
}

/**
 * The event at which each write of `node.storage` was certainly durable. Each write starts a sync, which covers the
 * earlier writes too. The trace tells only the instant at which a sync began, so the second write of an instant counts
 * as durable once two syncs of that instant or a later one have ended.
 */
export function findSyncs(steps: readonly Step[], { events }: Trace): ReadonlyMap<Step, TraceEvent> {
  const writes = steps.filter(({ type, path }) => type === 'append' && path === NODE_STORAGE_PATH)
  const syncs = events.filter(({ kind }) => kind === 'synced')
  const crashes = events.filter(({ kind }) => kind === 'crash')
  const durable = new Map<Step, TraceEvent>()
  for (const together of groupsOf(writes, ({ node, atUs }) => JSON.stringify([node, atUs]))) {
    const { node, atUs, event } = together[0]!
    const end = findCrash(crashes, node, event)?.number ?? Infinity
    const covering = syncs.filter(
      (sync) => sync.node === node && sync.number < end && events[sync.cause - 1]!.atUs >= atUs,
    )
    for (const [index, sync] of covering.slice(0, together.length).entries()) durable.set(together[index]!, sync)
  }
  return durable
}

/** Returns undefined for a step that adds nothing. */
function reword(row: Row, { actions }: AsyncNodesTrace, change: string | undefined): Row | undefined {
  if (row.kind === 'operation') {
    const title = actions.get(row.operation!) ?? 'joins'
    if (row.result === undefined) return { ...row, title }
    return row.result === 'ok' || row.result === 'null' ? undefined : { ...row, title: `${title} ends` }
  }
  if (row.type === 'recovery') return undefined
  if (!isMessage(row)) return row
  const title = row.type === 'frame' ? '' : row.title
  return {
    ...row,
    title,
    preview: previewOf(row),
    result: change ?? row.result,
    remark: undefined,
    isWhole: true,
  }
}

/** The whole payload of a message, or the beginning of a document, a script or a style sheet. */
function previewOf(row: Row): string | undefined {
  const payload = payloadOf(row)
  if (payload === undefined || row.kind !== 'response') return payload
  const headers = (row.details ?? []).filter(([name]) => name.endsWith(' headers'))
  const limit = [CODE_PAYLOAD, DOCUMENT_PAYLOAD].find(({ type }) => headers.some(([, text]) => type.test(text)))
  if (limit === undefined || payload.length <= limit.maxLength) return payload
  return `${payload.slice(0, limit.shownLength)}... (${payload.length} characters)`
}

export function isMessage({ kind }: Step): boolean {
  return kind === 'message' || kind === 'request' || kind === 'response'
}

/** The preview of a step is cut, so this takes the text from its details. */
function payloadOf({ details = [], preview }: Step): string | undefined {
  const whole = details.find(([name]) => name === 'Message' || name.endsWith(' body'))?.[1]
  return whole?.replaceAll(/\s+/g, ' ').trim() ?? preview
}

export function mentions(step: Step, subject: string | undefined): boolean {
  return subject !== undefined && containsUnique(step.binary ?? payloadOf(step) ?? '', subject)
}

/** Says, for each link, what became of the messages that contain the value which the violation is about. */
export function describeCarriers(steps: readonly Step[], { subject }: AsyncNodesTrace): readonly string[] {
  const carriers = steps.filter((step) => isMessage(step) && mentions(step, subject))
  const links = groupsOf(carriers, ({ node, to }) => JSON.stringify([node, to])).map((messages) => {
    const fates = groupsOf(messages, fateOf).map(describeFate)
    return `${messages[0]!.node} to ${messages[0]!.to}, ${fates.join(', ')}`
  })
  // The rows of tabs show where their values went.
  if (subject === undefined || steps.some(({ kind }) => kind === 'browser')) return []
  if (links.length === 0) return [`No message shows ${subject}: it was never sent, or only in an encoded form.`]
  return [`All messages that show ${subject}: ${links.join('; ')}.`]
}

/** A receiver may have acted on the start of a message that was cut off. */
function fateOf({ isLost, isCutOff }: Step): 'arrived' | 'partly arrived' | 'lost' {
  if (isLost !== true) return 'arrived'
  return isCutOff === true ? 'partly arrived' : 'lost'
}

/** The messages all have the same fate. */
function describeFate(messages: readonly Step[]): string {
  const fate = fateOf(messages[0]!)
  if (messages.length > MAX_TIMES_LISTED) return `${fate} ${plural(messages.length, 'time')}`
  return `${fate} at ${messages.map(({ atUs }) => moment(atUs / 1000)).join(' and ')}`
}
