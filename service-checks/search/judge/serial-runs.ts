import { sortedBy } from '../data/lists.ts'
import type { Masks } from '../data/masks.ts'
import { OBSERVED, pathOf } from '../data/paths.ts'
import type { Rules, Spec } from '../data/spec.ts'
import type { Changes, TrialResult } from '../data/trial.ts'
import { Comparer, type FoundDifference, MIN_SLACK_MS } from './comparer.ts'
import { withoutDeclaredFailures } from './declared-failures.ts'
import { ExpiryRule, type Match } from './expiry.ts'
import { holdsTime } from './rows.ts'
import { cellOf, type TimeUpdate } from './time-updates.ts'

/** The options that the judge needs. */
export type JudgeSpec = Rules & Pick<Spec, 'operations' | 'settleMs' | 'fakes' | 'outcome'>

/** A retry with exponential backoff schedules its next attempt several times further ahead than the first one did. */
const SETTLES_OF_SLACK_AFTER_FAULT = 4

/** The serial runs, which define the allowed outcomes, and the means to compare a trial with them. */
export class SerialRuns {
  readonly spec: JudgeSpec
  readonly comparer: Comparer
  readonly all: readonly TrialResult[]
  readonly expiry: ExpiryRule
  private readonly byOperations: ReadonlyMap<string, readonly TrialResult[]>

  constructor(spec: JudgeSpec, masks: Masks, all: readonly TrialResult[]) {
    this.spec = spec
    this.comparer = new Comparer(spec, masks)
    this.all = all
    this.expiry = new ExpiryRule(masks.excuses, spec.settleMs)
    this.byOperations = Map.groupBy(all, ({ trial }) => JSON.stringify(trial.operations))
  }

  /** The runs of exactly these operations, in this order. They differ in their pauses. */
  of(...operations: readonly string[]): readonly TrialResult[] {
    return this.byOperations.get(JSON.stringify(operations)) ?? []
  }

  /** The runs in which the operation succeeds on its own. */
  once(operation: string): readonly TrialResult[] {
    return this.of(operation).filter(({ calls }) => calls[0]!.outcome === 'ok')
  }

  /** The state when nothing is called. */
  get untouched(): Changes {
    return this.of()[0]!.changes
  }

  /** Compares a state of a trial with serial runs, and returns the closest first. */
  matches(result: TrialResult, candidates: readonly TrialResult[], changes = result.changes): readonly Match[] {
    const slackMs = this.slackMsOf(result)
    const matches = this.readingsOf(result, changes).flatMap((reading) =>
      candidates.map((serial): Match => {
        const ordinary = this.comparer.allDifferences(reading, serial.changes, slackMs)
        const lostTimes = this.lostTimes(result, reading, serial).filter(
          (lost) => !ordinary.some((one) => one.row === lost.row && pathOf(one) === pathOf(lost)),
        )
        const all = [...ordinary, ...lostTimes].map((one) => this.expiry.excuse(one, result, reading))
        return {
          serial,
          reading,
          differences: all.filter(({ excuse }) => excuse === undefined).map((one) => this.withBefore(one, reading)),
          excused: all.filter(({ excuse }) => excuse !== undefined),
        }
      }),
    )
    // Entries of `known` name the differences from the nearest run, so a lost time must not change which one that is.
    return sortedBy(matches, ({ differences, excused }) => [
      Number(differences.length > 0),
      differences.filter(({ isLostTime }) => isLostTime !== true).length,
      excused.length,
    ])
  }

  /** The times that differ by more than the clock explains, and that `match` accepts only because a fault causes delays. */
  shiftedTimes(result: TrialResult, match: Match): readonly FoundDifference[] {
    if (this.slackMsOf(result) <= MIN_SLACK_MS) return []
    const knownPaths = new Set([...match.differences, ...match.excused].map(pathOf))
    const differences = this.comparer.differences(match.reading, match.serial.changes, MIN_SLACK_MS)
    return differences.filter((one) => holdsTime(one.now) && !knownPaths.has(pathOf(one)))
  }

  /** Whether a state of a trial is that of one of these serial runs. */
  explains(result: TrialResult, candidates: readonly TrialResult[], changes = result.changes): boolean {
    return this.matches(result, candidates, changes)[0]?.differences.length === 0
  }

  /** What an operation changes when it runs alone. */
  effectOf(operation: string): readonly FoundDifference[] {
    return this.once(operation).flatMap(({ changes }) => this.comparer.differences(changes, this.untouched))
  }

  /** The times that an operation refreshes whenever it runs alone, and that an idle system leaves as they are. */
  timesRefreshedBy(operation: string): readonly TimeUpdate[] {
    const [first, ...others] = this.once(operation)
    if (first === undefined) return []
    const cellsOf = ({ changes }: TrialResult): ReadonlySet<string> =>
      new Set(this.comparer.refreshedTimes(changes).map(cellOf))
    const [inOthers, whileIdle] = [others.map(cellsOf), this.of().map(cellsOf)]
    return this.comparer.refreshedTimes(first.changes).filter((update) => {
      const cell = cellOf(update)
      return inOthers.every((cells) => cells.has(cell)) && !whileIdle.some((cells) => cells.has(cell))
    })
  }

  private slackMsOf({ trial: { kind } }: TrialResult): number {
    const isFault = kind !== 'race' && kind !== 'serial'
    return isFault ? SETTLES_OF_SLACK_AFTER_FAULT * this.spec.settleMs : MIN_SLACK_MS
  }

  /** The times that a race of two successful calls leaves as they were, although the serial run refreshes them. */
  private lostTimes({ trial, calls }: TrialResult, changes: Changes, serial: TrialResult): readonly FoundDifference[] {
    if (trial.kind !== 'race' || calls.some(({ outcome }) => outcome !== 'ok')) return []
    // The serial run may be later than the race, when a time that is refreshed once a minute has become due.
    const certain = new Set(trial.operations.flatMap((label) => this.timesRefreshedBy(label)).map(cellOf))
    const expected = this.comparer.refreshedTimes(serial.changes).filter((update) => certain.has(cellOf(update)))
    return this.comparer.keptTimes(changes, expected)
  }

  /** The state as it is, and also without the remains that the test allows if a call has failed. */
  private readingsOf({ trial, calls, hit }: TrialResult, changes: Changes): readonly Changes[] {
    const { failureStates, compensations } = this.spec
    const isDeclared = Object.keys({ ...failureStates, ...compensations }).length > 0
    const hasFailed = calls.some(({ outcome }) => outcome !== 'ok')
    if (!isDeclared || !hasFailed) return [changes]
    const readings = [withoutDeclaredFailures(changes, this.spec, hit?.service), changes]
    if (trial.kind === 'lose') readings.push(withoutDeclaredFailures(changes, this.spec, hit?.service, true))
    return readings
  }

  /** `observe` is not called before a trial, so its earlier value comes from the run without operations. */
  private withBefore(difference: FoundDifference, changes: Changes): FoundDifference {
    if (difference.table !== OBSERVED) return difference
    const sinceStart = this.comparer.allDifferences(changes, this.untouched)
    const change = sinceStart.find((one) => pathOf(one) === pathOf(difference))
    return { ...difference, before: change === undefined ? difference.now : change.serial }
  }
}
