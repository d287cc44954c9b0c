/** Finds the read that went stale in a race, the write that it missed, and the write that relied on it. */
import type { Cause, ContestedData } from '../../results/finding-cause.ts'
import type { Difference } from '../../results/operation-results.ts'
import { isAnyTime } from '../../../sim/encoding/time-cells.ts'
import { mayRead, mayWrite } from '../../../stores/contract/data-access.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { sortedBy, unique } from '../data/lists.ts'
import { pathOf } from '../data/paths.ts'
import type { TableChanges, TrialResult } from '../data/trial.ts'
import type { Anomaly } from '../judge/anomaly.ts'
import { numberIn } from '../judge/comparer.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { majorTablesOf } from './groups.ts'
import { type Action, causeStep, changesNoRow, tableNameOf } from './timeline.ts'
import { explainIgnoredCommit } from './transactions.ts'
import { suggestIndex } from './unique-index.ts'

interface StaleRead {
  readonly table: string
  readonly read: Action
  readonly other: Action
  readonly relying: Action
}

/** More steps than this no longer explain anything at a glance. */
const MAX_OVERLAPPING_STEPS = 6
/** The JSON of a value that has been masked as a time or as generated. */
const MASKED_VALUE = /^"<.*>"$/

export class RaceExplainer {
  private readonly anomaly: Anomaly
  private readonly serial: SerialRuns
  private readonly actions: readonly Action[]
  private readonly damaged: ReadonlySet<string>
  private readonly effects = new Map<number | undefined, readonly Difference[]>()

  constructor(anomaly: Anomaly, serial: SerialRuns, actions: readonly Action[]) {
    this.anomaly = anomaly
    this.serial = serial
    this.actions = actions
    this.damaged = new Set(majorTablesOf(anomaly.differences))
  }

  cause(): Cause | undefined {
    // The database has noticed the conflict, so no read or lock is to blame.
    const ignoredCommit = explainIgnoredCommit(this.anomaly.result, this.actions)
    if (ignoredCommit !== undefined && this.mayFollowFrom(ignoredCommit)) return ignoredCommit
    // The read that went stale is inside the held statement.
    if (this.anomaly.result.trial.holdsCommit === true) return this.overlap()
    // A wrong response comes from what was read, whether or not anything was written afterwards.
    const [best] = this.anomaly.symptom.kind === 'wrong response' ? [] : this.staleReads()
    if (best === undefined) return this.overlap()
    const roles = [
      ['stale read', best.read],
      ['other write', best.other],
      ['relying write', best.relying],
    ] as const
    const steps = sortedBy(roles, ([, { at }]) => [at]).map(([role, action]) => causeStep(role, action))
    return { kind: 'stale read', steps, data: this.dataOf(best) }
  }

  /** Whether a transaction that stored nothing can explain the race. It may have been an optional one. */
  private mayFollowFrom({ steps }: Cause): boolean {
    const { call } = steps.at(-1)!
    const lost = this.actions.filter((one) => one.isWrite && one.step.call === call && one.visibleAt === undefined)
    const losesDamagedData = lost.some(({ tables }) => tables.some((table) => this.damaged.has(table)))
    return this.damaged.size === 0 || losesDamagedData || this.isRefusedSerially()
  }

  private isRefusedSerially(): boolean {
    return this.inTurn().some(({ calls }) => calls.some(({ outcome }) => outcome === 'refused'))
  }

  /** What a call changes when it runs alone. For background work, that is only known from the damage. */
  private effectOf(call: number | undefined): readonly Difference[] {
    const { result, differences } = this.anomaly
    const label = call === undefined ? undefined : result.calls[call]?.operation
    if (!this.effects.has(call)) this.effects.set(call, label === undefined ? differences : this.serial.effectOf(label))
    return this.effects.get(call)!
  }

  /** Leaves out bookkeeping, such as the time at which a session was last used. */
  private matters({ step, tables }: Action): boolean {
    if (this.isIdleWrite(step)) return false
    // A job can change a call's row, while the damage is in a copy of that row, such as a history.
    const calls = step.call === undefined ? [undefined, ...this.anomaly.result.calls.keys()] : [step.call]
    const effects = calls.flatMap((call) => this.effectOf(call))
    return tables.some((table) => this.damaged.has(table) || effects.some((one) => one.table === table))
  }

