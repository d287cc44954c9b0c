/** Decides which anomalies are only warnings. Each rule asks for evidence, and whatever lacks it is an error. */
import type { Difference, WarningReason } from '../../results/operation-results.ts'
import { distinct, unique } from '../data/lists.ts'
import type { Masks } from '../data/masks.ts'
import { CALLS, pathOf } from '../data/paths.ts'
import type { TrialResult, UnreadData } from '../data/trial.ts'
import { type Anomaly, checkOf } from '../judge/anomaly.ts'
import { numberIn } from '../judge/comparer.ts'
import { isSignOut } from '../judge/deletion.ts'
import { isOverruled, outcomeDifference } from '../judge/guesses.ts'
import { judge, type Judgement } from '../judge/judge.ts'
import { hasSameWinners } from '../judge/race.ts'
import { SerialRuns } from '../judge/serial-runs.ts'
import { isPlainLogEntry, isPlainNotice, leavesOf, repeatsAmount } from './contents.ts'
import { listGuessedWarnings } from './guesses.ts'
import { findMildFault } from './mild-faults.ts'

type DataReason = Extract<WarningReason, { table: string }>

/** A longer window, such as that of a daily quota, keeps a user out for long enough to matter. */
const MAX_COUNTER_LIFETIME_MS = 60_000

export class SeverityRules {
  private readonly serial: SerialRuns
  private readonly masks: Masks
  private readonly unread: UnreadData
  private readonly withoutTables = new Map<string, SerialRuns>()

  constructor(serial: SerialRuns, masks: Masks, unread: UnreadData = { logs: [], sortKeys: [] }) {
    this.serial = serial
    this.masks = masks
    this.unread = unread
  }

  /** Marks the warnings of a trial, and puts the differences that matter first. */
  grade(judgement: Judgement): Judgement {
    const guessed = [...(judgement.guessed ?? [])]
    const anomalies = judgement.anomalies.flatMap((anomaly): Anomaly | Anomaly[] => {
      if (anomaly.isDeclaredBug === true) return anomaly
      const bookkeeping = this.findBookkeeping(anomaly)
      if (bookkeeping !== undefined) {
        const excused = { ...anomaly, warning: bookkeeping }
        if (this.unread.isProvisional === true) return excused
        guessed.push(...listGuessedWarnings(this.serial.spec, excused).filter(({ rule }) => rule === 'bookkeeping'))
        return []
      }
      const minor = anomaly.differences.filter((one) => this.reasonFor(one, anomaly.result) !== undefined)
      const major = anomaly.differences.filter((one) => !minor.includes(one))
      const differences = [...major, ...minor.map((one) => ({ ...one, isMinor: true }))]
      return { ...anomaly, differences, warning: this.warningOf(anomaly) }
    })
    return { ...judgement, anomalies, guessed }
  }

  private warningOf(anomaly: Anomaly): readonly WarningReason[] | undefined {
    const { differences, remains = [] } = anomaly
    const aboutMocks = this.findDoubtfulMocks(anomaly)
    if (aboutMocks !== undefined) return aboutMocks
    if (isOutage(anomaly)) return undefined
    if (differences.length === 0) return this.ofResponses(anomaly)
    if (differences.every((one) => this.isBriefOvercount(one, anomaly)))
      return distinct(differences.map(({ table }) => ({ kind: 'counter', table }) as const))
    // A failed call is as harmless if it leaves only its log entry, as if it lacks only that.
    const aboutData = this.ofData(anomaly, differences) ?? this.ofData(anomaly, remains) ?? this.ofOtherOrder(anomaly)
    const otherwise = findMildFault(anomaly, this.serial)
    if (aboutData === undefined || otherwise === undefined) return aboutData ?? otherwise
    return aboutData.map((reason) => (reason.kind === 'log' ? { ...reason, otherwise } : reason))
  }

