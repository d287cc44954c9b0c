import { World } from '../../sim/world.ts'
import type { PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'
import { type Fingerprint, Hasher } from './fingerprints/fingerprint.ts'
import { smallOperations, systemWith } from './small-scenario.ts'

export interface Workload {
  readonly settings: Settings
  readonly seed: number
}

/** With a write and a read in half of all pairs, and five keys, this many seeds miss a meeting in 1 of 1,000 scenarios. */
const SEEDS_PER_SIZE = 64
/** Limits the simulations for one size to a second or two. */
const EVENTS_PER_SIZE = 50_000

/**
 * Returns the first workload of these sizes in which two operations meet: leaving one out changes the result of another
 * in a simulated run without faults. Two reads, or operations on different keys, would pass on a broken system.
 */
export function findMeetingWorkload(
  scenario: Scenario,
  sizes: readonly Settings[],
  onlySeed?: number,
): Workload | undefined {
  for (const settings of sizes) {
    const probe = new WorkloadProbe(scenario, settings)
    for (let attempt = 1; attempt <= SEEDS_PER_SIZE && probe.eventsLeft > 0; attempt++) {
      const seed = onlySeed ?? attempt
      if (probe.meets(smallOperations(scenario, settings, seed), attempt)) return { settings, seed }
    }
  }
  return undefined
}

class WorkloadProbe {
  eventsLeft = EVENTS_PER_SIZE
  private readonly scenario: Scenario
  private readonly settings: Settings
  private readonly hasher = new Hasher({ unordered: false })

  constructor(scenario: Scenario, settings: Settings) {
    this.scenario = scenario
    this.settings = settings
  }

  meets(operations: readonly PlannedOperation[], worldSeed: number): boolean {
    const together = this.simulate(operations, worldSeed)
    if (together.size < 2) return false
    return operations.some((omitted) => {
      const others = operations.filter((operation) => operation !== omitted)
      return [...this.simulate(others, worldSeed)].some(
        ([id, result]) => together.has(id) && together.get(id)!.a !== result.a,
      )
    })
  }

  /** Returns the results of the operations that were answered, by id. */
  private simulate(operations: readonly PlannedOperation[], seed: number): ReadonlyMap<number, Fingerprint> {
    const { protocol, nodes } = systemWith(this.scenario, this.settings, operations)
    const network = { ...this.scenario.network, loss: 0, duplication: 0 }
    const world = new World({ seed, protocol, nodes, network })
    const listAnswered = () => world.history.operations.filter(({ outcome }) => outcome !== 'info')
    // A finding is left to the model check, which reports it with a shortest path.
    const isOver = (): boolean =>
      world.hash.events >= this.eventsLeft || world.findings.length > 0 || listAnswered().length >= operations.length
    world.run(this.settings.durationMs, isOver)
    this.eventsLeft -= world.hash.events
    return new Map(listAnswered().map(({ id, outcome, output }) => [id, this.hasher.of(outcome, output)]))
  }
}
