/**
 * Selects the columns of a row to show. Any text in a missing or an extra row may be a credential, so reports keep only
 * what identifies the row.
 */
import type { OperationFinding } from '../../results/operation-results.ts'
import { parseRow, readJob } from './queued-jobs.ts'

type ShownDifference = OperationFinding['differences'][number]

interface Relevance {
  /** The columns by which the code has looked for the row, or that it has decided on. */
  readonly columns: readonly string[]
  /** The JSON of the requests, which the finding shows anyway. */
  readonly requests: string
}

const OMITTED = '…'
const PLACEHOLDER_OR_MASK = /^(?:<[^>]*>|\[[\w-]+\])$/
/**
 * Matches the texts that a report may keep. A state such as `pending` says what a row is. Drivers return decimal and
 * big numbers as text.
 */
const WORD_OR_AMOUNT = /^(?:[a-z]{0,10}|-?\d{1,5}|-?\d+\.\d+)$/
/** `readJob` needs these fields. */
const JOB_COLUMNS = ['key', 'value.name']

export function narrowRows(finding: OperationFinding): OperationFinding {
  const { cause, related, trial } = finding
  const lookedUp = cause?.steps.flatMap(({ statement }) => statement?.matches ?? []) ?? []
  const contested = cause?.kind === 'stale read' ? cause.data.columns : []
  const relevance = { columns: [...lookedUp, ...contested], requests: JSON.stringify(trial.requests ?? []) }
  const narrow = (difference: ShownDifference): ShownDifference => narrowDifference(difference, relevance)
  const damages = related.damages?.map((damage) => ({ ...damage, differences: damage.differences.map(narrow) }))
  return {
    ...finding,
    differences: finding.differences.map(narrow),
    remainingChanges: finding.remainingChanges?.map(narrow),
    related: { ...related, damages },
  }
}

function narrowDifference(difference: ShownDifference, relevance: Relevance): ShownDifference {
  const { column, isReference, isCall, before, now, serial } = difference
  const hasWholeRows = column === undefined || isReference === true
  if (isCall || !hasWholeRows) return difference
  const columns = readJob(difference) === undefined ? relevance.columns : JOB_COLUMNS
  const narrow = (json: string | undefined): string | undefined =>
    json?.startsWith('{') === true ? JSON.stringify(omitTexts(parseRow(json), [], { ...relevance, columns })) : json
  return { ...difference, before: narrow(before), now: narrow(now), serial: narrow(serial) }
}

function omitTexts(value: unknown, path: readonly string[], relevance: Relevance): unknown {
  if (relevance.columns.includes(path.join('.'))) return value
  if (typeof value === 'string') {
    const isShownAnyway = PLACEHOLDER_OR_MASK.test(value) || relevance.requests.includes(JSON.stringify(value))
    return isShownAnyway || WORD_OR_AMOUNT.test(value) ? value : OMITTED
  }
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => omitTexts(item, path, relevance))
  const fields = Object.entries(value).map(([name, item]) => [name, omitTexts(item, [...path, name], relevance)])
  return Object.fromEntries(fields)
}
