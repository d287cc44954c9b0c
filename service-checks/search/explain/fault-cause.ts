/** Finds what a fault has left committed, what it has prevented, and what it has caused to happen twice. */
import type { Cause, CauseStep } from '../../results/finding-cause.ts'
import { minus } from '../data/lists.ts'
import type { Spec } from '../data/spec.ts'
import type { TrialResult } from '../data/trial.ts'
import type { Anomaly } from '../judge/anomaly.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { type Action, actionsOf, causeStep } from './timeline.ts'
import { explainRolledBackCommit, findEmptyTransaction } from './transactions.ts'

const idOf = ({ step }: Action): string => step.id

export function faultCause(spec: Pick<Spec, 'fakes'>, anomaly: Anomaly, serial: SerialRuns): Cause | undefined {
  const { result, symptom, differences } = anomaly
  const { journal: trialSteps = [] } = result
  const rolledBack = symptom.kind === 'lost' ? explainRolledBackCommit(trialSteps) : undefined
  if (rolledBack !== undefined) return rolledBack
  const [label] = result.trial.operations
  const usual = (label === undefined ? serial.of() : serial.once(label)).find(({ journal }) => journal !== undefined)
  if (usual === undefined) return undefined
  const writesOf = (run: TrialResult): readonly Action[] =>
    actionsOf(spec, run).filter(({ visibleAt }) => visibleAt !== undefined)
  const touches = (tables: readonly { readonly table: string }[]) => (action: Action) =>
    tables.some(({ table }) => action.tables.includes(table))
  const [done, expected] = [writesOf(result), writesOf(usual)]
  const isDamaged = touches(differences)

  if (symptom.kind === 'repeated') {
    const repeats = minus(done, expected, idOf).filter(isDamaged)
    const firsts = repeats.flatMap((repeat) => done.find((one) => one !== repeat && idOf(one) === idOf(repeat)) ?? [])
    const steps = done.flatMap((action) => {
      if (firsts.includes(action)) return causeStep('committed', action)
      return repeats.includes(action) && firsts.some((first) => idOf(first) === idOf(action))
        ? causeStep('repeated', action)
        : []
    })
    return steps.length === 0 ? undefined : { kind: 'repeated', steps: withoutRepeats(steps) }
  }

  // A transaction cannot take back what the function behind a mock has done, so such a call is a part of the cause.
  const mocks = findMocksWithinWork(expected, usual)
  const isMock = ({ step }: Action): boolean => mocks.has(step.id)
  const remains = touches([
    ...serial.comparer.differences(result.changes, serial.untouched),
    ...(anomaly.remains ?? []),
  ])
  const committed = done.filter((action) => remains(action) || isMock(action))
  const absent = minus(expected, done, idOf)
  const isWorkLost = absent.some((action) => action.step.call === undefined && isDamaged(action))
  // The job that would have led to missing background work is in a queue, which is not compared itself.
  const isHandOver = ({ step }: Action): boolean =>
    isWorkLost && step.call !== undefined && committed.every((one) => one.step.to !== step.to)
  const onlyMocksRemain = committed.length > 0 && committed.every(({ step }) => step.isMock)
  const missing =
    symptom.kind === 'refused but done'
      ? []
      : absent.filter((action) => isDamaged(action) || isHandOver(action) || isMock(action) || onlyMocksRemain)
  if (missing.length === 0 && (symptom.kind !== 'refused but done' || committed.length === 0)) return undefined
  const empty = findEmptyTransaction(trialSteps)
  const isBypassed =
    empty !== undefined && committed.some(({ step, isInTransaction }) => step.to === empty.to && !isInTransaction)
  const steps = [
    ...(isBypassed ? [empty] : []),
    ...committed.map((action) => causeStep('committed', action)),
    ...missing.map((action) => missingStep(action, result)),
    ...(symptom.kind === 'lost' ? failedCommitOf(result) : []),
  ]
  return { kind: 'interrupted', steps: withoutRepeats(steps) }
}

/** The ids of the mocks that a complete request calls between two of its writes, or before them with an evident effect. */
function findMocksWithinWork(writes: readonly Action[], { mockSteps = [] }: TrialResult): ReadonlySet<string> {
  const stored = writes.filter(({ step }) => step.isMock !== true)
  const within = writes.filter(({ step, at }) => {
    if (step.isMock !== true || !stored.some((write) => write.at > at)) return false
    return (
      stored.some((write) => write.at < at) ||
      mockSteps.some(({ id, effect }) => id === step.id && effect === 'evident')
    )
  })
  return new Set(within.map(idOf))
}

/** The COMMIT of a request that was acknowledged although that statement never arrived. */
function failedCommitOf({ journal = [], hit, calls, trial }: TrialResult): readonly CauseStep[] {
  const step = journal.find(
    ({ isLost, statement, call }) => isLost && statement?.verb === 'commit' && call !== undefined,
  )
  const isIgnored = step !== undefined && trial.kind === 'lose' && calls.length === 1 && hit?.isAfterResponse !== true
  return isIgnored ? [causeStep('missing', { step, tables: [], isCall: false })] : []
}

/** The serial run has no source lines, but the trial may have tried the step, or made it when it called again. */
function missingStep(action: Action, { journal = [] }: TrialResult): CauseStep {
  const attempts = journal.filter(({ id }) => id === action.step.id)
  const own = attempts.filter(({ isFollowUp }) => !isFollowUp)
  const attempt = own.find(({ isLost }) => isLost) ?? own.at(-1)
  // A mail takes several steps, of which the fault may have hit an earlier one.
  const earlier =
    action.step.statement === undefined ? journal.filter(({ isHit, to }) => isHit && to === action.step.to) : []
  const source = attempt?.source ?? [...attempts, ...earlier].find((one) => one.source !== undefined)?.source
  // Credentials are masked by what the trial's own run has seen, so no value from another run may be shown.
  const text = attempt === undefined ? action.step.name : (attempt.statement?.text ?? attempt.label)
  return { ...causeStep('missing', action), text, source, sent: attempt?.sent }
}

/** A statement in a loop is shown once. */
function withoutRepeats(steps: readonly CauseStep[]): readonly CauseStep[] {
  return steps.filter(
    (step) => step === steps.find(({ role, to, name }) => role === step.role && to === step.to && name === step.name),
  )
}
