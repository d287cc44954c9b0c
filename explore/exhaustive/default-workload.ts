import type { History } from '../../checks/history.ts'
import { World } from '../../sim/world.ts'
import { isBreakable, NO_NODES } from '../deviations/breakable.ts'
import type { PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'
import { Hasher } from './fingerprints/fingerprint.ts'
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
 * in a simulated run without faults. Two reads, or operations on different keys, would pass on a broken system. So
 * would operations whose results no property checks, which are taken only if there are no others.
 */
export function findMeetingWorkload(
  scenario: Scenario,
  sizes: readonly Settings[],
  onlySeed?: number,
): Workload | undefined {
  let unchecked: Workload | undefined
  for (const settings of sizes) {
    const probe = new WorkloadProbe(scenario, settings)
    for (let attempt = 1; attempt <= SEEDS_PER_SIZE && probe.eventsLeft > 0; attempt++) {
      const seed = onlySeed ?? attempt
      const history = probe.findMeeting(smallOperations(scenario, settings, seed), attempt)
      if (history === undefined) continue
      if (probe.isChecked(history)) return { settings, seed }
      unchecked ??= { settings, seed }
    }
  }
  return unchecked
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

  /** Returns the history of the operations if two of them meet. */
  findMeeting(operations: readonly PlannedOperation[], worldSeed: number): History | undefined {
    const together = this.simulate(operations, worldSeed)
    if (together.length < 2) return undefined
    const resultOf = ({ outcome, output }: History[number]): number => this.hasher.of(outcome, output).a
    const results = new Map(together.map((operation) => [operation.id, resultOf(operation)]))
    const meets = operations.some((omitted) => {
      const others = operations.filter((operation) => operation !== omitted)
      return this.simulate(others, worldSeed).some(
        (one) => results.has(one.id) && results.get(one.id) !== resultOf(one),
      )
    })
    return meets ? together : undefined
  }

  isChecked(history: History): boolean {
    const ofHistories = this.scenario.properties(this.settings).filter((one) => one.kind === 'history')
    const checks = ofHistories.filter(({ prefixClosed, clientVisible }) => prefixClosed || clientVisible)
    return checks.length === 0 || checks.some((property) => isBreakable(property, history, NO_NODES))
  }

  /** Returns the operations that were answered. */
  private simulate(operations: readonly PlannedOperation[], seed: number): History {
    const { protocol, nodes, socketRules, deployment } = systemWith(this.scenario, this.settings, operations)
    const network = { ...this.scenario.network, loss: 0, duplication: 0 }
    const world = new World({ seed, protocol, nodes, network, socketRules, deployment })
    const listAnswered = () => world.history.operations.filter(({ outcome }) => outcome !== 'info')
    // A finding is left to the model check, which reports it with a shortest path.
    const isOver = (): boolean =>
      world.hash.events >= this.eventsLeft || world.findings.length > 0 || listAnswered().length >= operations.length
    world.run(this.settings.durationMs, isOver)
    this.eventsLeft -= world.hash.events
    return listAnswered()
  }
}
