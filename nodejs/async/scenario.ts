import { NETWORK } from '../../explore/scenario/define-scenario.ts'
import type { Scenario, ScenarioInput, Topology } from '../../explore/scenario/scenario.ts'
import { planOperations } from '../../explore/scenario/topology.ts'
import { unknownHosts } from '../builtins/sockets/unknown-hosts.ts'
import { running } from '../host/current.ts'
import { outsidePromises } from '../host/microtasks.ts'
import { Program } from '../host/program.ts'
import { type Baseline, measureBaseline } from './checks/baseline.ts'
import { createProperties, supervisors } from './checks/properties.ts'
import { RunSupervisor } from './checks/supervisor.ts'
import { isTab, resolveDefinition } from './definition.ts'
import { createFaultModel } from './fault-model.ts'
import { unknownHost } from './io/host.ts'
import { forwardSavedFunctions } from './isolation/saved-functions.ts'
import { watchdog } from './isolation/watchdog.ts'
import { isArrival, Layout } from './layout.ts'
import { createNodes } from './run/nodes.ts'
import type { AsyncScenarioDefinition, Role } from './types.ts'
import { createWorkload } from './workload.ts'

const DEFAULTS = { actions: 30, durationMs: 5000, calmAt: 0.6 }
/** Lower than for state machines, because actions are skipped and most of them fall into the fault phase. */
const DEFAULT_EVIDENCE = 0.25
/** Back-off timers and a server's own lifetimes do not show without faults, so a long outage has a minimum. */
const MIN_OUTAGE_MS = 40_000
/** Clients usually give up after two missed heartbeats. */
const TIMERS_PER_OUTAGE = 2.5
/** Longer than the longest timer that counts, and shorter than TCP retransmits. */
const MAX_OUTAGE_MS = 720_000

// This cannot wait for the first scenario: by then, the test file has imported its libraries.
forwardSavedFunctions()
unknownHosts.subscribe((name) => {
  if (running instanceof Program && running.spec.isAsyncNode === true) unknownHost(String(name), running)
})

/**
 * Creates a scenario whose nodes are ordinary async objects. Without any assertion, it checks that nothing throws, that
 * actions finish, that replicas converge and that connections settle. Throws a `UsageError` for an invalid definition.
 */
export function defineAsyncScenario<Roles extends Readonly<Record<string, Role>>>(
  given: AsyncScenarioDefinition<Roles>,
): Scenario {
  const definition = resolveDefinition(given as unknown as AsyncScenarioDefinition, new Error('called'))
  const { name, roles, services } = definition
  const layout = new Layout(definition)
  const clients = layout.defaultClients
  const properties = createProperties(definition)
  let baseline: Baseline | undefined
  const getBaseline = (): Baseline => {
    if (baseline !== undefined) return baseline
    watchdog.start()
    const settings = scenario.defaults
    const operations = planOperations(scenario, 1, settings, (_name, options) => options[0]!).filter(
      (one) => !isArrival(one),
    )
    baseline = measureBaseline({ definition, layout, settings, operations })
    return baseline
  }
  const topology = ({ settings, operations }: ScenarioInput): Topology => {
    const input = { definition, layout, settings, operations }
    const { nodes, state } = createNodes(input, baseline?.hasLateGlobals ?? true)
    const supervise: Topology['supervise'] = (world) => {
      const supervisor = new RunSupervisor(input, state, world, getBaseline())
      supervisors.set(world.nodes, supervisor)
      return supervisor
    }
    return { protocol: {}, nodes, supervise }
  }
  const longOutageMs = (): number | undefined => {
    if (definition.longOutages === false) return undefined
    return Math.min(MAX_OUTAGE_MS, Math.max(MIN_OUTAGE_MS, TIMERS_PER_OUTAGE * getBaseline().longestTimerMs))
  }
  const scenario: Scenario = {
    name,
    about: definition.about ?? `Async nodes: ${roles.map((role) => role.name).join(', ')}`,
    defaults: {
      nodes: layout.listMembers({ clients }).length + services.length,
      clients,
      operations: clients === 0 ? 0 : (definition.actions ?? DEFAULTS.actions),
      durationMs: definition.durationMs ?? DEFAULTS.durationMs,
    },
    network: { ...NETWORK, ...definition.network },
    calmAt: DEFAULTS.calmAt,
    evidence: definition.evidence ?? DEFAULT_EVIDENCE,
    faults: createFaultModel(definition),
    hiddenState: true,
    nodesAreGiven: true,
    real: { clientsArePeers: true },
    sourceFiles: [
      ...roles.filter(({ start }) => typeof start !== 'function').map(({ spec }) => spec.file),
      ...services.flatMap(({ file }) => file ?? []),
    ],
    workload: createWorkload(layout),
    topology,
    properties: () => properties,
    prepare: () => outsidePromises(getBaseline),
    asyncNodes: {
      longOutageMs,
      ...(roles.some(isTab) && { countTabSteps: () => getBaseline().tabSteps }),
      assign: (settings) => layout.assign(settings),
      listRemovable: (settings) => layout.listRemovable(settings),
    },
  }
  return scenario
}
