import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import type { Attempt, CheckedAttempt } from './attempt.ts'

/**
 * The most attempts at one goal. A later request may come at a better moment, or in a state in which the goal's
 * requests work.
 */
const MAX_ATTEMPTS = 3
const PASSING_OBSTACLES = new Set<Obstacle['kind']>([
  'busy',
  'open transaction',
  'session state',
  'schema change',
  'other client',
  'stream',
  'large body',
  'not repeatable',
  'server clock',
  'file',
])

function isHangAfterFault(attempt: Attempt): boolean {
  return attempt.status === 'obstructed' && attempt.obstacle.kind === 'hang after fault'
}

/** The attempts at all goals with one key. */
export class GoalRecord {
  readonly routes: readonly string[]
  isGuess = false
  usesTwoRows = false
  /** The tables that the goal's first request has written. */
  writtenTables: readonly string[] = []
  /** The attempts so far. Empty if the goal has only been deferred. */
  readonly attempts: Attempt[] = []
  /** The test files that have led to the goal. Undefined stands for an unknown one. */
  readonly files = new Set<string | undefined>()
  /** The latest run of the suite that has reached the goal. */
  run = 0

  constructor(routes: readonly string[]) {
    this.routes = routes
  }

  get last(): Attempt | undefined {
    return this.attempts.at(-1)
  }

  get isWrongGuess(): boolean {
    return this.isGuess && this.last?.status === 'not applicable'
  }

  get wasTooLate(): boolean {
    return this.attempts.some(({ isTooLate }) => isTooLate)
  }

  get hasHungAfterFault(): boolean {
    return this.attempts.some(isHangAfterFault)
  }

  /** A goal is unfinished if another run of the suite could check more of it. */
  get isUnfinished(): boolean {
    const { last } = this
    if (last === undefined || last.isTooLate === true || isHangAfterFault(last)) return true
    return last.status === 'checked' && last.result.unknown.some(({ kind }) => kind === 'stopped')
  }

  /** A goal may improve if another request in the same run could check more of it. */
  get mayImprove(): boolean {
    const { last } = this
    if (this.attempts.length >= MAX_ATTEMPTS) return false
    if (last === undefined || last.isTooLate === true) return true
    return last.status === 'obstructed' ? PASSING_OBSTACLES.has(last.obstacle.kind) : last.status === 'not applicable'
  }

  /**
   * True if the only attempt has no finding, but has an anomaly that did not recur or trials that missed their step.
   * Real timing can cause either.
   */
  get isUnsettled(): boolean {
    const { last } = this
    if (last?.status !== 'checked' || last.findings.length > 0) return false
    if (this.attempts.filter(({ isTooLate }) => isTooLate !== true).length !== 1 || last.isTooLate === true)
      return false
    const { repaired, unknown } = last.result
    return repaired.length > 0 || unknown.some(({ kind }) => kind === 'unconfirmed' || kind === 'steps missed')
  }

  /** The attempt to report. One that is cut short or obstructed must not hide the findings of an earlier one. */
  get best(): CheckedAttempt | undefined {
    const checked = this.attempts.filter((attempt) => attempt.status === 'checked')
    if (this.last?.status === 'checked' && !this.isUnfinished) return this.last
    return checked.sort((a, b) => a.findings.length - b.findings.length).at(-1)
  }
}
