/** Turns an anomaly into the finding that reports show. */
import type { Damage } from '../../results/finding-cause.ts'
import type {
  CallSummary,
  Difference,
  FindingTrial,
  Hint,
  OperationFinding,
  RequestSummary,
  TrialDamage,
  WarningReason,
} from '../../results/operation-results.ts'
import { omitQueueIndexes, parseRow, readJob } from '../../reports/operations/queued-jobs.ts'
import type { GroupFacts } from '../data/executor.ts'
import { distinct, minus, unique } from '../data/lists.ts'
import { pathOf, serviceOf, shortPath } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import { LEAK_REPEATS, type SentRequest, STALL_MS, type TrialResult } from '../data/trial.ts'
import { type Anomaly, checkOf, idOf, namesIn } from '../judge/anomaly.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { causeOf } from './cause.ts'
import { damageOf, selectDistinctDamages } from './damage.ts'
import { describeGuess, listGuessedWarnings } from './guesses.ts'
import type { Advice } from './hints.ts'
import { knownEntriesFor } from './known.ts'
import { actionsOf } from './timeline.ts'

export type { GroupFacts }

export function wouldFail({ failOn }: Pick<Spec, 'failOn'>, { warning }: Anomaly): boolean {
  return warning === undefined || failOn === 'warning'
}

export function groupFactsOf(
  spec: Spec,
  group: readonly Anomaly[],
  trials: number,
  advice: readonly Advice[],
  damage: Damage = damageOf(group[0]!),
): GroupFacts {
  const paths = unique(group.flatMap(({ differences }) => differences.map((one) => shortPath(spec, pathOf(one)))))
  const operations = unique(group.flatMap(({ result }) => namesIn(spec, result)))
  const damages = selectDistinctDamages(group.map((anomaly) => describeDamage(spec, anomaly)))
  const repaired = group.filter(({ warning }) => warning?.some(isRepairedByRetry))
  const repairedSteps = unique(repaired.flatMap(({ result }) => result.hit?.step ?? []))
  const isWarning = group.every(({ warning }) => warning !== undefined)
  const guesses = group.flatMap((anomaly) =>
    listGuessedWarnings(spec, anomaly).map((one) => describeGuess(spec, anomaly.result, one)),
  )
  // The report shows the first trial, so it offers options only if they clear that one.
  const offered = advice[0]?.hints.length === 0 ? [] : advice
  return {
    related: {
      trials,
      ids: unique(group.map((anomaly) => idOf(spec, anomaly))),
      paths,
      operations,
      damages,
      repairedSteps,
    },
    warningReasons: isWarning ? distinct(group.flatMap(({ warning }) => warning!)) : [],
    guesses: isWarning ? distinct(guesses) : [],
    hints: distinct(offered.flatMap(({ hints }) => hints.map((hint) => withShortPaths(spec, hint)))),
    isPossiblyHarmless: advice.length > 0 && advice.every(({ isPossiblyHarmless }) => isPossiblyHarmless),
    known: knownEntriesFor(spec, group),
    damage,
  }
}

function describeDifference(spec: Spec, difference: Difference): OperationFinding['differences'][number] {
  const { table, column, row, before, now, serial, isDuplicate, isReference, lifetimeMs, isMinor } = difference
  const values = { column, row, before, now, serial, isDuplicate, isReference, lifetimeMs, isMinor }
  return { table: shortPath(spec, table), ...values, isCall: spec.fakes.includes(serviceOf(table)) }
}

function describeDamage(spec: Spec, anomaly: Anomaly): TrialDamage {
  return {
    id: idOf(spec, anomaly),
    symptom: anomaly.symptom.kind,
    responses: anomaly.result.calls.map(({ text }) => text),
    differences: omitQueueIndexes(anomaly.differences).map((difference) => describeDifference(spec, difference)),
  }
}

/**
 * Keeps only the numbers of a row that a failed request has left. Its values are not what is wrong, and any of its
 * texts may be a credential.
 */
function omitTexts(change: Difference): Difference {
  if (change.column !== undefined || readJob(change) !== undefined) return change
  const keepNumbers = (row: string): string => {
    const fields = Object.entries(parseRow(row)).filter(([, value]) => typeof value === 'number')
    return JSON.stringify(Object.fromEntries(fields))
  }
  return {
    table: change.table,
    now: change.now && keepNumbers(change.now),
    serial: change.serial && keepNumbers(change.serial),
  }
}

