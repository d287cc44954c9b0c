/** Chooses the fixes for a cause. Each rule asks for evidence that its fix is enough; without that, there is no remedy. */
import type { Cause, CauseStep, Remedy } from '../../results/finding-cause.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import {
  isDuplicateInsert,
  isRejectedDuplicate,
  listBypassingWrites,
  patternOf,
  raceStepsOf,
  withRole,
} from './patterns.ts'

type Subject = Pick<OperationFinding, 'cause' | 'symptom' | 'differences'> &
  Partial<Pick<OperationFinding, 'serialCalls' | 'trial' | 'droppedIndexes'>>

export function remediesFor(finding: Subject): readonly Remedy[] {
  const { cause } = finding
  const pattern = patternOf(finding)
  const refusal = finding.symptom.kind === 'refused but done' ? finding.trial?.calls.at(-1)?.response : undefined
  if (refusal !== undefined) return [{ kind: 'checked-commit', refusal }]
  if (pattern === 'ignored commit error')
    return [{ kind: 'checked-commit', isConflict: withRole(cause!.steps, 'caught error').length > 0 || undefined }]
  // The application has its fix already.
  if (pattern === 'duplicate insert' && finding.droppedIndexes !== undefined) return []
  if (pattern === 'swallowed error') return [{ kind: 'checked-commit', isRolledBack: true }]
  if (pattern === 'deadlock') return [{ kind: 'lock-order', tables: tablesOf(cause!.steps) }]
  if (cause?.kind === 'overlap') return forOverlap(finding, cause.steps)
  if (cause?.kind === 'stale read') return forStaleRead(finding, cause)
  if (cause?.kind === 'interrupted') return forInterruption(finding, cause.steps)
  return cause?.kind === 'repeated' ? forRepetition(cause.steps) : []
}

function hasTransactions({ statement }: CauseStep): boolean {
  return statement !== undefined && statement.store !== 'redis'
}

function tablesOf(steps: readonly CauseStep[]): readonly string[] {
  return [...new Set(steps.flatMap(({ tables }) => tables))]
}

function callsOf(steps: readonly CauseStep[]): readonly string[] {
  return [
    ...new Set(
      steps.map(({ to, name, job }) => (job ? `the job "${job.name}" to the queue "${job.queue}"` : `${to}: ${name}`)),
    ),
  ]
}

function onlyRepeatsCalls(differences: Subject['differences']): boolean {
  return differences.length > 0 && differences.every(({ isCall, isDuplicate }) => isCall && isDuplicate === true)
}

function forOverlap({ differences, serialCalls, trial }: Subject, steps: readonly CauseStep[]): readonly Remedy[] {
  const {
    to,
    tables: [table],
    statement,
  } = steps[0]!
  const store = statement?.store
  const isInOneDatabase = table !== undefined && steps.every((step) => step.to === to && step.role === 'write')
  if (
    (store === 'postgres' || store === 'mysql') &&
    isInOneDatabase &&
    steps.some((step) => step.statement?.verb !== 'insert')
  )
    return differences.length === 0
      ? []
      : [{ kind: 'row-lock', store, table, key: [], alsoIn: undefined, isOnRow: false }]
  // The read is hidden, as in an embedded database. A key is enough if both requests may get the responses that they got.
  const hasSerialResponses =
    trial?.calls.every(({ response }, index) => response === serialCalls?.[index]?.response) === true
  const takesKey = hasSerialResponses && onlyRepeatsCalls(differences) && steps.every(({ isCall }) => isCall)
  return takesKey ? [{ kind: 'idempotency-key', tables: [], calls: callsOf(steps) }] : []
}

function findLookup({ statement }: CauseStep, key: readonly string[]): Extract<Remedy, { kind: 'row-lock' }>['lookup'] {
  const { matches = [], matchesNull = [] } = statement ?? {}
  const isByKey = key.length > 0 && key.every((column) => matches.includes(column))
  return isByKey || matches.length === 0 ? undefined : { columns: matches, nullColumns: matchesNull }
}

