import { HANG_MS } from '../run/call.ts'
import { type Difference, type Model, pathOf } from './model.ts'
import { type CallResult, type Changes, minus, type Spec, type TrialResult, unique } from '../trial.ts'

/** The kinds of finding, worst first. */
export const CHECKS = ['repeated', 'lost', 'race', 'half done', 'crash', 'stuck'] as const

/** Something in a trial that no serial run explains. */
export interface Anomaly {
  readonly check: (typeof CHECKS)[number]
  /** Its entry for `known`, such as `race: add || pay`. */
  readonly id: string
  readonly sentence: string
  readonly result: TrialResult
  /** The nearest serial run, and how the trial differs from it. */
  readonly serial?: TrialResult | undefined
  readonly differences: readonly Difference[]
  /** The tables that a failed operation has changed. */
  readonly remains?: readonly string[] | undefined
  /** What calling the operation again did. */
  readonly retry?: string | undefined
}

/** Responses with which a service may legitimately reject a read while a write is in progress. */
const BUSY = /^(?:409|423|429|503)$/

interface Match {
  readonly serial: TrialResult
  readonly differences: readonly Difference[]
}

/** Compares trials with serial runs. */
export class Judge {
  /** The differences that did not count, and remarks about trials that passed. */
  readonly excused: Difference[] = []
  readonly remarks = new Set<string>()
  private readonly spec: Spec
  private readonly model: Model
  private readonly references: readonly TrialResult[]

  constructor(spec: Spec, model: Model, references: readonly TrialResult[]) {
    this.spec = spec
    this.model = model
    this.references = references
  }

  anomaliesOf(result: TrialResult): readonly Anomaly[] {
    const { kind } = result.trial
    const crashes = result.crashes.map(({ place, text }) => ({
      ...anomaly(result, 'crash', text),
      id: `crash: ${place}`,
    }))
    const wrong =
      kind === 'race' ? this.race(result) : kind === 'serial' || kind === 'leak' ? undefined : this.fault(result)
    const stuck = this.stuck(result, wrong === undefined)
    return [...crashes, ...(wrong ? [wrong] : []), ...(stuck ? [anomaly(result, 'stuck', stuck)] : [])]
  }

  private serial(...operations: readonly string[]): readonly TrialResult[] {
    return this.references.filter(({ trial }) => JSON.stringify(trial.operations) === JSON.stringify(operations))
  }

  /** Compares a result with serial runs, and returns the closest first. */
  private matches(changes: Changes, candidates: readonly TrialResult[]): readonly Match[] {
    const matches = candidates
      .map((serial) => {
        const all = this.model.allDifferences(changes, serial.changes).map((one) => this.withBefore(one, changes))
        return { serial, all, differences: all.filter(({ excuse }) => excuse === undefined) }
      })
      .sort((a, b) => a.differences.length - b.differences.length || a.all.length - b.all.length)
    if (matches[0]?.differences.length === 0) for (const difference of matches[0].all) this.excused.push(difference)
    return matches
  }

  /** Adds the earlier value to a difference in `observe`, taking it from the trial without operations. */
  private withBefore(difference: Difference, changes: Changes): Difference {
    if (difference.table !== 'observe') return difference
    const change = this.model
      .allDifferences(changes, this.serial()[0]!.changes)
      .find((one) => pathOf(one) === pathOf(difference))
    return { ...difference, before: change === undefined ? difference.now : change.serial }
  }

  private equals(changes: Changes, candidates: readonly TrialResult[]): boolean {
    return candidates.some((serial) => this.model.differences(changes, serial.changes).length === 0)
  }

