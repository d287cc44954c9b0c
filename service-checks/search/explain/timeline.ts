/** Reads from the journal of a trial what was read and written, and when each write became visible. */
import type { CauseRole, CauseStep } from '../../results/finding-cause.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { JournalStep } from '../data/journal.ts'
import { serviceOf } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import type { TrialResult } from '../data/trial.ts'

/** A read, or an attempt to write. */
export interface Action {
  readonly step: JournalStep
  readonly isWrite: boolean
  readonly isCall: boolean
  /** As `service/table`. */
  readonly tables: readonly string[]
  /** The position at which the server carried it out. */
  readonly at: number
  readonly isInTransaction: boolean
  /** False for the first statement of a transaction, which an ORM may have opened only for that statement. */
  readonly followsInTransaction: boolean
  /** True for a write that commits by itself, while its call has a transaction open on another connection. */
  readonly bypassesTransaction: boolean
  /** The position from which others could see it. Undefined if it has changed nothing, or was never committed. */
  visibleAt: number | undefined
}

const HTTP_REQUEST = /^[A-Z]+ \//

/** The actions before the state was read, in the order in which they were carried out. */
export function actionsOf({ fakes }: Pick<Spec, 'fakes'>, { journal = [], changes }: TrialResult): readonly Action[] {
  const actions: Action[] = []
  /** The writes of each open transaction. */
  const open = new Map<string, Action[]>()
  /** The step that has begun each open transaction. */
  const begins = new Map<string, JournalStep>()
  /** The sessions with an action since their latest transaction began. */
  const used = new Set<string>()
  for (const step of journal.filter(({ isFollowUp, isLost }) => !isFollowUp && !isLost)) {
    const { to, statement, effect, reads, writes, changed } = step
    // A transaction of MongoDB belongs to a session, which can use any connection of the pool.
    const session = JSON.stringify(statement?.store === 'mongodb' ? [to, step.sent?.node, step.call] : step.connection)
    const at = step.answeredAt ?? step.seenAt
    if (statement?.verb === 'commit' && !isRefusedCommit(step))
      for (const write of open.get(session) ?? []) write.visibleAt = at
    if (statement?.verb === 'commit' || statement?.verb === 'rollback') {
      open.delete(session)
      begins.delete(session)
      continue
    }
    if (step.beginsTransaction) {
      open.set(session, [])
      begins.set(session, step)
      used.delete(session)
    }

    const isFake = fakes.includes(to)
    // Of the steps of a mail, only the last has an effect.
    if (isFake && effect !== 'commit') continue
    const isCall = isFake && (step.isMock === true || HTTP_REQUEST.test(step.label))
    const isWriting = isWrite(step) && statement?.verb !== 'read'
    const named = isCall ? [step.name] : isFake ? 'all' : !isWriting ? reads : changed?.length ? changed : writes
    // A step that may touch anything can only matter for the tables that have changed.
    const tables =
      named === 'all'
        ? Object.keys(changes.tables).filter((table) => serviceOf(table) === to)
        : named.map((table) => `${to}/${table}`)
    const hasEffect = isWriting && !changesNoRow(step)
    const visibleAt = hasEffect && effect === 'commit' ? at : undefined
    const isInTransaction = open.has(session)
    const followsInTransaction = isInTransaction && used.has(session)
    const hasTransaction = [...begins.values()].some(({ call, to: store }) => call === step.call && store === to)
    const bypassesTransaction = visibleAt !== undefined && step.call !== undefined && hasTransaction && !isInTransaction
    const transaction = { isInTransaction, followsInTransaction, bypassesTransaction }
    const action = { step, isWrite: isWriting, isCall, tables, at, ...transaction, visibleAt }
    if (hasEffect && effect === 'write') open.set(session, [...(open.get(session) ?? []), action])
    if (!isWriting && tables.length === 0) continue
    actions.push(action)
    if (statement?.verb !== 'other' || isWriting) used.add(session)
  }
  return actions.sort((a, b) => a.at - b.at)
}

export function isRefusedCommit({ statement, outcome, hasFailed }: JournalStep): boolean {
  if (statement?.verb !== 'commit') return false
  return outcome === 'rolled back' || hasFailed === true
}

export function changesNoRow({ changed, outcome, statement }: JournalStep): boolean {
  if (changed !== undefined) return changed.length === 0
  // The row count of any other statement, such as one with a WITH clause, does not cover all its writes.
  return outcome === 'no rows' && (statement?.verb === 'update' || statement?.verb === 'delete')
}

export function tableNameOf(path: string): string {
  return path.slice(serviceOf(path).length + 1)
}

export function causeStep(
  role: CauseRole,
  { step, tables, isCall, bypassesTransaction }: Pick<Action, 'step' | 'tables' | 'isCall'> & Partial<Action>,
): CauseStep {
  const { call, from, to, name, label, statement, source, sent, library } = step
  const text = statement?.text ?? label
  return {
    role,
    call,
    from,
    to,
    name,
    text,
    tables: tables.map(tableNameOf),
    isCall,
    statement: statement && { ...statement, text: undefined },
    source,
    library,
    sent,
    ...(bypassesTransaction === true && { bypassesTransaction }),
  }
}
