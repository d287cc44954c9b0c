/** The rule for keys that expire, in races and under faults. Their use and their lifetime decide what may differ. */
import { RACE_KINDS } from '../../results/operation-results.ts'
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { type Excuses, type ExpiringKeys, listExpiringKeys } from '../data/masks.ts'
import type { Changes, TrialResult } from '../data/trial.ts'
import { type FoundDifference, numberIn } from './comparer.ts'

/** How a state compares with that of one serial run. */
export interface Match {
  readonly serial: TrialResult
  /** The state as it was compared, which may lack the remains of a declared failure. */
  readonly reading: Changes
  readonly differences: readonly FoundDifference[]
  readonly excused: readonly FoundDifference[]
}

/**
 * The longest lifetime with which a cache may be stale. Every cache-aside can go stale. A service that sets so short an
 * expiry has chosen to live with that.
 */
const MAX_STALE_CACHE_MS = 60_000
/** A wrong value that lives longer than this is there to stay, whatever its key is for. */
const MAX_TRANSIENT_MS = 3_600_000
/**
 * The shortest lifetime with which a counter is compared. A counter with a shorter window can expire while a race holds
 * a step, which looks like a lost update.
 */
const MIN_COUNTER_LIFETIME_MS = 10_000
/** A trial with its retries and waits lasts at most this many times `settle`. */
const SETTLES_PER_TRIAL = 2

export class ExpiryRule {
  private readonly keys: ReadonlyMap<string, ExpiringKeys>
  private readonly trialMs: number

  constructor(excuses: Excuses, settleMs: number) {
    this.keys = new Map(listExpiringKeys(excuses).map((keys) => [keys.table, keys]))
    this.trialMs = SETTLES_PER_TRIAL * settleMs
  }

  /** Excuses a difference that the use of its key allows, even if that key is all that an operation changes. */
  excuse(difference: FoundDifference, { trial }: TrialResult, { tables }: Changes): FoundDifference {
    const keys = this.keys.get(difference.table)
    if (keys === undefined) return difference
    const { use, lifetimeMs } = keys
    if (use === 'cache' && isMissingKey(difference)) return { ...difference, excuse: 'expires' }
    const hasLostExpiry = tables[difference.table]?.added.some(({ expires }) => expires !== true) === true
    if (hasLostExpiry) return difference
    if (use === 'cache') {
      const stale = { ...difference, lifetimeMs }
      return lifetimeMs <= MAX_STALE_CACHE_MS ? { ...stale, excuse: 'expires' } : stale
    }
    // A limiter may fail open, and may count a call that fails or is resent.
    const isFault = trial.kind !== 'serial' && !RACE_KINDS.has(trial.kind)
    return use === 'rate limit' && isFault ? { ...difference, excuse: 'expires' } : difference
  }

  /**
   * Finds the keys that are wrong for each of the serial runs that explain all other data. After a failed call, the
   * client knows that it has to try again, so keys that expire may be in any state.
   */
  findWrongKeys(result: TrialResult, equal: readonly Match[]): Match | undefined {
    if (result.calls.some(({ outcome }) => outcome !== 'ok')) return undefined
    const judged = equal.map((match) => ({
      ...match,
      differences: match.excused.filter((difference) => this.isWrong(difference, result, match)),
    }))
    const isAlwaysWrong = ({ table }: FoundDifference): boolean =>
      judged.every((match) => match.differences.some((other) => other.table === table))
    // A run that has the key with another value explains more than one that lacks it.
    const shown = judged.find((match) => match.differences.some(({ column }) => column !== undefined)) ?? judged[0]!
    const differences = shown.differences.filter(isAlwaysWrong)
    return differences.length === 0 ? undefined : { ...shown, differences }
  }

  private isWrong(difference: FoundDifference, result: TrialResult, match: Match): boolean {
    const { table, excuse } = difference
    if (excuse !== 'expires') return false
    const keys = this.keys.get(table)
    if (isMissingKey(difference)) return keys?.use === 'credential' && keys.lifetimeMs > this.trialMs
    if (keys?.use === 'cache') return keys.lifetimeMs > MAX_STALE_CACHE_MS

    const isRace = RACE_KINDS.has(result.trial.kind)
    if (keys?.use === 'rate limit' && !isRace) return false
    const counts = keys?.use === 'rate limit' || keys?.use === 'counter'
    if (counts && keys.lifetimeMs >= MIN_COUNTER_LIFETIME_MS && isMiscount(difference, match, keys)) return true
    // A key that the trial has failed to delete is not among its changes.
    const { lifetimeMs = 0 } = result.changes.tables[table] ?? match.serial.changes.tables[table] ?? {}
    return difference.now !== undefined && lifetimeMs > MAX_TRANSIENT_MS
  }
}

function isMissingKey({ column, now }: FoundDifference): boolean {
  return column === undefined && now === undefined
}

function isMiscount({ table, now, serial }: FoundDifference, { excused }: Match, { use }: ExpiringKeys): boolean {
  // Two calls can fall into different windows, each with a key of its own.
  const hasOtherKeys = excused.some((other) => other.table === table && other.column === undefined)
  if (hasOtherKeys) return false
  return use === 'counter' ? !isTimeCell(now) : Number.isFinite(numberIn(now) - numberIn(serial))
}