  private race(result: TrialResult): Anomaly | undefined {
    const { calls, changes } = result
    const [a, b] = result.trial.operations as [string, string]
    const both = a === b ? `Two concurrent calls of ${a}` : `Concurrent calls of ${a} and ${b}`
    const orders = unique([...this.serial(a, b), ...this.serial(b, a)])
    const named = (list: readonly CallResult[], ...outcomes: string[]): string[] =>
      list.flatMap(({ operation, outcome }) => (outcomes.includes(outcome) ? operation : []))
    // An operation that was refused or failed may be left out of the order, but an acknowledged one may not.
    const explains = (order: TrialResult): boolean =>
      minus(named(calls, 'ok'), named(order.calls, 'ok')).length === 0 &&
      minus(named(order.calls, 'ok'), named(calls, 'ok', 'unknown')).length === 0
    const matches = this.matches(
      changes,
      unique([...orders, ...this.serial(a), ...this.serial(b), ...this.serial()]).filter(explains),
    )
    if (matches[0]?.differences.length === 0) return this.responses(result, matches)
    const nearest = this.matches(changes, orders)[0]!
    if (nearest.differences.length > 0 || matches.length > 0)
      return anomaly(result, 'race', `${both} end like no serial order`, matches[0] ?? nearest)
    const sentence = `${both} both succeed, although serially one is refused`
    // Two concurrent deletions may both succeed, because the rows are gone as each caller intended.
    if (!this.isDeletion(a) || !this.isDeletion(b)) return anomaly(result, 'race', sentence, nearest)
    this.remarks.add(`Both calls of a deletion can succeed\t${subjectOf(result)}`)
    return undefined
  }

  private isDeletion(name: string): boolean {
    const effect = this.model.differences(this.serial(name)[0]!.changes, this.serial()[0]!.changes)
    const rows = effect.filter(({ column }) => column === undefined)
    return rows.length > 0 && rows.every(({ now }) => now === undefined)
  }

  private responses(result: TrialResult, matches: readonly Match[]): Anomaly | undefined {
    const orders = matches.flatMap(({ serial, differences }) => (differences.length === 0 ? serial : []))
    const bodies = ({ calls, changes }: TrialResult, name: string): string[] =>
      calls.flatMap((call) => {
        if (call.operation !== name) return []
        if (call.outcome === 'ok') return `${call.text} ${this.model.responseOf(call, changes)}`
        return this.spec.operations[name]!.read === true && !BUSY.test(call.text) ? call.text : []
      })
    for (const name of unique(result.trial.operations)) {
      const own = bodies(result, name)
      const unexplained = orders.map((order) => minus(own, bodies(order, name))[0])
      if (unexplained.includes(undefined)) continue
      const { read, retryable } = this.spec.operations[name]!
      // Equal responses are harmless if both show the final state, but not if both match that of the first serial call.
      const hasTwoWinners = own.length === 2 && own.every((body) => body === bodies(orders[0]!, name)[0])
      if (read !== true && (!hasTwoWinners || retryable === true || this.isDeletion(name))) {
        this.remarks.add(`The data is right, but a response body matches no serial order\t${subjectOf(result)}`)
        continue
      }
      const serial = unique(
        this.references.flatMap((order) =>
          minus(order.trial.operations, result.trial.operations).length === 0 ? bodies(order, name) : [],
        ),
      ).join(hasTwoWinners ? ', then ' : ' or ')
      const sentence = hasTwoWinners
        ? `Two concurrent calls of ${name} both get the response of the first`
        : `${name} returns something that it returns in no serial order`
      const differences = [{ table: `response/${name}`, column: '', now: unexplained[0], serial }]
      return anomaly(result, 'race', sentence, {
        serial: orders[0]!,
        differences,
      })
    }
    return undefined
  }

