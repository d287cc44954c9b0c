import { counted } from '../../checks/plain.ts'
import { databaseLimits } from '../plan/programs.ts'
import type { SweepSummary } from '../result.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import {
  describeError,
  exitDetails,
  MAX_KEYS,
  type Observation,
  type ObservationKind,
  ofKind,
  seedOf,
} from './observations.ts'
import type { Coverage } from '../coverage.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import { subjectOf } from '../scenario/topology.ts'
import { describeMissingFaults, describeMissingNotes, MIN_CONCLUSIVE_RUNS } from './fault-evidence.ts'
import { allowedKinds } from '../faults/fault-menu.ts'
import { describeUntestedTraffic } from './step-coverage.ts'
import { conclude, describeDoubt, type Doubt, type Remark, remark } from '../../checks/remarks.ts'

/** The totals that decide the verdict of a sweep without violations. */
export interface Evidence extends Pick<
  SweepSummary,
  'firstSeed' | 'runs' | 'unknown' | 'unknownNodes' | 'faults' | 'steps'
> {
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly unknownReason: string | undefined
  readonly medianOk: number
  readonly observations: readonly Observation[]
  readonly doubts: readonly Doubt[]
  /** The notes that the fault model names and that no run has written. */
  readonly missingNotes: readonly string[]
  readonly coverage?: Coverage | undefined
}

/** The numbers of attempts and of runs from which a type of operation that always fails is not put down to chance. */
const MIN_ATTEMPTS = 5
const MIN_RUNS = 3
const MIN_REJECTING_RUNS = 10
const MIN_RARE_ATTEMPTS = 20
const RARE_FRACTION = 0.05
const MAX_LISTED = 3

/** A sweep without violations passes only if it tested something. Otherwise the reason says what went wrong, with a seed. */
export function verdictWithoutViolations(
  scenario: Scenario,
  settings: Settings,
  evidence: Evidence,
): Pick<SweepSummary, 'verdict' | 'reason' | 'warnings'> {
  if (evidence.runs === 0 && scenario.search?.isFinite !== true)
    return { verdict: 'unknown', reason: 'no run has ended' }
  if (evidence.unknown > 0) {
    const [first] = ofKind(evidence, 'undecided')
    const seed = first === undefined ? '' : ` ${seedOf(first)}`
    return { verdict: 'unknown', reason: `${evidence.unknownReason ?? 'a checker returned no verdict'}${seed}` }
  }
  const { coverage } = evidence
  const gaps = coverage?.gaps() ?? []
  if (gaps.length > 0) return { verdict: 'unknown', reason: gaps.join(' ') }
  if (scenario.search?.isFinite === true && coverage?.check === undefined)
    return { verdict: 'unknown', reason: 'the check was stopped before it had finished' }
  const gap =
    scenario.evidence === 0
      ? undefined
      : (commonGap(evidence) ??
        tooFewSuccesses(scenario, settings, evidence) ??
        untested(settings, evidence) ??
        missingFaults(scenario, settings, evidence) ??
        untestedTraffic(scenario, settings, evidence))
  if (gap !== undefined)
    return { verdict: 'unknown', reason: [`no evidence: ${gap}`, ...likelyCauses(evidence)].join(' ') }
  const doubts = [...evidence.doubts, ...(scenario.evidence === 0 ? [] : listUnanswered(evidence))]
  return conclude(doubts.slice(0, MAX_LISTED), listRemarks(scenario, evidence))
}

function listRemarks(scenario: Scenario, evidence: Evidence): readonly Remark[] {
  const limits = (): readonly Remark[] => databaseLimits(scenario).map((text) => remark('stated limit', text))
  const failed = onlyEver(evidence, 'unsuccessful', 'succeeded').slice(0, MAX_LISTED)
  return [
    // The coverage of a script test has these limits among its notes.
    ...(evidence.coverage?.summary().warnings ?? limits()),
    // The properties have judged each rejection, unless `evidence: 0` accepts operations without an answer.
    ...failed.map((one) => remark(wasRejected(one, evidence) ? 'judged harmless' : 'user choice', neverSucceeded(one))),
    // A notice was a remark before it became the key of an observation.
    ...ofKind(evidence, 'notice').map(({ key }) => key as Remark),
    // Only a message between two versions, or from a damaged disk, is refused without failing its run.
    ...ofKind(evidence, 'refused on sockets').map((one) => remark('judged harmless', describeRefused(one))),
  ]
}

function listUnanswered(evidence: Evidence): readonly Doubt[] {
  const unanswered = onlyEver(evidence, 'unsuccessful', 'succeeded').filter((one) => !wasRejected(one, evidence))
  const remedy = 'Run more seeds, or make sure that the system answers it.'
  return unanswered.map((one) => ({ problem: neverSucceeded(one), remedy }))
}

function wasRejected({ key }: Pick<Observation, 'key'>, evidence: Evidence): boolean {
  return ofKind(evidence, 'rejected').some((one) => one.key === key)
}

/** Something without which a sweep cannot pass, and which none of its first runs has had. */
export interface EarlyGap {
  readonly lacks: 'successes' | 'faults'
  readonly text: string
}

type FaultTotals = Pick<Evidence, 'firstSeed' | 'runs' | 'faults' | 'nemesis'>

export function findEarlyGap(
  scenario: Scenario,
  settings: Settings,
  totals: FaultTotals & { readonly operations: { readonly ok: number }; readonly failures: readonly unknown[] },
): EarlyGap | undefined {
  if (scenario.evidence === 0 || totals.failures.length > 0) return undefined
  if (settings.operations > 0 && totals.operations.ok === 0)
    return { lacks: 'successes', text: `no operation succeeded in ${counted(totals.runs, 'run')}.` }
  const text = missingFaults(scenario, settings, totals)
  return text === undefined ? undefined : { lacks: 'faults', text }
}

