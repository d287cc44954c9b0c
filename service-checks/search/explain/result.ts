/** Sums up what a check has tried, and why it may have no verdict. */
import type { OperationsResult, TrialCount, UnknownReason } from '../../results/operation-results.ts'
import { distinct, unique } from '../data/lists.ts'
import { hasMissed, type TrialResult } from '../data/trial.ts'
import { type Anomaly, checkOf, identityOf, idOf, namesIn } from '../judge/anomaly.ts'
import type { Judgement } from '../judge/judge.ts'
import type { Profile } from '../learn/profile.ts'
import { wouldFail } from './finding.ts'
import { describeGuess, listGuessedWarnings } from './guesses.ts'
import { acceptingEntry } from './known.ts'
import { type Checked, omissionsOf } from './omissions.ts'

/** The trials of a check after their anomalies have been confirmed or have vanished. */
export interface Outcome extends Omit<Checked, 'excused'> {
  readonly judgements: ReadonlyMap<TrialResult, Judgement>
  /** The id of the finding to which an anomaly belongs. Undefined if it was not confirmed. */
  readonly findingOf: (anomaly: Anomaly) => string | undefined
  readonly prunedTrials: number
  readonly resetCosts: OperationsResult['resetCosts']
  readonly unchecked: readonly UnknownReason[]
}

/** If more of an operation's trials miss their step, it takes other steps each time, and a pass would say little. */
const MAX_MISSED_SHARE = 0.2

export function resultOf(outcome: Outcome): OperationsResult {
  const { profile, judgements, findingOf, prunedTrials, resetCosts, unchecked } = outcome
  const { spec } = profile
  const anomalies = [...judgements.values()].flatMap((judgement) => judgement.anomalies)
  const tried = [...judgements.keys()].filter(({ trial }) => trial.kind !== 'serial')

  const known = Object.fromEntries(spec.known.map((entry) => [String(entry), 0]))
  for (const entry of anomalies.map((anomaly) => acceptingEntry(spec, anomaly)))
    if (entry !== undefined) known[String(entry)]!++

  const confirmed = new Set(anomalies.filter(findingOf).map((anomaly) => identityOf(spec, anomaly)))
  const vanished = anomalies.filter(
    (anomaly) =>
      !acceptingEntry(spec, anomaly) && !confirmed.has(identityOf(spec, anomaly)) && wouldFail(spec, anomaly),
  )
  const byId = [...Map.groupBy(vanished, (anomaly) => idOf(spec, anomaly))]
  const repaired = byId.filter(([, group]) => isProbablyRepaired(profile, group)).map(([id]) => id)
  const unconfirmed = byId
    .filter(([id]) => !repaired.includes(id))
    .map(([id]): UnknownReason => ({ kind: 'unconfirmed', id }))

  const guesses = [...judgements].flatMap(([result, { guessed = [] }]) =>
    guessed.map((one) => describeGuess(spec, result, one)),
  )
  // In a running suite, later requests decide which warnings stand.
  const warned = spec.tableUses === 'later' ? [] : anomalies.filter(findingOf)
  const guessesOfWarnings = warned.flatMap((anomaly) =>
    listGuessedWarnings(spec, anomaly).map((one) => describeGuess(spec, anomaly.result, one)),
  )

  return {
    trials: trialCounts(outcome, tried),
    missedSteps: tried.filter(hasMissed).length,
    settleMs: spec.settleMs,
    prunedTrials,
    resetCosts,
    known,
    repaired,
    omissions: omissionsOf({ ...outcome, excused: [...judgements.values()].flatMap(({ excused = [] }) => excused) }),
    remarks: distinct(
      [...judgements.values()].flatMap(({ remark }) =>
        remark ? { ...remark, operations: [...remark.operations].sort() } : [],
      ),
    ),
    guesses: distinct([...guesses, ...guessesOfWarnings]),
    unknown: [...unchecked, ...unconfirmed, ...missedSteps(profile, tried)],
  }
}

/** A race can also vanish because it depends on timing, so it needs a step to aim at and work that could repair it. */
export function isProbablyRepaired(profile: Profile, group: readonly Anomaly[]): boolean {
  if (checkOf(group[0]!) !== 'race') return true
  const hasBackgroundWork = ({ differences, result }: Anomaly): boolean =>
    differences.some(({ table }) => profile.isPolled(table)) ||
    result.trial.operations.some((label) => profile.labels.includes(label) && profile.backgroundMs(label) > 0)
  return group.every(hasBackgroundWork) && group.some(({ result }) => result.trial.target !== undefined)
}

export function missedSteps(profile: Profile, tried: readonly TrialResult[]): UnknownReason[] {
  return profile.labels.flatMap((operation): UnknownReason[] => {
    const aimed = tried.filter(({ trial }) => trial.operations[0] === operation && trial.target !== undefined)
    const misses = aimed.filter(hasMissed)
    const hasUntriedRace = misses.some(({ hasTimedOut }) => hasTimedOut)
    if (!hasUntriedRace && misses.length <= MAX_MISSED_SHARE * aimed.length) return []
    return [
      {
        kind: 'steps missed',
        operation,
        missed: misses.length,
        trials: aimed.length,
        step: misses[0]!.trial.target!.step,
      },
    ]
  })
}

function trialCounts(
  { profile: { spec }, judgements, findingOf }: Outcome,
  tried: readonly TrialResult[],
): TrialCount[] {
  const cellOf = (result: TrialResult): Pick<TrialCount, 'operation' | 'kind' | 'rival'> => {
    const [operation, rival] = namesIn(spec, result)
    return { operation: operation!, kind: result.trial.kind, rival: result.trial.kind === 'race' ? rival : undefined }
  }
  return Array.from(Map.groupBy(tried, (result) => JSON.stringify(cellOf(result))).values(), (results) => {
    const anomalies = results.flatMap((result) => judgements.get(result)!.anomalies)
    return {
      ...cellOf(results[0]!),
      trials: results.length,
      findings: unique(anomalies.flatMap((anomaly) => findingOf(anomaly) ?? [])),
      hasKnownFinding: anomalies.some((anomaly) => acceptingEntry(spec, anomaly) !== undefined),
    }
  })
}

/** Adds up the counts of the same operation, kind and rival. */
export function mergedCounts(counts: readonly TrialCount[]): TrialCount[] {
  const cells = Map.groupBy(counts, ({ operation, kind, rival }) => JSON.stringify([operation, kind, rival]))
  return Array.from(cells.values(), (cell) => ({
    ...cell[0]!,
    trials: cell.reduce((total, count) => total + count.trials, 0),
    findings: unique(cell.flatMap(({ findings }) => findings)),
    hasKnownFinding: cell.some(({ hasKnownFinding }) => hasKnownFinding),
  }))
}
