/** Chooses the steps that explain a failure of async nodes. */
import type { Violation } from '../../checks/verdict.ts'
import type { AsyncNodesTrace, Trace } from '../../sim/events/trace.ts'
import { rankedRows, type Row } from '../activity/selection.ts'
import { groupsOf, hasProblem, type Step } from '../activity/step.ts'
import { moment, plural } from '../text/words.ts'
import type { Activity } from '../activity/readable.ts'

/** The ranks of `rankedRows` are above these. */
const RANKS = { deciding: -3, related: -2, hidden: Infinity }
/** A message and two retries show the pattern. Further copies only take room. */
const MAX_COPIES = 3
const MAX_TIMES_LISTED = 3
/** Before a violation, these last notes show what the invariant saw. */
const LAST_NOTES = 3
/** Two tabs that each take a lock, read, write and release it need about this many rows. */
const LAST_TAB_STEPS = 14

/** Ranks the steps. Messages keep their whole payloads, and say what value they gave their receiver. */
export function asyncRows({ steps, trace }: Activity, violation: Violation): readonly Row[] {
  const asyncNodes = trace.asyncNodes!
  const rows = rankedRows(foldWrites(foldHandshakes(steps), trace), violation).flatMap(
    (row) => reword(row, asyncNodes) ?? [],
  )
  const firstEvent = rows.find(
    (row) => row.isRoutine !== true && ['operation', 'fault', 'process'].includes(row.kind),
  )?.event
  const isSetup = (row: Row): boolean => row.event < (firstEvent ?? 0) && !hasProblem(row) && row.kind !== 'browser'
  for (const row of rows.filter(isSetup)) row.rank = RANKS.hidden
  const relevant = rows.filter((row) => !isSetup(row) && row.isRoutine !== true)
  for (const copies of groupsOf(relevant, ({ node, to, title, preview }) => JSON.stringify([node, to, title, preview])))
    for (const [index, row] of copies.entries()) {
      const isDeciding =
        row.kind === 'operation' || row.kind === 'fault' || (isMessage(row) && row.result !== undefined)
      const isRelated = mentions(row, asyncNodes.subject)
      const isRepetitive = copies.length > MAX_COPIES && row.kind !== 'process'
      // A retry of the value in question may be the bug, but one heartbeat stands for all.
      const isSurplus = isRepetitive && index >= (isRelated || row.kind === 'connection' ? MAX_COPIES : 1)
      if (isDeciding) row.rank = RANKS.deciding
      else if (isSurplus) row.rank = RANKS.hidden
      else if (isRelated || row.isLost === true) row.rank = RANKS.related
      else row.rank = Math.min(row.rank, rows.length)
      if (isRepetitive && index === 0 && !isDeciding) row.repeats = copies.length
    }
  for (const note of rows.filter(({ kind }) => kind === 'log').slice(-LAST_NOTES)) note.rank = RANKS.related
  const tabSteps = rows.filter(({ kind, rank }) => kind === 'browser' && rank !== RANKS.hidden)
  for (const step of tabSteps.slice(-LAST_TAB_STEPS)) step.rank = RANKS.related
  return rows
}

/** Replaces the request and the response of each completed upgrade with one step. */
function foldHandshakes(steps: readonly Step[]): readonly Step[] {
  const isUpgrade = ({ kind, title, isLost }: Step): boolean =>
    kind === 'response' && title.startsWith('101') && isLost !== true
  const upgraded = new Set(steps.filter(isUpgrade).map(({ group }) => group))
  const seen = new Set<string>()
  return steps.flatMap((step): readonly Step[] => {
    if (!upgraded.has(step.group)) return [step]
    if (step.kind !== 'request') return []
    const link = JSON.stringify([step.node, step.to])
    const verb = seen.has(link) ? 'connects again' : 'connects'
    seen.add(link)
    const path = step.title.replace(/^GET (?:\/$)?/, '')
    return [{ ...step, kind: 'connection', title: verb, preview: path, details: [] }]
  })
}

