import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import type { RunPlan } from '../result.ts'
import { chooserOf, planOperations } from '../scenario/topology.ts'
import { drawFaults } from '../strategies/fault-plan.ts'
import { fewerServers, type MoveContext } from './moves.ts'
import { toMicros } from './retime.ts'

/**
 * Some runs resist shrinking: any removal elects a different leader, so later faults hit the wrong node. Triggered
 * faults find their node and time under any seed. This module tries small sets of them ("storms") with the same cluster
 * and workload.
 */

/** Most attempts are short, because there are many. */
const LENGTHS_MS = [1_200, 2_000, 2_000, 3_200] as const
/** The probability that an attempt lasts as long as the original failure, which some bugs require. */
const WHOLE_LENGTH = 0.2
/** The probability of sampling faults from the failing plan instead of generating new ones. */
const OWN_FAULTS = 0.5

/** Candidates for the maximum number of faults in an attempt. */
const FAULTS_OF_A_STORM = [3, 6, 8] as const
/** The probability of retrying a near miss: a plan that violated the same property in a different way. */
const FROM_A_NEAR_MISS = 0.7

/** Generates small fault plans that may reproduce a failure. */
export class Storms {
  private readonly drawn: RunPlan
  private readonly ground: MoveContext
  private readonly nearMisses: RunPlan[] = []
  private isWide = false

  constructor(drawn: RunPlan, ground: MoveContext) {
    this.drawn = drawn
    this.ground = ground
  }

  next(): RunPlan {
    const { drawn, ground, nearMisses } = this
    const { random } = ground
    const fresh = (): RunPlan => otherStorm(drawn, random.pick(FAULTS_OF_A_STORM), ground)
    if (!this.isWide) return fresh()
    const isNear = nearMisses.length > 0 && random.chance(FROM_A_NEAR_MISS)
    return withOtherWorkload(isNear ? random.pick(nearMisses) : fresh(), ground)
  }

  /** Records a plan that violated the same property in a different way. */
  cameNear(storm: RunPlan): void {
    this.nearMisses.push(storm)
  }

  /**
   * Widens the search to vary the workload and retry near misses, because some failures need a rare mix of requests.
   */
  widen(): void {
    this.isWide = true
  }
}

/** Keeps the seed's `choose` values, because the topology depends on them. */
function withOtherWorkload(plan: RunPlan, { scenario, random }: MoveContext): RunPlan {
  const seed = random.integer(1, 0x7fffffff)
  return { ...plan, operations: planOperations(scenario, seed, plan.settings, chooserOf(plan.seed)) }
}

/** The original plan with at most `maxFaults` faults, either its own or newly generated. */
function otherStorm(drawn: RunPlan, maxFaults: number, ground: MoveContext): RunPlan {
  const { offer, result, random } = ground
  const plan = random.chance(0.6) ? (fewerServers(drawn, ground) ?? drawn) : drawn
  const failedMs = result.violations[0]!.atMs
  const needsCalm = failedMs >= plan.endMs
  const endMs = needsCalm || random.chance(WHOLE_LENGTH) ? failedMs + 500 : random.pick(LENGTHS_MS)
  const stormMs = Math.min(endMs, plan.calmAtMs)
  const fired = new Set(result.faultsOfMoments.map(({ id }) => id))
  const all = random.chance(OWN_FAULTS)
    ? plan.faults.filter(({ id, atMs, when }) => (when === undefined ? atMs <= failedMs : fired.has(id)))
    : drawFaults(random.integer(1, 0x7fffffff), { ...offer.subjectOf(plan), calmAtMs: stormMs }).faults
  const faults = fewGroups(groupsOf(all), maxFaults, stormMs, random).sort((a, b) => a.atMs - b.atMs)
  return { ...plan, forks: undefined, faults, endMs: toMicros(Math.min(plan.endMs, endMs)) }
}

/** Groups the faults that share a trigger or a start time. */
function groupsOf(faults: readonly Fault[]): (readonly Fault[])[] {
  const groups = Map.groupBy(faults, ({ when, atMs }) =>
    when?.occurrence === undefined ? `${atMs}` : `${when.occurrence} ${when.note}`,
  )
  return [...groups.values()]
}

/**
 * Samples groups, moving each to an early occurrence of its trigger, which even a quiet run reaches, or before
 * `stormMs`.
 */
function fewGroups(groups: (readonly Fault[])[], maxFaults: number, stormMs: Millis, random: Random): Fault[] {
  const chosen: Fault[] = []
  const occurrences = new Map<string, number>()
  while (groups.length > 0 && chosen.length < maxFaults) {
    const group = groups.splice(random.integer(0, groups.length - 1), 1)[0]!.slice(chosen.length - maxFaults)
    const { when, atMs } = group[0]!
    if (when?.occurrence === undefined) {
      const movedMs = atMs < stormMs ? atMs : toMicros(stormMs * random.float())
      chosen.push(...group.map((fault) => ({ ...fault, atMs: movedMs })))
    } else {
      const occurrence = (occurrences.get(when.note) ?? 0) + random.pick([1, 1, 1, 2])
      occurrences.set(when.note, occurrence)
      chosen.push(...group.map((fault) => ({ ...fault, when: { ...fault.when!, occurrence } })))
    }
  }
  return chosen
}