  /** The bookkeeping columns without which a fault leaves nothing wrong, and the later call works as usual. */
  private findBookkeeping(anomaly: Anomaly): readonly WarningReason[] | undefined {
    const { result, differences, remains = [] } = anomaly
    if (checkOf(anomaly) !== 'half done' && checkOf(anomaly) !== 'lost') return undefined
    const allowed = (this.unread.bookkeeping ?? []).filter((column) => !this.serial.comparer.isStrict(pathOf(column)))
    for (const changed of [remains, differences]) {
      const columns = allowed.filter((column) => changed.some((difference) => pathOf(difference) === pathOf(column)))
      if (columns.length === 0) continue
      const { anomalies } = judge(result, this.ignoring(columns.map(pathOf)))
      const isExplained = anomalies.every((other) => checkOf(other) === 'crash' || this.findDoubtfulMocks(other))
      if (!isExplained) continue
      const otherwise = this.warningOf(anomaly)
      return columns.map((column) => ({ kind: 'bookkeeping', ...column, ...(otherwise && { otherwise }) }))
    }
    return undefined
  }

  /**
   * Returns reasons for a warning if a fault's damage concerns only mocks. The real function behind a mock may only
   * send a notice, and may never reject.
   */
  private findDoubtfulMocks({ symptom, result, differences }: Anomaly): readonly WarningReason[] | undefined {
    const { kind, target, operations } = result.trial
    if (kind === 'race') return undefined
    const usual = this.serial.once(operations[0] ?? '')[0]?.mockSteps ?? []
    const mocks = usual.filter(({ table }) => !this.serial.comparer.isStrict(table))
    const rejected = mocks.find(({ id }) => id === target?.step)
    if (symptom.kind === 'crash' && rejected !== undefined) return [{ kind: 'mock', table: rejected.table }]

    const isDoubtful = ({ table, column, now }: Difference): boolean => {
      // Lookups differ only if `strict` names them.
      if (column === CALLS) return false
      const steps = mocks.filter((step) => step.table === table)
      if (steps.length === 0) return false
      if (steps.every(({ effect }) => effect !== 'evident')) return true
      if (now !== undefined) return false
      // A service that fails for lack of the call has shown that it needs it.
      const isNeeded = symptom.kind === 'half done' && rejected?.table === table
      return !isNeeded || rejected.hasRecipient === true
    }
    if (differences.length === 0 || !differences.every(isDoubtful)) return undefined
    return distinct(differences.map(({ table }) => ({ kind: 'mock', table }) as const))
  }

  /** The order with the fewest differences is shown, but a race may differ from another only in a log. */
  private ofOtherOrder(anomaly: Anomaly): readonly WarningReason[] | undefined {
    const { symptom, result } = anomaly
    if (result.trial.kind !== 'race' || symptom.kind !== 'no serial order') return undefined
    const [a, b] = result.trial.operations as [string, string]
    const orders = [...this.serial.of(a, b), ...this.serial.of(b, a)].filter((run) => hasSameWinners(result, run))
    return this.serial
      .matches(result, unique(orders))
      .map(({ differences }) => this.ofData(anomaly, differences))
      .find((reasons) => reasons !== undefined)
  }

  private ofResponses({ symptom, result }: Anomaly): readonly WarningReason[] | undefined {
    if (symptom.kind === 'server error') return [{ kind: 'server error' }]
    const { operations } = result.trial
    // A test may repeat its request with a new token, which makes that a second operation.
    const targets = operations.map((label) =>
      this.serial.once(label)[0]?.requests.map(({ arguments: { path, query } }) => [path, query]),
    )
    const isDoubleDeletion =
      symptom.kind === 'both succeed' &&
      distinct(targets).length === 1 &&
      operations.every((one) => this.isDeletion(one))
    return isDoubleDeletion ? [{ kind: 'double deletion' }] : undefined
  }

  /** It may only mark its row as deleted, but must give its caller nothing new. */
  private isDeletion(label: string): boolean {
    const [single] = this.serial.once(label)
    if (single === undefined || single.setsCookie) return false
    const { requests, calls, changes } = single
    const { name } = this.serial.spec.operations[label]!
    const { names } = this.serial.comparer.maskedResponse(name, calls[0]!.body, changes)
    if (names.length > 0 || requests.length === 0 || isOverruled(outcomeDifference(name), this.serial.spec))
      return false
    return requests.every(({ method }) => method === 'DELETE') || isSignOut(label, this.serial)
  }