  /**
   * Whether a write changes no row in any run. A sweep of expired rows changes nothing in any call. A write that has
   * lost a race changes a row when it comes first.
   */
  private isIdleWrite(step: Action['step']): boolean {
    if (!changesNoRow(step)) return false
    const { result } = this.anomaly
    const runs = [result, ...result.trial.operations.flatMap((label) => this.serial.of(label))]
    const isSameStatement = ({ id, statement }: Action['step']): boolean =>
      id === step.id && statement?.matches?.join() === step.statement?.matches?.join()
    return runs.every(({ journal = [] }) => journal.filter(isSameStatement).every(changesNoRow))
  }

  /** The candidates, the most likely first. */
  private staleReads(): readonly StaleRead[] {
    const writes = this.actions.filter((action) => action.isWrite && this.matters(action))
    const reads = this.actions.filter(({ isWrite }) => !isWrite)
    const candidates = writes.flatMap((other) =>
      reads.flatMap((read): StaleRead[] => {
        const table = this.missedTable(read, other)
        const relying = table === undefined ? undefined : this.relyingWrite(read, other, table, writes)
        return relying === undefined ? [] : [{ table: table!, read, other, relying }]
      }),
    )
    return sortedBy(candidates, ({ table, read, other, relying }) => [
      Number(!this.isDamaging(relying)),
      Number(relying.at < other.at),
      this.stepsUntilDecision(read) ?? 0,
      // A call of a function, such as an advisory lock, is only assumed to read the table.
      Number(read.step.reads === 'all'),
      Number(this.damaged.size > 0 && !this.damaged.has(table)),
      // A row that was changed under a reader says more than one that was added to a list.
      Number(other.step.statement?.verb === 'insert'),
      // Trials hold the earliest step that shows a bug, so the read before it is the one that counts.
      -read.at,
    ])
  }

  /** The serial runs of both calls. */
  private inTurn(): readonly TrialResult[] {
    const [a, b = a] = this.anomaly.result.trial.operations
    return a === undefined ? [] : [...this.serial.of(a, b!), ...this.serial.of(b!, a)]
  }

  /**
   * A call that comes second is refused, or takes another path, because of what it has read last. Counts the steps from
   * a read to that point. Undefined if the call takes its usual steps.
   */
  private stepsUntilDecision({ step: read }: Action): number | undefined {
    const label = this.anomaly.result.calls[read.call ?? -1]?.operation
    if (label === undefined) return undefined
    const idsOf = (runs: readonly TrialResult[], call: number): readonly string[] =>
      (runs.find(({ journal }) => journal !== undefined)?.journal ?? [])
        .filter((step) => step.call === call && (step.reads.length > 0 || step.writes.length > 0))
        .map(({ id }) => id)
    const second = idsOf(
      this.inTurn().filter(({ calls }) => calls[1]?.operation === label),
      1,
    )
    const alone = idsOf(this.serial.of(label), 0)
    const turn = alone.findIndex((id, index) => id !== second[index])
    if (turn <= 0) return undefined
    const position = second.lastIndexOf(read.id, turn - 1)
    return turn - 1 - position
  }

  /** Without wrong data, the write to blame is one that failed or found its work already done. */
  private isDamaging({ tables, visibleAt }: Action): boolean {
    return this.damaged.size === 0 ? visibleAt === undefined : tables.some((table) => this.damaged.has(table))
  }

  /** The table in which the read would have seen the write of another call, had it come later. */
  private missedTable(read: Action, other: Action): string | undefined {
    if (read.step.call === other.step.call || other.visibleAt === undefined || other.visibleAt < read.at)
      return undefined
    const isProtected = read.isInTransaction && read.step.statement?.isLocking === true
    if (isProtected && other.step.statement?.verb !== 'insert') return undefined
    return read.tables.find((table) => {
      if (!other.tables.includes(table)) return false
      const name = tableNameOf(table)
      const rows = this.changedRows(table).filter((row) => mayWrite(other.step, name, row))
      if (rows.length > 0 && !rows.some((row) => mayRead(read.step, name, row))) return false
      const changed = this.effectOf(other.step.call).filter((one) => one.table === table)
      const lostTimes = this.lostTimesOf(other).filter((one) => one.table === table)
      return changed.length === 0 || [...changed, ...lostTimes].some((one) => dependsOn(read, one))
    })
  }

  /** Refreshing a time is no effect of a call, but it explains a race that has damaged that time. */
  private lostTimesOf({ step }: Action): readonly Difference[] {
    const { result, differences } = this.anomaly
    const label = result.calls[step.call ?? -1]?.operation
    const refreshed = label === undefined ? [] : this.serial.timesRefreshedBy(label)
    return differences.filter((one) => refreshed.some((time) => pathOf(time) === pathOf(one)))
  }

