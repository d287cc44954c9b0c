import { cutsSweepShort } from './raw-failures.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import { allowedKinds, offeredKinds } from '../faults/fault-menu.ts'
import { kindOf, type ScenarioKind } from '../plan/planners.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import type { LaterStrategy, StrategyName } from '../strategies/names.ts'
import type { SweepPart, SweepRequest, SweepTotals } from './sweep.ts'
import { STEP_FAULT_KINDS } from '../faults/step-faults.ts'
import { hasFailovers } from '../plan/failover-plan.ts'
import { findBounded } from '../plan/long-plan.ts'
import { addCounts } from './known.ts'
import { addFailure } from './raw-failures.ts'
import { mergeSteps } from './step-coverage.ts'
import type { PassTotals } from '../result.ts'

/**
 * A sweep that names no strategy and finds nothing runs its seeds again with other strategies. Each is a pass of its own.
 */
export interface LaterPass {
  readonly strategy: LaterStrategy
  readonly title: string
  /** The fault model must allow one of these kinds. */
  readonly needs: readonly FaultKind[]
  /** The fraction of the sweep's seeds that the pass repeats, counted from the first. */
  readonly share: number
}

export const LATER_PASSES: readonly LaterPass[] = [
  { strategy: 'messages', title: 'second pass', needs: ['loss', 'delay'], share: 1 },
  // Either third pass adds about a quarter to the time of the other two. The second of them is for async nodes.
  { strategy: 'rare-steps', title: 'third pass', needs: ['pause', 'partition'], share: 0.4 },
  { strategy: 'aftermath', title: 'third pass', needs: [], share: 0.25 },
  // This share adds less than a fifth to the time of the other three passes.
  { strategy: 'failovers', title: 'fourth pass', needs: ['loss'], share: 0.3 },
  // A long run costs about 25 usual ones, so a default sweep's three add a few percent. They need no fault.
  { strategy: 'long', title: 'long runs', needs: [], share: 0.003 },
]

/**
 * The fewest runs with which a sweep gets later passes. The flaws that these passes add show in about one run of a
 * hundred. A shorter sweep is a smoke test.
 */
export const MIN_RUNS_FOR_LATER_PASSES = 100

/**
 * The seeds whose fault models are examined, since the model can depend on the seed. They are fixed, so that all shards
 * decide alike.
 */
const SAMPLED_SEEDS = [1, 2, 3, 4, 5, 6, 7, 8]

/** Enough runs to show whether operations succeed, which decides whether later passes follow. */
const FIRST_ROUND_RUNS = 32

/**
 * How many seeds the first pass runs before the later ones get a turn. The passes alternate in a sweep of state
 * machines that stops at its first failure, since any of them may be the quickest to find it.
 */
export function countFirstRoundRuns(scenario: Scenario, { bail, verify, settings }: SweepRequest): number {
  const alternates = bail === true && verify !== true && kindOf(scenario, 1, settings) === 'machines'
  return alternates ? FIRST_ROUND_RUNS : Infinity
}

/** The kinds of fault that a sweep is limited to, and by which its evidence is judged. Long runs have none. */
export function nemesisOf({ strategy, nemesis }: SweepRequest): SweepRequest['nemesis'] {
  return strategy === 'long' ? [] : nemesis
}

export function countPassRuns({ share }: LaterPass, sweepRuns: number): number {
  return Math.ceil(share * sweepRuns)
}

/** A pass that has found a divergence ends the sweep. So does a failure, unless the sweep is to list them all. */
export function endsSweep(
  { failures, diverged }: Pick<SweepTotals, 'failures' | 'diverged'>,
  { listsAll = false }: Pick<SweepRequest, 'listsAll'>,
): boolean {
  return cutsSweepShort(failures, !listsAll) || diverged.length > 0
}

/** Whether a pass ends with this part, before its remaining seeds. */
export function stopsPass({ failures, diverged }: SweepPart, { bail = false, verify = false }: SweepRequest): boolean {
  // Verification lists every seed that differs.
  return cutsSweepShort(failures, bail) || (bail && !verify && diverged.length > 0)
}

