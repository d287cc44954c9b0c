/** Lists how a trial still differs from the serial runs that are taken to explain it. */
import type { GuessId } from '../../results/excuses.ts'
import { coveredBy, EXACT_TIME, JOB, ORDER, pathOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import type { GuessedDifference, Ruling } from './anomaly.ts'
import type { FoundDifference } from './comparer.ts'
import type { Match } from './expiry.ts'
import { chooseSymptom, guessesAmong, isOverruled } from './guesses.ts'
import type { SerialRuns } from './serial-runs.ts'
import { compareUncountedCalls } from './uncounted-calls.ts'

/** `accepted` are the matches that let the trial pass. Only a race with a job accepts one that has differences. */
export function listTolerated(
  result: TrialResult,
  accepted: readonly Match[],
  serial: SerialRuns,
): GuessedDifference[] {
  return [...compareUncountedCalls(result, accepted, serial), ...compareData(result, accepted, serial)]
}

/** The ruling for a trial that passes, with all the guesses that this has taken. */
export function passWithGuesses(result: TrialResult, accepted: readonly Match[], serial: SerialRuns): Ruling {
  return { guessed: [...guessesAmong(accepted[0]!.excused), ...listTolerated(result, accepted, serial)] }
}

function compareData(result: TrialResult, accepted: readonly Match[], serial: SerialRuns): GuessedDifference[] {
  const { spec } = serial
  const isIgnored = coveredBy(spec.ignore)
  const byRun: GuessedDifference[][] = []
  for (const match of accepted) {
    const guesses = compareWithRun(result, match, serial).filter(({ difference }) => !isIgnored(pathOf(difference)))
    if (guesses.length === 0) return []
    byRun.push(guesses)
  }
  // The trial fails only if `strict` rules out every run, so the report must offer the paths of all that are left.
  const stillAllowed = byRun.filter((guesses) => !guesses.some(({ difference }) => isOverruled(difference, spec)))
  return (stillAllowed.length > 0 ? stillAllowed : byRun).flat()
}

function compareWithRun(result: TrialResult, match: Match, serial: SerialRuns): GuessedDifference[] {
  const symptom = chooseSymptom(serial.spec, result)
  const guess = (rule: GuessId, aspect: string, difference: FoundDifference): GuessedDifference => {
    const column = difference.column ? `${difference.column}.${aspect}` : aspect
    const differences = [difference]
    const named = { ...difference, column }
    // `petrel test` keeps a half-done write as an error if `strict` names its remains.
    const remains = symptom.kind === 'half done' ? [named] : undefined
    const otherwise = { symptom, result, serial: match.serial, differences, remains, isDeclaredBug: true }
    return { rule, difference: named, otherwise }
  }
  const reorderedLists = serial.comparer.reorderedLists(match.reading, match.serial.changes)
  return [
    ...match.differences.map((difference) => guess('interrupted job', JOB, difference)),
    ...reorderedLists.map((difference) => guess('list order', ORDER, difference)),
    ...serial.shiftedTimes(result, match).map((difference) => guess('shifted time', EXACT_TIME, difference)),
  ]
}
