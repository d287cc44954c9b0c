import type { Fault } from '../../sim/faults/faults.ts'
import { diskWriteBy } from '../../sim/faults/moments.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { sample, toMicros } from '../faults/draft.ts'
import type { RunPlan } from '../result.ts'

type Crash = Extract<Fault, { readonly kind: 'kill' | 'power-loss' }>

/** The probability that a run keeps all its crashes, because some bugs need a long series of restarts. */
const CHANCE_OF_KEEPING_ALL = 1 / 16
/** A program with no more crashes than this keeps them all. */
const FEW_CRASHES = 3
const KEPT_CRASHES = [1, 1, 2, 3] as const
/** The size of fault phase that the crash counts above are meant for. Larger ones keep more crashes. */
const UNIT = { operations: 50, durationMs: 10_000 }
const CHANCE_OF_AIMING_AT_REQUESTS = 0.75
const MAX_AFTER_REQUEST_MS = [15, 40, 100] as const
const CHANCE_OF_AIMING_AT_A_WRITE = 0.5
const MAX_AFTER_WRITE_MS = [0.2, 0.2, 5] as const
const MAX_OUTAGE_AT_WRITE_MS = 10

/**
 * Strategies draw dozens of crashes, which cost a state machine nothing. A program loads all its modules on each
 * restart, and most of those crashes hit it before it has done any work. This keeps the few that are likely to matter.
 */
export function withFewerRestarts(plan: RunPlan, programs: readonly NodeId[]): RunPlan {
  if (programs.length === 0) return plan
  const random = independentStream(plan.seed, 'restarts')
  if (random.chance(CHANCE_OF_KEEPING_ALL)) return plan
  const { calmAtMs } = plan
  const requestsMs = plan.operations.map(({ atMs }) => atMs).filter((atMs) => atMs < calmAtMs)
  const scale = Math.ceil(Math.max(requestsMs.length / UNIT.operations, calmAtMs / UNIT.durationMs))
  // All programs share their targets, so crashes that hit several at once stay together.
  const targetsMs = drawTargets(requestsMs, calmAtMs, random)
  const count = scale * random.pick(KEPT_CRASHES)
  let { faults } = plan
  for (const node of programs) {
    const crashes = faults.filter(isPlainCrash).filter((crash) => crash.node === node)
    if (crashes.length <= scale * FEW_CRASHES) continue
    const surplus = nearestFirst(crashes, targetsMs).slice(count)
    const dropped = new Set<Fault>(surplus)
    const aimed = random.chance(CHANCE_OF_AIMING_AT_A_WRITE) ? atAWrite(surplus, requestsMs.length, plan, random) : []
    faults = [...faults.filter((fault) => !dropped.has(fault)), ...aimed].sort((a, b) => a.atMs - b.atMs)
  }
  return { ...plan, faults }
}

/** Whether a crash may be dropped: it has no trigger, is not permanent, and changes neither the disk nor the code. */
function isPlainCrash(fault: Fault): fault is Crash {
  if (fault.kind !== 'kill' && fault.kind !== 'power-loss') return false
  const changesCode = fault.upgrade === true || fault.rollback === true
  return fault.when === undefined && fault.forGood !== true && fault.disk === undefined && !changesCode
}

/** Picks times for crashes: during each request, or one random time, which can hit start-up or background work. */
function drawTargets(requestsMs: readonly Millis[], calmAtMs: Millis, random: Random): readonly Millis[] {
  if (requestsMs.length === 0 || !random.chance(CHANCE_OF_AIMING_AT_REQUESTS)) return [random.float() * calmAtMs]
  const afterMs = random.float() * random.pick(MAX_AFTER_REQUEST_MS)
  return requestsMs.map((atMs) => atMs + afterMs)
}

function nearestFirst(crashes: readonly Crash[], targetsMs: readonly Millis[]): readonly Crash[] {
  return crashes
    .map((crash) => ({
      crash,
      distanceMs: targetsMs.reduce((least, atMs) => Math.min(least, Math.abs(crash.atMs - atMs)), Infinity),
    }))
    .sort((a, b) => a.distanceMs - b.distanceMs)
    .map(({ crash }) => crash)
}

/**
 * Moves one crash to just after a write, and another to a request or two later, which tests the recovery from the first.
 * A kill comes first, because it leaves unsynced data for a power loss to discard.
 */
function atAWrite(crashes: readonly Crash[], requests: number, { calmAtMs }: RunPlan, random: Random): Crash[] {
  const occurrence = random.integer(1, Math.ceil(Math.max(10, requests) * random.pick([0.4, 0.4, 1, 3])))
  const delaysMs = [
    random.float() * random.pick(MAX_AFTER_WRITE_MS),
    ((1 + 1.5 * random.float()) * calmAtMs) / Math.max(10, requests),
  ]
  return sample(random, crashes, 2)
    .sort((a, b) => Number(b.kind === 'kill') - Number(a.kind === 'kill'))
    .map((crash, index) => ({
      ...crash,
      atMs: toMicros(delaysMs[index]!),
      restartAfterMs: Math.min(crash.restartAfterMs ?? Infinity, MAX_OUTAGE_AT_WRITE_MS),
      when: { note: diskWriteBy(crash.node), occurrence },
    }))
}