  private fault(result: TrialResult): Anomaly | undefined {
    const { calls, changes, later, trial } = result
    const name = trial.operations[0]!
    const once = this.serial(name)
    const isAcknowledged = calls.some(({ outcome }) => outcome === 'ok')
    const allowed = isAcknowledged && this.spec.operations[name]!.read !== true ? once : [...once, ...this.serial()]
    if (this.matches(changes, allowed)[0]!.differences.length === 0) return undefined
    const match = this.matches(changes, once)[0]!
    const isRepeated =
      match.differences.some((one) => one.isDuplicate === true || isOvershoot(one)) ||
      this.equals(changes, this.serial(name, name))
    const isRepaired = later !== undefined && this.equals(later.changes, once)
    const advice =
      isRepaired && !isAcknowledged && calls.length === 1 ? ' If clients always retry, declare it retryable.' : ''
    const retry =
      later?.call &&
      `Calling it again (${later.call.text}) ${isRepaired ? 'repairs' : 'does not repair'} this.${advice}`
    const subject = calls.length > 1 ? `${name}, when retried,` : name
    const found = isRepeated
      ? anomaly(result, 'repeated', `${subject} takes effect more than once`, match)
      : isAcknowledged
        ? anomaly(result, 'lost', `${subject} is acknowledged, but its effect is missing or wrong`, match)
        : anomaly(result, 'half done', `${subject} fails, but part of its effect remains`, match)
    const changed = this.model.differences(changes, this.serial()[0]!.changes).map(({ table }) => table)
    return { ...found, retry, remains: found.check === 'half done' ? unique(changed) : undefined }
  }

  /** Why the service no longer works. */
  private stuck(
    { calls, later, changes, holdsLock, trial, outage }: TrialResult,
    isDataRight: boolean,
  ): string | undefined {
    const name = trial.operations[0]!
    if (outage !== undefined) return `A service does not come back: ${outage.replace(/\.$/, '')}`
    const hung = [...calls, later?.call].find((call) => call?.hangs)
    if (hung !== undefined) return `${hung.operation} gets no response within ${HANG_MS / 1000} s`
    if (holdsLock && !this.references.some((serial) => serial.holdsLock))
      return 'A transaction or lock stays open after the calls have ended'
    if (later?.call === undefined || !isDataRight || trial.kind === 'race') return undefined
    const { outcome, text } = later.call
    const [once, twice] = [this.serial(name), this.serial(name, name)]
    const isUndone = this.equals(changes, this.serial()) && !this.equals(changes, once)
    const failsAnyway = twice.some((serial) => serial.calls[1]!.outcome === 'unknown')
    const isIntact = isUndone || (this.equals(changes, once) && !failsAnyway)
    if (
      outcome === 'unknown' &&
      (isIntact || (trial.kind === 'leak' && twice.every((serial) => serial.calls[1]!.outcome === 'ok')))
    )
      return `${name} keeps failing after the fault has ended (${text})`
    // A rate limit counts failed calls too.
    const isLimited = text === '429' && (calls.length > 1 || twice.some((serial) => serial.calls[1]!.text === text))
    if (isLimited || (trial.kind === 'leak' && !isUndone)) return undefined
    const isRepeatable = outcome === 'ok' && !this.equals(changes, twice)
    if ((isUndone || isRepeatable) && !this.equals(later.changes, isUndone ? once : twice))
      return `After the fault has ended, another call of ${name} (${text}) does not have its usual effect`
    return undefined
  }
}

/** Whether a number has changed by a multiple of the change that one call makes. */
function isOvershoot({ before, now, serial }: Difference): boolean {
  const [was, is, should] = [before, now, serial].map((json) => Number(json?.replaceAll('"', '')))
  const times = (is! - was!) / (should! - was!)
  return Number.isInteger(times) && times > 1
}

function subjectOf({ trial: { kind, operations } }: TrialResult): string {
  return kind === 'race' ? [...operations].sort().join(' || ') : unique(operations).join(', ')
}

function anomaly(result: TrialResult, check: Anomaly['check'], sentence: string, match?: Match): Anomaly {
  return {
    check,
    id: `${check}: ${subjectOf(result)}`,
    sentence,
    result,
    serial: match?.serial,
    differences: match?.differences ?? [],
  }
}