  private relyingWrite(read: Action, other: Action, table: string, writes: readonly Action[]): Action | undefined {
    const otherBegan = this.actions.find(({ step }) => step.call === other.step.call)!.at
    const sameCall = ({ step }: Action): boolean => step.call === read.step.call && step.from === read.step.from
    // A write that was visible before the other call began is part of no race.
    const later = writes.filter(
      (write) => sameCall(write) && write.at > read.at && (write.visibleAt ?? write.at) > otherBegan,
    )
    return sortedBy(later, (write) => [Number(!this.isDamaging(write)), Number(!write.tables.includes(table))])[0]
  }

  private nameOf(call: number | undefined): string | undefined {
    const label = call === undefined ? undefined : this.anomaly.result.calls[call]?.operation
    return label && this.serial.spec.operations[label]!.name
  }

  /** A write that restores the old value leaves no change, so then only the serial run shows the row. */
  private changesOf(table: string): TableChanges | undefined {
    const { result, serial } = this.anomaly
    return result.changes.tables[table] ?? serial?.changes.tables[table]
  }

  private changedRows(table: string): readonly StoredRow[] {
    const { removed = [], added = [] } = this.changesOf(table) ?? {}
    return [...removed, ...added]
  }

  private dataOf({ table, read, other, relying }: StaleRead): ContestedData {
    const { result } = this.anomaly
    const name = tableNameOf(table)
    const { key = [], removed = [], added = [] } = this.changesOf(table) ?? {}
    const inStore = this.actions.filter(({ step }) => step.to === read.step.to)
    const ownWrites = inStore.filter(({ step, isWrite, at }) => isWrite && step.call === read.step.call && at > read.at)
    const sharedRows = removed.filter((row) => mayWrite(other.step, name, row))
    const onSameRow = ownWrites.find(
      ({ step, tables }) => tables.includes(table) && sharedRows.length === 1 && mayWrite(step, name, sharedRows[0]!),
    )
    const ownVerb = onSameRow?.step.statement?.verb
    const changed = this.effectOf(other.step.call).filter((one) => one.table === table && dependsOn(read, one))
    const [reader, writer] = [read, other].map(({ step }) => this.nameOf(step.call))
    const readsFirst = inStore.some(
      ({ step, isWrite, at }) =>
        !isWrite && step.call === other.step.call && at < other.at && step.statement?.isLocking !== true,
    )
    const counters = relying.tables.includes(table) ? this.countersOf(table, read) : []
    const inserted =
      relying.step.statement?.verb === 'insert' ? added.find((row) => mayRead(read.step, name, row)) : undefined
    const changesOtherRows = sharedRows.length > 0 && !sharedRows.some((row) => mayWrite(relying.step, name, row))
    const isRefusedSerially = this.isRefusedSerially()
    const suggestion =
      inserted &&
      suggestIndex({
        lookup: read.step,
        insert: relying.step,
        row: inserted,
        requests: result.trial.operations.flatMap((label) => this.serial.of(label)[0]?.requests ?? []),
        oldValues: result.changes.oldValues,
        insertsAgain: this.insertsAgain(relying),
        isRefusedSerially,
      })
    const decisive = changed.filter((one) => wasNull(one) || !MASKED_VALUE.test(one.now ?? ''))
    return {
      table: name,
      key,
      columns: columnsOf(preferExact(decisive)),
      inexactColumns: columnsOf(preferExact(decisive).filter(isInexact)),
      nullColumns: columnsOf(changed.filter(wasNull)),
      counters: columnsOf(counters),
      debits: columnsOf(counters.filter(({ now, serial }) => numberIn(serial) < numberIn(now))),
      ...suggestion,
      parent: this.parentOf(table, read, other, ownWrites),
      ownWrite: ownVerb === 'update' || ownVerb === 'delete' ? ownVerb : undefined,
      writesOtherRows: changesOtherRows || this.insertsOtherRows({ table, read, other, relying }),
      isCheck: this.stepsUntilDecision(read) !== undefined,
      isWithinTransaction: relying.followsInTransaction,
      repeatsWrite: ownWrites.filter(({ step }) => step.id === relying.step.id).length > 1,
      isWrittenBack: ownWrites.length > 0,
      alsoIn: readsFirst && writer !== reader ? (writer ?? other.step.from) : undefined,
      isRefusedSerially,
    }
  }