  private ofData({ result }: Anomaly, differences: readonly Difference[]): readonly WarningReason[] | undefined {
    const reasons = differences.map((difference) => this.reasonFor(difference, result))
    if (reasons.length === 0 || !reasons.every((reason) => reason !== undefined)) return undefined
    const serial = this.ignoring(unique(reasons.map(pathOf)))
    const hasOtherEffect = (label: string): boolean =>
      serial.spec.operations[label]!.isRead || serial.effectOf(label).length > 0
    if (!result.trial.operations.every(hasOtherEffect)) return undefined
    // An extra log entry may be the only trace of a code that was used twice, which shows once the log is left out.
    const remaining = judge(result, serial).anomalies.filter((one) => !isOutage(one))
    const further = remaining.map((one) => this.ofResponses(one))
    return further.every((one) => one !== undefined) ? distinct([...reasons, ...further.flat()]) : undefined
  }

  private reasonFor(difference: Difference, result: TrialResult): DataReason | undefined {
    const { table, column, now } = difference
    const { trial } = result
    const { serial } = this
    const singles = trial.operations.flatMap((label) => serial.once(label).slice(0, 1))
    const writers = singles.filter(({ changes }) => table in changes.tables)
    if (writers.length === 0 || serial.comparer.isStrict(pathOf(difference))) return undefined
    const log = this.unread.logs.find((one) => one.table === table)
    if (log === undefined) {
      if (this.isHiddenTie(difference, result)) return { kind: 'sort key', table, column: column! }
      const isLost = column === undefined && now === undefined
      return isLost && writers.every((one) => isPlainNotice(serial, one, table)) ? { kind: 'mail', table } : undefined
    }
    if (!writers.every((one) => isPlainLogEntry(serial, one, table))) return undefined
    // Clients may rely on a history to be complete, and may add up its amounts.
    const isRepeatedEntry = now !== undefined && !writers.some((one) => repeatsAmount(serial, one, table))
    const mayBeShown = trial.kind === 'race' && (column !== undefined || isRepeatedEntry)
    if (log.isShown === true) return mayBeShown ? { kind: 'history', table } : undefined
    const reason = { kind: 'log', table, ...(mayBeShown && { mayBeShown }) } as const
    if (column !== undefined) return reason
    // Rows that one route must write may be what it is for, although no test reads them.
    return log.evidence === undefined ? undefined : { ...reason, evidence: log.evidence }
  }

  /** A call must leave the number higher by one. Any other step may be an amount, and none means a semaphore that has lost a slot. */
  private isBriefOvercount(difference: Difference, { symptom, result }: Anomaly): boolean {
    const { table, column, before = '0', now, serial } = difference
    const isRepeatedByFault = symptom.kind === 'repeated' && result.trial.kind === 'lose' && result.calls.length === 1
    if (!isRepeatedByFault || column === undefined || this.serial.comparer.isStrict(pathOf(difference))) return false
    const { added = [], lifetimeMs = Infinity } = result.changes.tables[table] ?? {}
    const isBrief = added.every(({ expires }) => expires === true) && lifetimeMs <= MAX_COUNTER_LIFETIME_MS
    return isBrief && numberIn(serial) === numberIn(before) + 1 && numberIn(now) > numberIn(serial)
  }

  private isHiddenTie(
    { table, column, before, now = '' }: Difference,
    { trial, calls, changes }: TrialResult,
  ): boolean {
    if (trial.kind !== 'race' || column === undefined || before !== undefined) return false
    const tied = changes.tables[table]?.added.filter((row) => row[column] === Number(now)) ?? []
    const isReturned = leavesOf(calls.map(({ body }) => body)).includes(now)
    return tied.length > 1 && !isReturned && this.unread.sortKeys.includes(pathOf({ table, column }))
  }

  private ignoring(tables: readonly string[]): SerialRuns {
    const { spec, all } = this.serial
    const key = JSON.stringify(tables)
    if (!this.withoutTables.has(key))
      this.withoutTables.set(key, new SerialRuns({ ...spec, ignore: [...spec.ignore, ...tables] }, this.masks, all))
    return this.withoutTables.get(key)!
  }
}

function isOutage(anomaly: Anomaly): boolean {
  return checkOf(anomaly) === 'crash' || checkOf(anomaly) === 'stuck'
}
