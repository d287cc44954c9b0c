/** Collects what the guesses of service-checks/results/excuses.ts have excused in a trial, and lets the user's options overrule them. */
import { type GuessId, isGuess } from '../../results/excuses.ts'
import type { Difference, Symptom } from '../../results/operation-results.ts'
import { coveredBy, namedBy, namesAspect, OUTCOME, pathOf, responsePath } from '../data/paths.ts'
import type { Rules, Spec } from '../data/spec.ts'
import type { TrialResult } from '../data/trial.ts'
import { type Anomaly, type GuessedDifference, namesIn, type Ruling } from './anomaly.ts'
import type { FoundDifference } from './comparer.ts'

export function settleGuesses(ruling: Ruling, rules: Rules): Ruling {
  const { anomaly, excused = [], guessed = [] } = ruling
  const isIgnored = coveredBy(rules.ignore)
  const open = [...guessesAmong(excused), ...guessed].filter(({ difference }) => !isIgnored(pathOf(difference)))
  const overruled = open.filter(({ difference }) => isOverruled(difference, rules))
  return {
    ...ruling,
    anomaly: anomaly ?? overruled[0]?.otherwise,
    guessed: open.filter((guess) => !overruled.includes(guess)),
  }
}

export function guessesAmong(excused: readonly FoundDifference[]): GuessedDifference[] {
  return excused.flatMap((difference) => (isGuess(difference.excuse) ? { rule: difference.excuse, difference } : []))
}

/** The symptom of a trial whose only flaw is a difference that a guess would have excused. */
export function chooseSymptom(spec: Pick<Spec, 'operations'>, result: TrialResult, isRepeated = false): Symptom {
  const { trial, calls } = result
  if (trial.kind === 'race') return { kind: 'no serial order' }
  if (trial.kind === 'serial') return { kind: 'depends on order' }
  if (trial.kind === 'background') return { kind: 'overwritten by background' }
  if (trial.kind === 'lag') return { kind: 'stale read', operation: namesIn(spec, result).at(-1)! }
  const hasFailed = calls.length > 0 && calls.every(({ outcome }) => outcome !== 'ok')
  if (trial.kind === 'delay' && !hasFailed) return { kind: 'depends on schedule' }
  if (isRepeated) return { kind: 'repeated' }
  return { kind: hasFailed ? 'half done' : 'lost' }
}

/** An entry for a whole service or table is about its rows, so only one that names the aspect counts. */
export function isOverruled(difference: Difference, { strict }: Pick<Rules, 'strict'>): boolean {
  return namedBy(strict.filter(namesAspect))(pathOf(difference))
}

export function outcomeDifference(operationName: string): Difference {
  return { table: responsePath(operationName), column: OUTCOME, now: undefined, serial: undefined }
}

/** Excuses an anomaly by a guess about what the responses of an operation mean. */
export function guessOutcome(rule: GuessId, operationName: string, otherwise: Anomaly): GuessedDifference {
  return { rule, difference: outcomeDifference(operationName), otherwise }
}
