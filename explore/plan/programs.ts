import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import { isPromise } from '../../sim/machine/promise.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { RunPlan } from '../result.ts'
import type { NodeSpec, Scenario, Settings } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'

const CHANCE_OF_IDLE_GAP = 0.15
/** The lengths of idle gaps. Each exceeds a common timeout, such as the keep-alive timeout of Node's HTTP server. */
const IDLE_GAPS_MS = [7000, 7000, 7000, 7000, 16_000, 35_000, 65_000] as const

const hasDatabases = new WeakMap<Scenario, boolean>()
const hasPrograms = new WeakMap<Scenario, boolean>()
const hasStopHandlers = new WeakMap<Scenario, boolean>()

/** The nodes of a run that are Node.js programs. Always empty if the scenario's default run has none. */
export function programsOf(scenario: Scenario, seed: number, settings: Settings): readonly NodeId[] {
  if (!hasPrograms.has(scenario))
    hasPrograms.set(scenario, subjectOf(scenario, 1, scenario.defaults).nodes.some(isProgram))
  if (hasPrograms.get(scenario) === false) return []
  return subjectOf(scenario, seed, settings)
    .nodes.filter(isProgram)
    .map(({ id }) => id)
}

/** The nodes among `nodes` whose machine has `onStop`. Always empty if the scenario's default run has none. */
export function stopHandlersOf(scenario: Scenario, nodes: readonly NodeSpec[]): readonly NodeId[] {
  if (!hasStopHandlers.has(scenario))
    hasStopHandlers.set(scenario, subjectOf(scenario, 1, scenario.defaults).nodes.some(handlesStop))
  return hasStopHandlers.get(scenario) === true ? nodes.filter(handlesStop).map(({ id }) => id) : []
}

/** The nodes of a run that are real database servers. */
export function databasesOf(
  scenario: Scenario,
  seed: number,
  settings: Settings,
): readonly (NonNullable<AnyMachine['database']> & { readonly id: NodeId })[] {
  if (!hasDatabases.has(scenario))
    hasDatabases.set(
      scenario,
      programsOf(scenario, 1, scenario.defaults).length > 0 &&
        databasesAmong(subjectOf(scenario, 1, scenario.defaults).nodes).length > 0,
    )
  return hasDatabases.get(scenario) === true ? databasesAmong(subjectOf(scenario, seed, settings).nodes) : []
}

/** The version and schema of each database, such as `db: PostgreSQL 15.4, schema 1a2b3c4`. Empty if there is none. */
export function describeDatabases(scenario: Scenario): string {
  return databasesOf(scenario, 1, scenario.defaults)
    .map(({ id, describe }) => `${id}: ${describe()}`)
    .join('; ')
}

/** What the engines of a scenario's databases cannot check. */
export function databaseLimits(scenario: Scenario): readonly string[] {
  return databasesOf(scenario, 1, scenario.defaults).flatMap(({ id, limits }) =>
    limits === undefined ? [] : `${id}: ${limits}.`,
  )
}

function databasesAmong(nodes: readonly NodeSpec[]): ReturnType<typeof databasesOf> {
  return nodes.flatMap((node) => {
    const database = sampleMachine(node)?.database
    return database === undefined ? [] : [{ id: node.id, ...database }]
  })
}

function isProgram(node: NodeSpec): boolean {
  return sampleMachine(node)?.onKernel !== undefined
}

function handlesStop(node: NodeSpec): boolean {
  return sampleMachine(node)?.onStop !== undefined
}

/** Creates a node's machine for inspection. Errors are ignored, because they recur when the node starts. */
function sampleMachine(node: NodeSpec): AnyMachine | undefined {
  try {
    const machine = node.machine()
    if (isPromise(machine)) (machine as unknown as PromiseLike<unknown>).then(undefined, () => {})
    return machine
  } catch {
    return undefined
  }
}

/**
 * In some runs the clients fall silent during the recovery phase for long enough that idle timeouts expire. One operation
 * may be sent at any time in the gap; those after it move behind the gap and keep their spacing.
 */
export function withIdleGap(scenario: Scenario, plan: RunPlan): RunPlan {
  const { seed, settings, operations, calmAtMs } = plan
  if (hasPrograms.get(scenario) === false) return plan
  const random = independentStream(seed, 'idle gap')
  if (!random.chance(CHANCE_OF_IDLE_GAP)) return plan
  const programs = programsOf(scenario, seed, settings)
  const { nodes, menu } = subjectOf(scenario, seed, settings)
  const idleMs = Math.min(random.pick(IDLE_GAPS_MS), menu.bounds?.idleMs ?? Infinity)
  const candidates = operations.filter(({ atMs }) => atMs >= calmAtMs)
  const hasClient = nodes.some(({ id, role }) => role === 'client' && programs.includes(id))
  if (!hasClient || idleMs === 0 || candidates.length === 0) return plan
  const chosen = random.pick(candidates)
  return {
    ...plan,
    settings: { ...settings, durationMs: settings.durationMs + idleMs },
    endMs: plan.endMs + idleMs,
    operations: operations.map((operation) => {
      if (operation === chosen) return { ...operation, idleMs }
      return operation.atMs > chosen.atMs ? { ...operation, atMs: operation.atMs + idleMs } : operation
    }),
  }
}
