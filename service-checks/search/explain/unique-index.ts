/** Derives from a lookup the unique index that would enforce it, and tests that against serial states. */
import type { Cause, ColumnValue, ContestedData, UniqueIndex } from '../../results/finding-cause.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { type Argument, listArguments } from '../data/arguments.ts'
import type { JournalStep } from '../data/journal.ts'
import type { TableStates } from '../data/serial-states.ts'
import type { SentRequest } from '../data/trial.ts'

/** Such a value may be the name of a state, from a constant in another file. */
const WORD = /^[\p{L}_ -]+$/u
/** A shorter word is part of some name by chance. */
const MIN_NAME_LENGTH = 4

/** A number, a UUID or an ObjectId may name a row that is kept elsewhere. */
const ID = /^(?:\d+|[\da-f-]{24,36})$/i

/** What the trials show about two requests that have each missed a row, and inserted it. */
export interface InsertEvidence {
  readonly lookup: JournalStep
  readonly insert: JournalStep
  /** A row that the lookup should have found. */
  readonly row: StoredRow
  readonly requests: readonly SentRequest[]
  /** The values of the trial that the store has had before. */
  readonly oldValues: readonly string[]
  /** True if a request that comes second inserts into the table too, as one does that replaces a list. */
  readonly insertsAgain: boolean
  readonly isRefusedSerially: boolean
}

/**
 * Suggests an index only if the lookup identifies one row. That no state contradicts the index is not enough, because
 * a test often has only one item in a list.
 */
export function suggestIndex(evidence: InsertEvidence): Pick<ContestedData, 'index' | 'possibleIndex' | 'parentKey'> {
  const index = deriveIndex(evidence)
  if (index === undefined) return {}
  const { row, requests, insertsAgain, isRefusedSerially } = evidence
  const sent = requests.flatMap(({ arguments: { body, query } }) => listArguments({ body, query }))
  const items = sent.filter(({ field }) => field.some((part) => /^\d+$/.test(part)))
  const listColumnsWith = (values: readonly Argument[]): readonly string[] =>
    Object.keys(row).filter((column) => values.some(({ value }) => String(value) === String(row[column])))
  const isIndexed = (column: string): boolean => index.columns.includes(column)

  const itemColumns = listColumnsWith(items)
  if (itemColumns.some(isIndexed)) return { possibleIndex: index }
  const sentColumns = listColumnsWith(sent)
  const hasOwnName = sentColumns.filter(isIndexed).some((column) => isOwnName(row[column], evidence))
  const isList = insertsAgain || itemColumns.length > 0
  if (isList) return hasOwnName || isRefusedSerially ? { possibleIndex: index } : { parentKey: index.columns }
  if (hasOwnName) return { index }

  // One reference alone finds all the children of a parent, of which the code may want one or many.
  const isNarrowed = index.columns.length > 1 || index.where.some(({ value }) => value !== null)
  const mayDifferElsewhere = !isRefusedSerially && !sentColumns.every(isIndexed)
  return isNarrowed && !mayDifferElsewhere && items.length === 0 ? { index } : { possibleIndex: index }
}

/** Whether a value, such as an email address, names the new row itself and not a parent. */
function isOwnName(value: unknown, { oldValues }: InsertEvidence): boolean {
  return typeof value === 'string' && !ID.test(value) && !oldValues.includes(value)
}

/** Undefined if it is unclear which values of the lookup are constants. */
function deriveIndex({ lookup, insert, row, requests }: InsertEvidence): UniqueIndex | undefined {
  const { matches = [], matchesNull = [] } = lookup.statement ?? {}
  const sent = new Set(
    requests.flatMap((request) => listArguments(request.arguments)).map(({ value }) => String(value).toLowerCase()),
  )
  const code = [lookup, insert]
    .flatMap(({ source }) => [source?.code, ...(source?.after ?? [])])
    .join('\n')
    .toLowerCase()
  const literals = new Set(Array.from(code.matchAll(/(?<=['"])[\p{L}_-]+/gu), ([word]) => word))
  const numbers = new Set(
    Array.from(code.matchAll(/(\w+)["'`]?\s*[=:,]\s*(\d+|true|false)\b/g), ([, column]) => column),
  )

  // A helper or an enum has the word in its name, as in `getOpenSeason` or `Status.OPEN`.
  const isInCode = (word: string): boolean =>
    literals.has(word) || (!sent.has(word) && word.length >= MIN_NAME_LENGTH && code.includes(word))
  const columns: string[] = []
  const where: ColumnValue[] = matchesNull.map((column) => ({ column, value: null }))
  for (const column of matches) {
    const value = row[column]
    const isWord = typeof value === 'string' && WORD.test(value)
    const isSpelledOut = isWord ? isInCode(value.toLowerCase()) : numbers.has(column.toLowerCase())
    if (isSpelledOut || typeof value === 'boolean') where.push({ column, value: value as ColumnValue['value'] })
    else if (value === undefined || (isWord && !sent.has(value.toLowerCase()))) return undefined
    else columns.push(column)
  }
  // With only constants, at most one row may have them.
  return matches.length === 0 ? undefined : { columns: columns.length > 0 ? columns : matches, where }
}

function holdsIn({ columns, where }: UniqueIndex, rows: readonly StoredRow[], mayRepeatNull: boolean): boolean {
  const indexed = rows
    .filter((row) => where.every(({ column, value }) => row[column] === value))
    .filter((row) => !mayRepeatNull || columns.every((name) => row[name] !== null))
  return new Set(indexed.map((row) => JSON.stringify(columns.map((name) => row[name])))).size === indexed.length
}

/** Takes the index out of a cause if it would reject rows that the application has written without any race. */
export function withTestedIndex(
  cause: Cause | undefined,
  statesOf: (table: string) => TableStates[string],
): Cause | undefined {
  if (cause?.kind !== 'stale read') return cause
  const { index: supportedIndex, possibleIndex, ...data } = cause.data
  const index = supportedIndex ?? possibleIndex
  if (index === undefined) return cause
  const { to, statement } = cause.steps.find(({ role }) => role === 'stale read')!
  // A unique index of MongoDB allows only one document with null.
  const mayRepeatNull = statement?.store !== 'mongodb'
  const holds = statesOf(`${to}/${data.table}`).every((rows) => holdsIn(index, rows, mayRepeatNull))
  return holds ? cause : { ...cause, data }
}
