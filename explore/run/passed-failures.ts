import type { Violation } from '../../checks/verdict.ts'
import type { PassedFailure, RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { fingerprintOf, hasFingerprint } from './fingerprint.ts'
import { describeNearMiss, listMatchingEntries } from './known-entries.ts'

/** A node restarts after each error, which is slow. After this many with no operation between them, the run ends. */
const MAX_KNOWN_ERRORS = 100
/** The same for errors that are only being listed, where a quick report matters more. */
const MAX_NEW_ERRORS = 3

/** Decides which failures a run continues past, and remembers them. */
export class PassedFailures {
  /** In order of occurrence. */
  readonly list: PassedFailure[] = []
  /** True after a failure that leaves nothing to judge, such as an endless loop. */
  endsRun = false
  private readonly scenario: Scenario
  private readonly planned: RunPlan['failures']
  private readonly listsAll: boolean
  /** The errors since the latest operation began, and the number of operations by then. */
  private streak = { errors: 0, operations: 0 }

  constructor(scenario: Scenario, plan: RunPlan, listsAll: boolean) {
    this.scenario = scenario
    this.planned = plan.failures
    this.listsAll = listsAll
  }

  /** The failures that the run has passed only in order to list those behind them. */
  get listed(): readonly Violation[] {
    return this.list.filter(({ entries }) => this.listsAll && entries.length === 0).map(({ violation }) => violation)
  }

  /** Called when the run is repeated in a second world, which meets the same errors again. */
  beginRepeat(): void {
    this.streak = { errors: 0, operations: 0 }
  }

  has(violation: Violation): boolean {
    return this.list.some(({ fingerprint }) => hasFingerprint(this.scenario.name, violation, fingerprint))
  }

  isSought(violation: Violation): boolean {
    const sought = this.planned?.sought
    return sought !== undefined && hasFingerprint(this.scenario.name, violation, sought)
  }

  /** Whether the run continues after this violation, whose secrets must have been masked. */
  passes(violation: Violation, faultKinds: readonly string[]): boolean {
    // The body of a script test cannot continue after an error, so its sweep sorts out the known failures.
    if (this.scenario.scripted === true) return false
    const fingerprint = fingerprintOf(this.scenario.name, violation)
    const isSecondary = this.list.some((earlier) => earlier.fingerprint !== fingerprint)
    const entries = listMatchingEntries(this.scenario, violation, { faultKinds, isSecondary })
    const isPlanned = this.planned?.passed.includes(fingerprint) === true
    // An entry may match only some messages of a fingerprint, so a run can both pass it and fail with it.
    const passes = this.isSought(violation)
      ? isPlanned && entries.length > 0
      : isPlanned || entries.length > 0 || this.listsAll
    if (!passes) return false
    const isRepeat = (earlier: PassedFailure): boolean =>
      earlier.fingerprint === fingerprint && earlier.entries.length === entries.length
    if (!this.list.some(isRepeat)) this.list.push({ fingerprint, violation, entries, faultKinds })
    return true
  }

  /** Like `passes`, for a failure that has stopped a node or the progress of time. `operations` have begun so far. */
  passesError(violation: Violation, faultKinds: readonly string[], operations: number): boolean {
    if (!this.passes(violation, faultKinds)) return false
    const maxErrors = this.listed.length > 0 ? MAX_NEW_ERRORS : MAX_KNOWN_ERRORS
    this.streak = { errors: operations === this.streak.operations ? this.streak.errors + 1 : 1, operations }
    this.endsRun ||= violation.wholeRun === true || this.streak.errors > maxErrors
    return true
  }

  /** Adds what came before a violation to its explanation. */
  explain(violation: Violation, faultKinds: readonly string[]): Violation {
    if (this.listsAll) return violation
    const because = this.list.map(
      ({ fingerprint, violation: { property, summary } }) =>
        `This run continued past another failure (${fingerprint}), which may be the cause. ${property}: ${summary}`,
    )
    const nearMiss = describeNearMiss(this.scenario, violation, faultKinds)
    if (nearMiss !== undefined) because.push(nearMiss)
    return because.length === 0 ? violation : { ...violation, because: [...violation.because, ...because] }
  }
}