  private insertsAgain({ step: insert }: Action): boolean {
    const steps = this.inTurn().flatMap(({ journal = [] }) => journal)
    return steps.some((step) => step.call === 1 && step.id === insert.id && !changesNoRow(step))
  }

  /** Whether the reader has looked for a row that the other call inserts, and has itself inserted only different ones. */
  private insertsOtherRows({ table, read, other, relying }: StaleRead): boolean {
    if (![other, relying].every(({ step }) => step.statement?.verb === 'insert')) return false
    const name = tableNameOf(table)
    const { added = [] } = this.changesOf(table) ?? {}
    const isSought = (row: StoredRow): boolean => mayRead(read.step, name, row)
    const ownRows = added.filter((row) => mayWrite(relying.step, name, row))
    return added.some(isSought) && ownRows.length > 0 && !ownRows.some(isSought)
  }

  /** An ORM reads a row together with a list, and saves it by writing the row and replacing the list. */
  private parentOf(table: string, read: Action, other: Action, ownWrites: readonly Action[]): ContestedData['parent'] {
    if (other.step.statement?.verb === 'update') return undefined
    const isSaved = (one: string): boolean =>
      (this.changesOf(one)?.removed.length ?? 1) === 1 && ownWrites.some(({ tables }) => tables[0] === one)
    const parent = read.tables.find((one) => one !== table && isSaved(one))
    return parent === undefined ? undefined : { table: tableNameOf(parent), key: this.changesOf(parent)?.key ?? [] }
  }

  /** Only two equal calls show that each adds its amount. Two others might as well set a bit each. */
  private countersOf(table: string, read: Action): readonly Difference[] {
    const { result } = this.anomaly
    const differences = this.anomaly.differences.filter((one) => this.damaged.has(one.table))
    const [a, b] = result.trial.operations
    const isCounter = (difference: Difference): boolean => {
      const { column, before, now, serial } = difference
      // A key of Redis that does not exist counts from zero.
      const start = before === undefined && read.step.statement?.store === 'redis' ? 0 : numberIn(before)
      const amount = numberIn(now) - start
      return (
        difference.table === table &&
        column !== undefined &&
        amount !== 0 &&
        isAlmost(start + 2 * amount, numberIn(serial))
      )
    }
    return a === b && differences.every(isCounter) ? differences : []
  }

  /** The writes of two calls, and without wrong data also their reads, if there are few enough to take in. */
  private overlap(): Cause | undefined {
    const ofCalls = this.actions.filter(({ step }) => step.call !== undefined)
    const writes = ofCalls.filter((action) => action.isWrite && this.matters(action))
    const written = new Set(writes.flatMap(({ tables }) => tables))
    const on = (tables: ReadonlySet<string>) => (action: Action) => action.tables.some((table) => tables.has(table))
    const choices = this.damaged.size > 0 ? [writes.filter(on(this.damaged)), writes] : [ofCalls.filter(on(written))]
    const actions = choices.find(
      (some) => unique(some.map(({ step }) => step.call)).length === 2 && some.length <= MAX_OVERLAPPING_STEPS,
    )
    return (
      actions && {
        kind: 'overlap',
        steps: actions.map((action) => causeStep(action.isWrite ? 'write' : 'read', action)),
      }
    )
  }
}

/** Whether a read can depend on what has changed. It does not if it names none of the changed columns. */
function dependsOn({ step }: Action, { table, column }: Difference): boolean {
  const used = step.rows?.find((one) => one.table === tableNameOf(table))?.names
  return used === undefined || column === undefined || used.includes(column.split('.')[0]!.toLowerCase())
}

function columnsOf(differences: readonly Difference[]): readonly string[] {
  return unique(differences.flatMap(({ column }) => column || []))
}

/**
 * Keeps only the changes that a condition can test reliably, if there are any. A status detects another write as well
 * as the list of all statuses does.
 */
function preferExact(changes: readonly Difference[]): readonly Difference[] {
  const exact = changes.filter((change) => change.column !== undefined && !isInexact(change))
  return exact.length > 0 ? exact : changes
}

/** JavaScript drops the microseconds of a time, and SQL cannot compare every JSON type with a parameter. */
function isInexact({ before, now = '' }: Difference): boolean {
  return isAnyTime(before) || /^[[{]/.test(now)
}

function wasNull({ before }: Difference): boolean {
  return before === 'null'
}

/** Sums of decimal amounts are not exact. */
function isAlmost(a: number, b: number): boolean {
  return Math.abs(a - b) < 1e-6
}