/** The passes that suit the scenario and may follow the first. */
export function chooseLaterPasses(scenario: Scenario, request: SweepRequest, first: SweepTotals): readonly LaterPass[] {
  const { settings } = request
  if (scenario.scripted === true) return []
  if (endsSweep(first, request)) return []
  // Harsher faults show nothing more about a system that never answers.
  if (first.verdict === 'unknown' && settings.operations > 0 && first.operations.ok === 0) return []
  const kind = kindOf(scenario, 1, settings)
  const strategies = first.messages === 0 ? [] : [...LATER_STRATEGIES_OF[kind](scenario, request)]
  // Verification hashes each message several times, which a long run cannot afford.
  if (kind === 'machines' && request.verify !== true && findBounded(scenario, settings) !== undefined)
    strategies.push('long')
  return LATER_PASSES.filter(({ strategy }) => strategies.includes(strategy))
}

function listOfferedKinds(scenario: Scenario, { settings, nemesis }: SweepRequest): readonly FaultKind[] {
  return SAMPLED_SEEDS.flatMap((seed) => offeredKinds({ menu: subjectOf(scenario, seed, settings).menu, nemesis }))
}

function chooseForMachines(scenario: Scenario, request: SweepRequest): readonly LaterStrategy[] {
  const kinds = listOfferedKinds(scenario, request)
  const allowed = LATER_PASSES.filter(({ needs }) => kinds.some((kind) => needs.includes(kind)))
  const strategies = allowed.map(({ strategy }) => strategy)
  return strategies.filter((strategy) => strategy !== 'failovers' || hasFailovers(scenario, request.settings))
}

/** The third pass tells steps apart by their message types, which bytes on TCP do not have. */
function chooseForPrograms(scenario: Scenario, request: SweepRequest): readonly LaterStrategy[] {
  return listOfferedKinds(scenario, request).some((kind) => STEP_FAULT_KINDS.includes(kind)) ? ['messages'] : []
}

function chooseForAsyncNodes(scenario: Scenario, { settings, nemesis }: SweepRequest): readonly LaterStrategy[] {
  return allowedKinds({ menu: subjectOf(scenario, 1, settings).menu, nemesis }).length > 0
    ? ['messages', 'aftermath']
    : []
}

const LATER_STRATEGIES_OF: Readonly<Record<ScenarioKind, typeof chooseForMachines>> = {
  script: () => [],
  machines: chooseForMachines,
  programs: chooseForPrograms,
  'async nodes': chooseForAsyncNodes,
  tabs: chooseForAsyncNodes,
  'explored page': () => [],
  deployed: () => [],
}

export function passTotalsOf(strategy: StrategyName, totals: SweepTotals, wallMs: number): PassTotals {
  const { runs, events, messages, virtualMs, traceHash, operations, faults, unknown } = totals
  return { strategy, runs, events, messages, virtualMs, wallMs, traceHash, operations, faults, unknown }
}

/**
 * Adds a pass to the verdict of a sweep. The first pass alone supplies the evidence that operations succeed, since the
 * later ones make clients time out on purpose.
 */
export function addLaterPass(before: SweepTotals, strategy: LaterStrategy, totals: SweepTotals): SweepTotals {
  const distinct = new Map(before.failures.map((failure) => [failure.fingerprint, failure]))
  for (const failure of totals.failures) {
    const provocations = failure.provocations.map((provocation) => ({ ...provocation, strategy }))
    addFailure(distinct, { ...failure, provocations, strategy })
  }
  const failures = [...distinct.values()]
  const combined: SweepTotals = {
    ...before,
    failures,
    diverged: [...before.diverged, ...totals.diverged],
    ...(totals.known && { known: addCounts(before.known, totals.known) }),
    ...(totals.steps && { steps: mergeSteps(before.steps ?? [], totals.steps) }),
  }
  if (failures.length > 0) return { ...combined, verdict: 'violated', reason: undefined, warnings: undefined }
  if (totals.unknown === 0 || before.verdict !== 'ok') return combined
  return { ...combined, verdict: 'unknown', reason: `with the strategy "${strategy}": ${totals.reason}` }
}
