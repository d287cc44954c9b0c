/** Gives a finding the common name of its bug, if its steps show that bug. */
import type { Cause, CauseRole, CauseStep } from '../../results/finding-cause.ts'
import type { StatementStore } from '../../../stores/contract/statements.ts'
import type { BugPattern, OperationFinding } from '../../results/operation-results.ts'

type ErrorCodes = Readonly<Partial<Record<StatementStore, string>>>

/** PostgreSQL's SQLSTATE, the numbers of MySQL and MongoDB, and SQLite's name. */
const DUPLICATE_KEY: ErrorCodes = {
  postgres: '23505',
  mysql: '1062',
  mongodb: '11000',
  sqlite: 'SQLITE_CONSTRAINT_UNIQUE',
}
const DEADLOCK: ErrorCodes = { postgres: '40P01', mysql: '1213' }

function failsWith(codes: ErrorCodes, { statement, reply }: CauseStep): boolean {
  return statement !== undefined && reply?.errorCode !== undefined && reply.errorCode === codes[statement.store]
}

export function isRejectedDuplicate(step: CauseStep): boolean {
  return failsWith(DUPLICATE_KEY, step) && step.statement?.verb === 'insert'
}

export function withRole(steps: readonly CauseStep[], role: CauseRole): readonly CauseStep[] {
  return steps.filter((step) => step.role === role)
}

/** The COMMIT of an acknowledged request that a fault has prevented, or that the server has refused. */
export function findIgnoredCommit(steps: readonly CauseStep[] = []): CauseStep | undefined {
  return steps.find(
    ({ role, statement }) => statement?.verb === 'commit' && (role === 'missing' || role === 'caught error'),
  )
}

/** Returns the committed writes if all of them have bypassed the request's transaction, which is then the only flaw. */
export function listBypassingWrites(steps: readonly CauseStep[] = []): readonly CauseStep[] {
  const committed = withRole(steps, 'committed')
  const isOnlyFlaw = committed.every(({ bypassesTransaction }) => bypassesTransaction === true)
  return isOnlyFlaw && withRole(steps, 'empty transaction').length === 0 ? committed : []
}

export function raceStepsOf(steps: readonly CauseStep[]): Record<'read' | 'other' | 'relying', CauseStep> {
  const first = (role: CauseRole): CauseStep => withRole(steps, role)[0]!
  return { read: first('stale read'), other: first('other write'), relying: first('relying write') }
}

/** Whether two calls have looked for a row, found none, and each inserted it. */
export function isDuplicateInsert({ steps, data }: Extract<Cause, { kind: 'stale read' }>): boolean {
  const { read, other, relying } = raceStepsOf(steps)
  const insertsRow = ({ statement, tables }: CauseStep): boolean =>
    statement?.verb === 'insert' && tables.includes(data.table)
  const isLookup =
    read.reply?.rows === 0 && read.statement?.isAggregate !== true && read.statement?.matches !== undefined
  return isLookup && insertsRow(other) && insertsRow(relying) && data.writesOtherRows !== true
}

export function patternOf({
  cause,
  differences,
}: Pick<OperationFinding, 'cause' | 'differences'>): BugPattern | undefined {
  if (cause === undefined) return undefined
  const { steps } = cause
  if (findIgnoredCommit(steps) !== undefined) return 'ignored commit error'
  if (withRole(steps, 'caught error').length > 0) return 'swallowed error'
  if (steps.some((step) => failsWith(DEADLOCK, step))) return 'deadlock'
  if (cause.kind === 'repeated') return 'duplicate on retry'
  if (cause.kind === 'interrupted') return ofInterruption(steps)
  if (steps.some(isRejectedDuplicate)) return 'duplicate insert'
  return cause.kind === 'stale read' ? ofStaleRead(cause, differences) : undefined
}

function ofInterruption(steps: readonly CauseStep[]): BugPattern | undefined {
  const [committed, missing] = [withRole(steps, 'committed'), withRole(steps, 'missing')]
  if (committed.length === 0 || missing.length === 0) return undefined
  return committed.every(({ to }) => to === missing[0]!.to) ? 'partial write' : 'dual write'
}

function ofStaleRead(
  cause: Extract<Cause, { kind: 'stale read' }>,
  differences: OperationFinding['differences'],
): BugPattern | undefined {
  if (isDuplicateInsert(cause)) return 'duplicate insert'
  const { table, counters, ownWrite, isRefusedSerially } = cause.data
  const { other, relying } = raceStepsOf(cause.steps)
  const bothDo = (...verbs: readonly (string | undefined)[]): boolean =>
    [other, relying].every(({ statement, tables }) => tables.includes(table) && verbs.includes(statement?.verb))
  const isSkewed = cause.data.writesOtherRows === true && (bothDo('update', 'delete') || bothDo('insert'))
  if (isRefusedSerially) return isSkewed ? 'write skew' : 'check-then-act'
  const overwritten = relying.tables.includes(table) ? (relying.statement?.overwrites ?? []) : []
  const losesValue = differences.some(({ column = '' }) =>
    overwritten.some((name) => `${column}.`.startsWith(`${name}.`)),
  )
  if (losesValue && (ownWrite === 'update' || counters.length > 0)) return 'lost update'
  return cause.data.isCheck === true ? 'check-then-act' : undefined
}