function forStaleRead(
  { symptom, differences }: Subject,
  cause: Extract<Cause, { kind: 'stale read' }>,
): readonly Remedy[] {
  const { data } = cause
  const { read, other, relying } = raceStepsOf(cause.steps)
  const store = read.statement?.store
  // A cache that is filled from a stale read needs none of these fixes.
  const fillsCache = relying.to !== read.to && relying.statement !== undefined
  if (store === undefined || fillsCache || !data.isWrittenBack) return []
  const { table, key, alsoIn } = data

  const readsListOfKeys = key.length === 1 && read.statement?.matchesList === key[0]
  const hasSeveralRows = readsListOfKeys || (data.repeatsWrite === true && relying.tables.includes(table))
  const rows = data.parent === undefined && {
    lookup: findLookup(read, key),
    hasSeveralRows: hasSeveralRows || undefined,
  }
  const onRow = { store, table, key, alsoIn, ...rows }
  const needsSavepoint = (store === 'postgres' && data.isWithinTransaction) || undefined
  const changesRow = other.statement?.verb === 'update' || other.statement?.verb === 'delete'
  const isOnRow = changesRow && (read.reply?.rows === 1 || readsListOfKeys) && read.statement?.isAggregate !== true
  const lock: Remedy[] =
    store === 'postgres' || store === 'mysql'
      ? [{ kind: 'row-lock', ...onRow, ...data.parent, isOnRow: isOnRow || data.parent !== undefined }]
      : []

  if (isRejectedDuplicate(relying)) {
    // If a row of another table has decided, the code has no branch for an existing row that the error could take.
    if (isOnRow && !relying.tables.includes(table)) return lock
    return [
      {
        kind: 'unique-constraint',
        store,
        table: relying.tables.includes(table) ? table : relying.tables[0]!,
        columns: undefined,
        needsSavepoint,
      },
    ]
  }
  if (relying.reply?.errorCode !== undefined || symptom.kind === 'server error') return []
  if (data.parent !== undefined) return lock

  // A write that decides before a call to another system would record as done what may still fail.
  if (relying.statement === undefined) {
    const takesKey = relying.isCall && onlyRepeatsCalls(differences) && !data.isRefusedSerially
    return takesKey ? [{ kind: 'idempotency-key', tables: [], calls: callsOf([relying]) }, ...lock] : lock
  }

  if (data.parentKey !== undefined && isDuplicateInsert(cause))
    return lock.map((remedy) => ({ ...remedy, parentKey: data.parentKey }))
  if (isDuplicateInsert(cause) && data.index !== undefined)
    return [{ kind: 'unique-constraint', store, table, ...data.index, needsSavepoint }]
  const counters = data.counters.filter((column) => relying.statement?.overwrites?.includes(column))
  if (counters.length > 0 && (isOnRow || store === 'redis'))
    return [{ kind: 'atomic-update', ...onRow, columns: counters, debits: data.debits }, ...lock]

  const verb = data.ownWrite
  const isDecidable = other.statement?.verb === 'delete' ? verb === 'delete' : data.columns.length > 0
  // A condition that never holds would refuse every request.
  const isComparable = (column: string): boolean => !column.includes('.') && !data.inexactColumns?.includes(column)
  const isPlain = store === 'mongodb' || data.columns.every(isComparable)
  if (store === 'redis' || !isOnRow || verb === undefined || !isDecidable || !isPlain) return lock
  // One changed column is enough to detect the other write, and one with a value gives the simplest condition.
  const filled = data.columns.filter((column) => !data.nullColumns.includes(column))
  const conditional: Remedy = {
    kind: 'conditional-update',
    ...onRow,
    verb,
    columns: filled.length > 0 ? filled : data.columns,
    nullColumns: filled.length > 0 ? [] : data.nullColumns,
    isSetOnce: filled.length === 0 && data.columns.length === 1 && data.isRefusedSerially,
  }
  // Where both calls may succeed, a lock lets them, and a condition would refuse one.
  return data.isRefusedSerially || read.call === undefined ? [conditional, ...lock] : [...lock, conditional]
}

function forInterruption({ symptom }: Subject, steps: readonly CauseStep[]): readonly Remedy[] {
  const [first] = withRole(steps, 'missing')
  if (first === undefined) return []
  // What a request has committed is no part of the unit of work that a worker has left unfinished, and vice versa.
  const own = steps.filter(({ call }) => (call === undefined) === (first.call === undefined))
  const database = own.find(hasTransactions)
  if (withRole(own, 'committed').length === 0 || database === undefined) return []
  const local = own.filter(({ from, to }) => from === database.from && to === database.to)
  const remote = own.filter((step) => !local.includes(step))
  const tables = tablesOf(local)
  const hasEmptyTransaction = withRole(local, 'empty transaction').length > 0 || undefined
  const bypassing = listBypassingWrites(local)
  const transaction: Remedy = {
    kind: 'one-transaction',
    tables,
    isAcknowledged: symptom.kind === 'lost',
    hasEmptyTransaction,
    bypassingTables: bypassing.length === 0 ? undefined : tablesOf(bypassing),
    needsReplicaSet: database.statement!.store === 'mongodb' || undefined,
  }
  if (remote.length === 0) return [transaction]
  return [{ kind: 'outbox', tables, calls: callsOf(remote), isCallFirst: withRole(remote, 'committed').length > 0 }]
}

function forRepetition(steps: readonly CauseStep[]): readonly Remedy[] {
  const repeated = withRole(steps, 'repeated')
  const [writes, calls] = [repeated.filter(hasTransactions), repeated.filter(({ isCall }) => isCall)]
  const isInOneDatabase = writes.every(({ to }) => to === writes[0]!.to)
  // A write that background work repeats after a call, as when a service starts, is no attempt at the same thing.
  const isByCall = ({ call }: CauseStep): boolean => call !== undefined
  if (writes.length > 0 && steps.some(isByCall) && !writes.every(isByCall)) return []
  // A stored key lets the whole operation be skipped. A key that is sent along protects only its own call.
  if (writes.length === 0 ? calls.length < repeated.length : !isInOneDatabase) return []
  return [{ kind: 'idempotency-key', tables: tablesOf(writes), calls: callsOf(calls) }]
}
