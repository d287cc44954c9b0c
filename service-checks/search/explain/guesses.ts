/** Describes what guesses have excused, for the report. */
import { type Guess, isGuess } from '../../results/excuses.ts'
import { needsFault, type WarningReason } from '../../results/operation-results.ts'
import { isSecretName } from '../../../sim/secrets/policy.ts'
import { unique } from '../data/lists.ts'
import { CALLS, coveredBy, JOB, namesAspect, OUTCOME, pathOf, shortPath } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import type { TrialResult } from '../data/trial.ts'
import { type Anomaly, type GuessedDifference, namesIn } from '../judge/anomaly.ts'
import { numberIn } from '../judge/comparer.ts'
import { outcomeDifference } from '../judge/guesses.ts'
import type { JudgeSpec } from '../judge/serial-runs.ts'
import { compareResponses, compareValues } from './excused-values.ts'

export function describeGuess(spec: Spec, result: TrialResult, guessed: GuessedDifference): Guess {
  const { rule, difference } = guessed
  const { table, column, now, serial } = difference
  const isAboutColumn = rule === 'bookkeeping' || rule === 'sort key' || namesAspect(pathOf(difference))
  const numbers = { now: numberIn(now), serial: numberIn(serial) }
  const mayBeSecret = column !== CALLS && pathOf(difference).split(/[/.:]/).some(isSecretName)
  const changeOfRow = now === undefined ? 'missing' : 'extra'
  const hasNumbers = Number.isFinite(numbers.now - numbers.serial)
  const values = column === OUTCOME ? compareResponses(guessed) : mayBeSecret ? undefined : compareValues(difference)
  return {
    rule,
    operations: unique(namesIn(spec, result)).sort(),
    trigger: needsFault(result.trial) ? 'fault' : 'race',
    path: shortPath(spec, isAboutColumn ? pathOf(difference) : table),
    change: column === undefined || column === JOB ? changeOfRow : 'other',
    ...(hasNumbers && !mayBeSecret && { numbers }),
    ...(!hasNumbers && values !== undefined && { values }),
  }
}

/** The differences that make an anomaly a warning only by a guess. */
export function listGuessedWarnings(spec: JudgeSpec, anomaly: Anomaly): readonly GuessedDifference[] {
  const { warning = [], differences, remains = [], result } = anomaly
  const reasons = warning.flatMap((reason): readonly WarningReason[] =>
    reason.kind === 'bookkeeping' ? [reason, ...(reason.otherwise ?? [])] : [reason],
  )
  const guessed = reasons.flatMap((reason): GuessedDifference[] => {
    const rule = reason.kind
    if (!isGuess(rule)) return []
    if (!('table' in reason))
      return [{ rule, difference: outcomeDifference(namesIn(spec, result)[0]!), otherwise: anomaly }]
    const { table } = reason
    const column = 'column' in reason ? reason.column : undefined
    const shown = [...differences, ...remains].find(
      (one) => one.table === table && one.column === (column ?? one.column),
    )
    return [{ rule, difference: shown ?? { table, column, now: undefined, serial: undefined } }]
  })
  return guessed.filter(({ difference }) => !coveredBy(spec.ignore)(pathOf(difference)))
}
