/** Words the fixes of a finding in the API of the library that has sent its statements. */
import type { Remedy } from '../../results/finding-cause.ts'
import type { StatementStore } from '../../../stores/contract/statements.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import {
  type Condition,
  type Counter,
  LIBRARY_SNIPPETS,
  type LibrarySnippets,
  type Target,
} from './library-snippets.ts'
import { remediesFor } from './remedies.ts'
import { type Fix, fixOf, sqlName, uniqueConstraint } from './remedy-words.ts'

type RowRemedy = Extract<Remedy, { key: readonly string[] }>

const IDENTIFIER = /^[a-z_]\w*$/i
/**
 * For each store, a function that writes the JavaScript that tests the `code` of a driver's error for a duplicate key.
 */
const DUPLICATE_TESTS: Readonly<Partial<Record<StatementStore, (code: string) => string>>> = {
  postgres: (code) => `${code} === '23505'`,
  mysql: (code) => `${code} === 'ER_DUP_ENTRY'`,
  sqlite: (code) => `/^SQLITE_CONSTRAINT_(UNIQUE|PRIMARYKEY)/.test(${code})`,
  mongodb: (code) => `${code} === 11000`,
}
const REPLACE_READ = 'Make the checks on this row, and not on one that was read before the lock.'

export function describeFixes(finding: OperationFinding): readonly Fix[] {
  const remedies = remediesFor(finding)
  const step = finding.cause?.steps.find(
    ({ library, statement }) => library && statement && statement.store !== 'redis',
  )
  if (step === undefined) return remedies.map(fixOf)
  return remedies.map((remedy) => translateFix(remedy, LIBRARY_SNIPPETS[step.library!], step.statement!.store))
}

function translateFix(remedy: Remedy, snippets: LibrarySnippets, store: StatementStore): Fix {
  const fix = fixOf(remedy)
  if ('store' in remedy && remedy.store !== store) return fix
  if (remedy.kind === 'unique-constraint') {
    const error = `the error with ${snippets.isDuplicate(DUPLICATE_TESTS[store]!)}`
    return { ...fix, ...uniqueConstraint(remedy, error, snippets.execute) }
  }
  if (remedy.kind === 'one-transaction' && remedy.bypassingTables === undefined) {
    const notes = [snippets.joining, ...fix.notes]
    const special = store === 'sqlite' ? snippets.sqliteTransaction : undefined
    if (special !== undefined) return { ...fix, code: special.code, notes: [special.note, ...notes] }
    return { ...fix, code: snippets.transaction, notes }
  }
  const code = 'key' in remedy ? writeRowSnippet(remedy, snippets) : undefined
  if (code === undefined) return fix
  const joining = remedy.kind === 'row-lock' ? [REPLACE_READ, snippets.joining] : []
  return { ...fix, code, notes: [...joining, ...fix.notes, `Adapt the names to your ${snippets.title} code.`] }
}

function writeRowSnippet(remedy: RowRemedy, snippets: LibrarySnippets): string | undefined {
  const columns = remedy.kind === 'row-lock' ? [] : remedy.columns
  const hasPlainNames = [...listConditions(remedy).map(({ column }) => column), ...columns].every((name) =>
    IDENTIFIER.test(name),
  )
  if (remedy.key.length === 0 || !hasPlainNames) return undefined
  const target = describeTarget(remedy)
  if (remedy.kind === 'conditional-update') return snippets[remedy.verb](target, remedy.store)
  if (remedy.kind === 'atomic-update') {
    const counters = columns.map((column): Counter => ({ column, sign: remedy.debits?.includes(column) ? '-' : '+' }))
    return snippets.increment(target, counters)
  }
  const lock = remedy.isOnRow ? snippets.lock?.(target) : undefined
  return lock && snippets.transaction.replace('...', () => `${lock}; ...`)
}

function describeTarget(remedy: RowRemedy): Target {
  const { table, store } = remedy
  const withoutSchema = table.split('.').at(-1)!
  const name = withoutSchema.replaceAll(/[_ -]+(.)/g, (_match, letter: string) => letter.toUpperCase())
  const conditions = listConditions(remedy)
  return {
    table,
    model: name.charAt(0).toLowerCase() + name.slice(1),
    entity: name.charAt(0).toUpperCase() + name.slice(1),
    where: conditions.map(({ column, value }) => (value === column ? column : `${column}: ${value}`)).join(', '),
    conditions,
    quote: (column) => sqlName(column, store),
  }
}

function listConditions(remedy: RowRemedy): readonly Condition[] {
  const { key, lookup } = remedy
  // The lock replaces the read, so the key is not known yet.
  if (remedy.kind === 'row-lock' && lookup !== undefined)
    return [
      ...lookup.columns.map((column) => ({ column, value: column, mayBeNull: false })),
      ...lookup.nullColumns.map((column) => ({ column, value: 'null', mayBeNull: true })),
    ]
  const onKey = key.map((column) => ({ column, value: lookup ? `row.${column}` : column, mayBeNull: false }))
  if (remedy.kind !== 'conditional-update') return onKey
  const asRead = remedy.columns.map((column) => ({
    column,
    value: remedy.isSetOnce === true ? 'null' : `row.${column}`,
    mayBeNull: remedy.nullColumns.includes(column),
  }))
  return [...onKey, ...asRead]
}
