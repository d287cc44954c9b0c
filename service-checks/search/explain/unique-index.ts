/** Derives from a lookup the unique index that would enforce it, and tests that against serial states. */
import type { Cause, ColumnValue, UniqueIndex } from '../../../checks/finding-cause.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { listArguments } from '../data/arguments.ts'
import type { JournalStep } from '../data/journal.ts'
import type { TableStates } from '../data/serial-states.ts'
import type { SentRequest } from '../data/trial.ts'

/** Such a value may be the name of a state, from a constant in another file. */
const WORD = /^[\p{L}_ -]+$/u
/** A shorter word is part of some name by chance. */
const MIN_NAME_LENGTH = 4

/** `row` is one that the lookup should have found. Undefined if it is unclear which of its values are constants. */
export function indexFor(
  lookup: JournalStep,
  insert: JournalStep,
  row: StoredRow,
  requests: readonly SentRequest[],
): UniqueIndex | undefined {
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

function holdsIn({ columns, where }: UniqueIndex, rows: readonly StoredRow[]): boolean {
  const indexed = rows.filter(
    (row) => where.every(({ column, value }) => row[column] === value) && columns.every((name) => row[name] !== null),
  )
  return new Set(indexed.map((row) => JSON.stringify(columns.map((name) => row[name])))).size === indexed.length
}

/** Takes the index out of a cause if it would reject rows that the application has written without any race. */
export function withTestedIndex(
  cause: Cause | undefined,
  statesOf: (table: string) => TableStates[string],
): Cause | undefined {
  if (cause?.kind !== 'stale read' || cause.data.index === undefined) return cause
  const { index, ...data } = cause.data
  const { to } = cause.steps.find(({ role }) => role === 'stale read')!
  return statesOf(`${to}/${data.table}`).every((rows) => holdsIn(index, rows)) ? cause : { ...cause, data }
}
