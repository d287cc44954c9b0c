/** Collects what the guesses of checks/excuses.ts have excused in a trial, and lets the user's options overrule them. */
import { type GuessId, isGuess } from '../../../checks/excuses.ts'
import type { Difference } from '../../../checks/operation-results.ts'
import { CALLS, coveredBy, namedBy, OUTCOME, pathOf, responsePath } from '../data/paths.ts'
import type { Rules } from '../data/spec.ts'
import type { Anomaly, GuessedDifference, Ruling } from './anomaly.ts'

export function settleGuesses(ruling: Ruling, rules: Rules): Ruling {
  const { anomaly, excused = [], guessed = [] } = ruling
  const inData = excused.flatMap((difference): GuessedDifference[] =>
    isGuess(difference.excuse) ? [{ rule: difference.excuse, difference }] : [],
  )
  const isIgnored = coveredBy(rules.ignore)
  const open = [...inData, ...guessed].filter(({ difference }) => !isIgnored(pathOf(difference)))
  const overruled = open.filter(({ difference }) => isOverruled(difference, rules))
  return {
    ...ruling,
    anomaly: anomaly ?? overruled[0]?.otherwise,
    guessed: open.filter((guess) => !overruled.includes(guess)),
  }
}

/** An entry for a whole service or table is about its rows, so only one that names the calls or the outcome counts. */
export function isOverruled(difference: Difference, { strict }: Pick<Rules, 'strict'>): boolean {
  const entries = strict.filter((entry) => entry.endsWith(CALLS) || entry.endsWith(OUTCOME))
  return namedBy(entries)(pathOf(difference))
}

export function outcomeDifference(operationName: string): Difference {
  return { table: responsePath(operationName), column: OUTCOME, now: undefined, serial: undefined }
}

/** Excuses an anomaly by a guess about what the responses of an operation mean. */
export function guessOutcome(rule: GuessId, operationName: string, otherwise: Anomaly): GuessedDifference {
  return { rule, difference: outcomeDifference(operationName), otherwise }
}
