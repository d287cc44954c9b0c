/** Sums up the results of all states. */
import type { OperationsResult, TrialCount, UnknownReason } from '../../results/operation-results.ts'
import { distinct, unique } from '../../search/data/lists.ts'
import { mergedCounts } from '../../search/explain/result.ts'
import type { Cause, StateFinding } from './causes.ts'
import type { StatePlan } from './cover.ts'

export interface CheckedState {
  readonly plan: StatePlan
  readonly result: OperationsResult
}

type OperationProblem = Extract<UnknownReason, { operation: string }>

/** An operation's problem leaves only that operation unchecked in one state. Other reasons make the check UNKNOWN. */
export function isOperationProblem(reason: UnknownReason): reason is OperationProblem {
  return reason.kind === 'fails alone' || reason.kind === 'no effect' || reason.kind === 'steps missed'
}

export function mergeResults(
  settleMs: number,
  states: readonly Pick<CheckedState, 'result'>[],
  causes: readonly Cause[],
): OperationsResult {
  const results = states.map(({ result }) => result)
  const counts = mergedCounts(results.flatMap(({ trials }) => trials))
  const reasons = results.flatMap(({ unknown }) => unknown)
  const generalReasons = reasons.filter((reason) => !isOperationProblem(reason))
  return {
    trials: counts.map((count) => linkToReportedFindings(count, causes)),
    missedSteps: sum(results.map(({ missedSteps }) => missedSteps)),
    prunedTrials: sum(results.map(({ prunedTrials }) => prunedTrials)),
    settleMs: Math.min(settleMs, ...results.map((result) => result.settleMs)),
    resetCosts: distinct(results.flatMap(({ resetCosts }) => resetCosts)),
    known: mergeKnownCounts(results),
    repaired: unique(results.flatMap(({ repaired }) => repaired)),
    omissions: distinct(results.flatMap(({ omissions }) => omissions)),
    remarks: distinct(results.flatMap(({ remarks }) => remarks)),
    guesses: distinct(results.flatMap(({ guesses = [] }) => guesses)),
    unknown: mergeUnknownReasons(generalReasons),
  }
}

/**
 * Points a count of trials at the reported findings. Only the first finding of a cause is reported, so its id replaces
 * those of the others.
 */
function linkToReportedFindings(count: TrialCount, causes: readonly Cause[]): TrialCount {
  const routes = [count.operation, count.rival ?? count.operation]
  const reportedIds = count.findings.flatMap((id) => findReportedIds(id, routes, causes))
  return { ...count, findings: unique(reportedIds) }
}

function findReportedIds(id: string, routes: readonly string[], causes: readonly Cause[]): string[] {
  const matches = ({ finding }: StateFinding): boolean => {
    if (finding.id !== id) return false
    // An error and a warning can have the same id, and only one of them may include these routes.
    const { operations } = finding.related
    return operations === undefined || routes.every((route) => operations.includes(route))
  }
  const matchingCauses = causes.filter((cause) => cause.some(matches))
  if (matchingCauses.length === 0) return [id]
  return matchingCauses.map(([reported]) => reported.finding.id)
}

function mergeKnownCounts(results: readonly OperationsResult[]): OperationsResult['known'] {
  const totals = new Map<string, number>()
  for (const { known } of results) {
    for (const [entry, count] of Object.entries(known)) totals.set(entry, (totals.get(entry) ?? 0) + count)
  }
  return Object.fromEntries(totals)
}

/**
 * Stopping a check cuts many states short at once, so their reasons become one. A state that had not yet planned its
 * trials has no count to add, and its routes are listed as unchecked.
 */
function mergeUnknownReasons(reasons: readonly UnknownReason[]): UnknownReason[] {
  const stopped = reasons.filter((reason) => reason.kind === 'stopped')
  const counted = stopped.filter(({ untried }) => untried !== undefined)
  if (counted.length === 0) return distinct(reasons)

  const untried = sum(counted.map((reason) => reason.untried!))
  const operations = unique(counted.flatMap((reason) => reason.operations))
  const otherReasons = distinct(reasons.filter(({ kind }) => kind !== 'stopped'))
  return [...otherReasons, { kind: 'stopped', untried, operations }]
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}