function withShortPaths(spec: Spec, hint: Hint): Hint {
  const short = { ...hint, path: shortPath(spec, hint.path) }
  return short.option === 'compensations' ? { ...short, undoneBy: shortPath(spec, short.undoneBy) } : short
}

/** `serialRuns` are those that the anomaly was judged with. They are needed to explain it. */
export function findingOf(
  spec: Spec,
  anomaly: Anomaly,
  facts = groupFactsOf(spec, [anomaly], 1, []),
  serialRuns?: SerialRuns,
): OperationFinding {
  const { symptom, result, serial, remains, retry } = anomaly
  const differences = anomaly.differences.map((difference) => describeDifference(spec, difference))
  const isAboutBodies = symptom.kind === 'wrong response' || symptom.kind === 'same response'
  const requests = serialRuns && result.trial.operations.map((label) => requestsOf(label, serialRuns))
  return {
    id: idOf(spec, anomaly),
    check: checkOf(anomaly),
    symptom,
    trial: { ...trialOf(spec, result), calls: callsOf(result, isAboutBodies), requests },
    serialCalls: serial && callsOf(serial, isAboutBodies),
    differences,
    remains: remains && unique(remains.map(({ table }) => shortPath(spec, table))),
    remainingChanges: remains && omitQueueIndexes(remains).map((change) => describeDifference(spec, omitTexts(change))),
    retry,
    cause: serialRuns && causeOf(spec, anomaly, serialRuns),
    ...facts,
    // The options clear the trial only together.
    hints: facts.hints.some((hint) => isUnfinishedState(spec, hint, anomaly)) ? [] : facts.hints,
    severity: anomaly.warning === undefined ? 'error' : 'warning',
    failsCheck: wouldFail(spec, anomaly),
  }
}

/** A value that was written before the fault, such as `pending`, does not mark a failure. */
function isUnfinishedState(spec: Spec, hint: Hint, { result, differences }: Anomaly): boolean {
  if (hint.option !== 'failureStates') return false
  const state = differences.find(
    (one) => shortPath(spec, pathOf(one)) === hint.path && one.now === JSON.stringify(hint.value),
  )
  const hit = result.journal?.find(({ isHit }) => isHit)
  if (state === undefined || hit === undefined) return false
  const writes = actionsOf(spec, result).filter(
    ({ tables, visibleAt }) => visibleAt !== undefined && tables.includes(state.table),
  )
  return writes.length > 0 && writes.every(({ step }) => step.seenAt <= hit.seenAt)
}

/** Leaves out the requests of `observe`, which an idle run has too, and large ones, whose arguments are not recorded. */
function requestsOf(label: string, serial: SerialRuns): readonly RequestSummary[] {
  const own = minus(serial.of(label)[0]?.requests ?? [], serial.of()[0]?.requests ?? [])
  return own.filter((request) => request.arguments.path.length > 0).map(summaryOf)
}

function summaryOf({ method, arguments: { path, query, body } }: SentRequest): RequestSummary {
  const search = new URLSearchParams(query).toString()
  return { method, target: path.join('/') + (search && `?${search}`), body }
}

function callsOf({ calls }: TrialResult, withBodies: boolean): CallSummary[] {
  return calls.map(({ operation, text, body }) => ({ operation, response: text, ...(withBodies && { body }) }))
}

function trialOf(spec: Spec, result: TrialResult): Omit<FindingTrial, 'calls'> {
  const { kind, operations, target, isSpread = false, holdsCommit, status } = result.trial
  // The journal looks past helpers such as `query(sql)`.
  const source = result.journal?.find(({ isHit }) => isHit)?.source
  const edits = operations.flatMap((label) => {
    const { edit } = spec.operations[label]!
    return edit === undefined ? [] : [[label, edit] as const]
  })
  return {
    kind,
    operations,
    step: target && { name: result.hit?.step, source: source ? `${source.file}:${source.line}` : result.hit?.source },
    isOnTwoReplicas: isSpread,
    edits: Object.fromEntries(edits),
    holdsCommit,
    status,
    stallMs: kind === 'stall' ? STALL_MS : undefined,
    repeats: kind === 'leak' ? LEAK_REPEATS : undefined,
  }
}

/** A table that seems to be a log gives the first reason, and keeps the retry as its fallback. */
function isRepairedByRetry(reason: WarningReason): boolean {
  const fallbacks = 'otherwise' in reason ? (reason.otherwise ?? []) : []
  return reason.kind === 'retry repairs' || fallbacks.some(isRepairedByRetry)
}
