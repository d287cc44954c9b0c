import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import type { RunPlan } from '../result.ts'
import { chooserOf, planOperations } from '../scenario/topology.ts'
import { drawFaults } from '../strategies/fault-plan.ts'
import { fewerServers, type Ground } from './moves.ts'
import { toMicros } from './retime.ts'

/**
 * Some runs don't come apart: whatever is taken away, another server leads, and all later faults hit the wrong one. Faults
 * that wait for a moment find their node and their time with any luck. So these are tried, a few at a time, on the same
 * cluster under the same workload.
 */

/** Most tries are short, as they are many. */
const LENGTHS_MS = [1_200, 2_000, 2_000, 3_200] as const
/** How often a try is as long as the failure was: some need that much to have happened. */
const WHOLE_LENGTH = 0.2
/** How often its faults are of the failure's own plan, and not drawn anew. */
const OWN_FAULTS = 0.5

/** How many faults it has at most. */
const FAULTS_OF_A_STORM = [3, 6, 8] as const
/** How often a storm that broke the same property in another way is tried again, once there is such a one. */
const FROM_A_NEAR_MISS = 0.7

/** Small storms in which to look for the failure of a plan. */
export class Storms {
  private readonly drawn: RunPlan
  private readonly ground: Ground
  private readonly nearMisses: RunPlan[] = []
  private isWide = false

  constructor(drawn: RunPlan, ground: Ground) {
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

  /** This storm broke the same property in another way. */
  cameNear(storm: RunPlan): void {
    this.nearMisses.push(storm)
  }

  /**
   * From now on storms meet other workloads, and most of them are near misses: in which way a property breaks hangs on
   * what clients happen to ask just then, and some ways are rare.
   */
  widen(): void {
    this.isWide = true
  }
}

/** What the plan's seed chooses stays, as its cluster is built for that. */
function withOtherWorkload(plan: RunPlan, { scenario, random }: Ground): RunPlan {
  const seed = random.integer(1, 0x7fffffff)
  return { ...plan, operations: planOperations(scenario, seed, plan.settings, chooserOf(plan.seed)) }
}

/** The plan of a failure, as it was drawn, with at most so many faults of its own or of other storms. */
function otherStorm(drawn: RunPlan, mostFaults: number, ground: Ground): RunPlan {
  const { offer, result, random } = ground
  const plan = random.chance(0.6) ? (fewerServers(drawn, ground) ?? drawn) : drawn
  const failedMs = result.violations[0]!.atMs
  const needsCalm = failedMs >= plan.endMs
  const endMs = needsCalm || random.chance(WHOLE_LENGTH) ? failedMs + 500 : random.pick(LENGTHS_MS)
  const stormMs = Math.min(endMs, plan.calmAtMs)
  const cameAbout = new Set(result.faultsOfMoments.map(({ id }) => id))
  const all = random.chance(OWN_FAULTS)
    ? plan.faults.filter(({ id, atMs, when }) => (when === undefined ? atMs <= failedMs : cameAbout.has(id)))
    : drawFaults(random.integer(1, 0x7fffffff), { ...offer.subjectOf(plan), calmAtMs: stormMs }).faults
  const faults = fewGroups(groupsOf(all), mostFaults, stormMs, random).sort((a, b) => a.atMs - b.atMs)
  return { ...plan, forks: undefined, faults, endMs: toMicros(Math.min(plan.endMs, endMs)) }
}

/** Faults that wait for one moment, or begin at one time, belong together. */
function groupsOf(faults: readonly Fault[]): (readonly Fault[])[] {
  const groups = new Map<string, Fault[]>()
  for (const fault of faults) {
    const key = fault.when?.occurrence === undefined ? `${fault.atMs}` : `${fault.when.occurrence} ${fault.when.note}`
    groups.set(key, [...(groups.get(key) ?? []), fault])
  }
  return [...groups.values()]
}

/** Each waits for an early one of its moments, which a quiet run has as well, or comes within the storm. */
function fewGroups(groups: (readonly Fault[])[], mostFaults: number, stormMs: Millis, random: Random): Fault[] {
  const chosen: Fault[] = []
  const occurrences = new Map<string, number>()
  while (groups.length > 0 && chosen.length < mostFaults) {
    const group = groups.splice(random.integer(0, groups.length - 1), 1)[0]!.slice(chosen.length - mostFaults)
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