/** A script test asks for faults with `withFaults`, which its coverage checks. */
function missingFaults(scenario: Scenario, settings: Settings, totals: FaultTotals): string | undefined {
  const { runs, firstSeed, nemesis, faults } = totals
  if (runs < MIN_CONCLUSIVE_RUNS || scenario.scripted === true) return undefined
  const { menu } = subjectOf(scenario, firstSeed, settings)
  return describeMissingFaults({ menu, nemesis, runs, effects: Object.keys(faults) })
}

function untestedTraffic(scenario: Scenario, settings: Settings, evidence: Evidence): string | undefined {
  const { runs, firstSeed, nemesis, steps } = evidence
  if (runs < MIN_CONCLUSIVE_RUNS || steps === undefined) return undefined
  return describeUntestedTraffic(steps, allowedKinds({ menu: subjectOf(scenario, firstSeed, settings).menu, nemesis }))
}

function missingNotes(evidence: Evidence): readonly string[] {
  if (evidence.runs < MIN_CONCLUSIVE_RUNS || evidence.nemesis?.length === 0) return []
  return describeMissingNotes(evidence.missingNotes)
}

function commonGap(evidence: Evidence): string | undefined {
  return ofKind(evidence, 'gap').find(({ runs }) => runs === evidence.runs)?.key
}

function tooFewSuccesses(scenario: Scenario, settings: Settings, evidence: Evidence): string | undefined {
  const { medianOk, firstSeed, runs } = evidence
  const required = Math.ceil(scenario.evidence * settings.operations)
  if (medianOk >= required) return undefined
  const late = ofKind(evidence, 'not started')
  const isTooShort = late.reduce((sum, { count }) => sum + count, 0) >= (runs * settings.operations) / 4
  const seed = seedOf(ofKind(evidence, 'client error')[0] ?? late[0] ?? { seed: firstSeed })
  const advice = isTooShort ? ' The runs ended before many operations could start: try a longer duration.' : ''
  return `${counted(medianOk, 'operation')} succeeded in the median run, but ${scenario.name} requires ${required} ${seed}.${advice}`
}

function untested(settings: Settings, evidence: Evidence): string | undefined {
  const [loop] = ofKind(evidence, 'crash loop')
  if (loop !== undefined && loop.runs > evidence.runs / 2) return `${loop.key} does not stay up.`
  const failed = onlyEver(evidence, 'unsuccessful', 'succeeded').find((one) => !isPlausible(one, settings, evidence))
  if (failed !== undefined) return neverSucceeded(failed)
  const [late] = onlyEver(evidence, 'not started', 'started')
  if (late !== undefined)
    return `every run ended before any "${late.key}" operation could start ${seedOf(late)}. Try a longer duration.`
  const idle = ofKind(evidence, 'unchecked').find(({ runs }) => runs === evidence.runs)
  return (
    idle &&
    `the property "${idle.key}" found no operation to check ${seedOf(idle)}. Make sure that the workload uses the actions it expects.`
  )
}

/**
 * Whether a type of operation is rare enough that never succeeding is normal. Workloads include occasional requests
 * that a correct system nearly always rejects, such as removing a live member, or that often time out under faults. An
 * operation that occurs in every run is not excused, because it may be a final check.
 */
function isPlausible({ key, count, runs }: Observation, { operations }: Settings, evidence: Evidence): boolean {
  if (count >= RARE_FRACTION * operations * evidence.runs) return false
  if (wasRejected({ key }, evidence)) return runs < Math.max(MIN_REJECTING_RUNS, evidence.runs)
  return count < MIN_RARE_ATTEMPTS && runs < Math.max(MIN_RUNS, evidence.runs)
}

function neverSucceeded(failed: Observation): string {
  return `no "${failed.key}" operation succeeded in ${counted(failed.count, 'attempt')}. The first ended with "${failed.example}" ${seedOf(failed)}.`
}

/** Finds the types of operation that often had the bad outcome and never the good one. */
function onlyEver(evidence: Evidence, bad: ObservationKind, good: ObservationKind): readonly Observation[] {
  const fine = new Set(ofKind(evidence, good).map(({ key }) => key))
  // Some values were dropped because there were too many, which suggests that they are data rather than types.
  if (fine.size >= MAX_KEYS) return []
  return ofKind(evidence, bad).filter(
    ({ key, count, runs }) => !fine.has(key) && (count >= MIN_ATTEMPTS || runs >= Math.max(MIN_RUNS, evidence.runs)),
  )
}

function likelyCauses(evidence: Evidence): readonly string[] {
  const names = Object.keys(evidence.unknownNodes ?? {}).map((name) => `"${name}"`)
  return [
    ...(names.length === 0 ? [] : [`Messages were sent to nodes that do not exist: ${names.join(', ')}.`]),
    ...missingNotes(evidence),
    ...ofKind(evidence, 'notice').map(({ key }) => key),
    ...evidence.doubts.slice(0, MAX_LISTED).map(describeDoubt),
    ...listed(evidence, 'exit', (one) => `${one.key} exited in ${exitDetails(one)}`),
    ...listed(evidence, 'client error', describeError),
    ...ofKind(evidence, 'refused on sockets').map(describeRefused),
    ...listed(evidence, 'lost on sockets', describeRefused),
  ]
}

function describeRefused(refused: Observation): string {
  return `${refused.example} ${seedOf(refused)}.`
}

function listed(evidence: Evidence, kind: ObservationKind, format: (one: Observation) => string): readonly string[] {
  return ofKind(evidence, kind).slice(0, MAX_LISTED).map(format)
}
