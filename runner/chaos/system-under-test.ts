import type { FaultKind } from '../../sim/faults/faults.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { planRun, topologyOf } from '../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../explore/result.ts'
import type { NodeSpec, Scenario, Settings } from '../../explore/scenario/scenario.ts'
import type { StrategyName } from '../../explore/strategies/names.ts'

/**
 * A system to run on real processes. It is derived from a scenario, a seed and settings, so each process can rebuild
 * its own part. The scenario supplies everything:
 *
 * - `topology` gives the machines, initial disks and protocol, whose schemas validate network input. Its timeouts are
 *   multiplied by `timeoutFactor`.
 * - Nodes with the role `client` run in the command's process, and each other node in its own. All addresses, including
 *   those of spawned nodes, are known to every node.
 * - Properties marked `clientVisible` are checked against the history. The others need node states.
 * - `faults.leads` names the trace note of a new leader, which fault injection waits for.
 * - `real` names the model for `petrel check` and selects the operations that it covers.
 */
export interface SystemUnderTest {
  readonly plan: RunPlan
  readonly protocol: Protocol
  /** The initial nodes. `late` has the nodes added by `spawn` faults, by index. */
  readonly nodes: readonly NodeSpec[]
  readonly late: ReadonlyMap<number, NodeSpec>
  /** The nodes added by membership changes, by fault index. */
  readonly changing: ReadonlyMap<number, readonly NodeSpec[]>
}

/** The inputs that determine a system under test. */
export interface SystemRequest {
  readonly scenario: Scenario
  readonly seed: number
  readonly settings: Settings
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly strategy: StrategyName
}

/** Timeouts are longer than in simulation, because a busy host can stall a process for 100 ms. */
export const TIMEOUT_FACTOR = 2

/** Builds the system for the given plan, or for the seed's plan by default. */
export function systemUnderTest(request: SystemRequest, given?: RunPlan): SystemUnderTest {
  const { scenario, seed, settings, nemesis, strategy } = request
  const plan = given ?? planRun(scenario, seed, settings, { nemesis, strategy })
  const { protocol, nodes, spawn, changeMembers } = topologyOf(
    scenario,
    seed,
    plan.settings,
    plan.operations,
    TIMEOUT_FACTOR,
  )
  const late = new Map<number, NodeSpec>()
  const changing = new Map<number, readonly NodeSpec[]>()
  for (const fault of plan.faults) {
    if (fault.kind === 'members') changing.set(fault.index, changeMembers?.(fault) ?? [])
    if (fault.kind !== 'spawn') continue
    const spec = spawn?.(fault.index)
    if (spec !== undefined) late.set(fault.index, spec)
  }
  return { plan, protocol, nodes, late, changing }
}

/** Returns all nodes, including those added later. */
export function specsOf({ nodes, late, changing }: SystemUnderTest): readonly NodeSpec[] {
  return [...nodes, ...late.values(), ...[...changing.values()].flat()]
}

/** Returns a node's machine factory, from before or after a rolling upgrade. */
export function machineOf({ machine, upgraded }: NodeSpec, isUpgraded: boolean): NodeSpec['machine'] {
  return (isUpgraded ? upgraded : undefined) ?? machine
}