/** Shows each write of `node.storage` as one step, which says when the write became durable. */
function foldWrites(steps: readonly Step[], { events }: Trace): readonly Step[] {
  const syncs = events.filter(({ kind }) => kind === 'synced')
  return steps.flatMap((step): readonly Step[] => {
    if (step.title === 'fsync node.storage' && step.problem === undefined) return []
    if (step.title !== 'append node.storage') return [step]
    if (step.problem !== undefined) return [{ ...step, title: 'loses' }]
    // An action's own events come between the event that started a sync and the record of its write.
    const sync = syncs.find(({ node, cause }) => node === step.node && events[cause - 1]!.atUs === step.atUs)
    const title = sync === undefined ? 'starts to store' : `stores (until ${moment(sync.atUs / 1000)})`
    return [{ ...step, title }]
  })
}

/** Returns undefined for a step that adds nothing. */
function reword(row: Row, { actions, values }: AsyncNodesTrace): Row | undefined {
  if (row.kind === 'operation') {
    const title = actions.get(row.operation!) ?? 'joins'
    if (row.result === undefined) return { ...row, title }
    return row.result === 'ok' || row.result === 'null' ? undefined : { ...row, title: `${title} ends` }
  }
  if (row.kind === 'phase' && row.title.startsWith('recovery')) return undefined
  const change = values.find(({ event, node }) => event === row.event && node === (row.to ?? row.node))
  const result = change !== undefined && row.isLost !== true ? `${change.node} = ${change.text}` : row.result
  if (!isMessage(row)) return row
  const title = row.title === 'WebSocket' ? '' : row.title
  return { ...row, title, preview: payloadOf(row), result, remark: undefined, isWhole: true }
}

function isMessage({ kind }: Step): boolean {
  return kind === 'message' || kind === 'request' || kind === 'response'
}

/** The preview of a step is cut, so this takes the text from its details. */
function payloadOf({ details = [], preview }: Step): string | undefined {
  const whole = details.find(([name]) => name === 'Message' || name.endsWith(' body'))?.[1]
  return whole?.replaceAll(/\s+/g, ' ').trim() ?? preview
}

function mentions(step: Step, subject: string | undefined): boolean {
  if (subject === undefined) return false
  return new RegExp(`${subject.replace('.', '\\.')}(?!\\.?\\d)`).test(step.binary ?? payloadOf(step) ?? '')
}

/** Says, for each link, what became of the messages that contain the value which the violation is about. */
export function describeCarriers(steps: readonly Step[], { subject }: AsyncNodesTrace): readonly string[] {
  const carriers = steps.filter((step) => isMessage(step) && mentions(step, subject))
  const describeFates = (messages: readonly Step[], verb: string): readonly string[] => {
    if (messages.length === 0) return []
    const times = messages.map(({ atUs }) => moment(atUs / 1000))
    return [
      times.length > MAX_TIMES_LISTED ? `${verb} ${plural(times.length, 'time')}` : `${verb} at ${times.join(' and ')}`,
    ]
  }
  const links = groupsOf(carriers, ({ node, to }) => JSON.stringify([node, to])).map((messages) => {
    const lost = describeFates(
      messages.filter(({ isLost }) => isLost === true),
      'lost',
    )
    const arrived = describeFates(
      messages.filter(({ isLost }) => isLost !== true),
      'arrived',
    )
    return `${messages[0]!.node} to ${messages[0]!.to}, ${[...lost, ...arrived].join(', ')}`
  })
  // The rows of tabs show where their values went.
  if (subject === undefined || steps.some(({ kind }) => kind === 'browser')) return []
  if (links.length === 0) return [`No message shows ${subject}: it was never sent, or only in an encoded form.`]
  return [`All messages that show ${subject}: ${links.join('; ')}.`]
}
