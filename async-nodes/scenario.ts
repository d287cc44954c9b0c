import { NETWORK } from '../explore/scenario/define-scenario.ts'
import type { FailurePolicy, FaultMenu, Scenario, ScenarioInput, Topology } from '../explore/scenario/scenario.ts'
import { planOperations } from '../explore/scenario/topology.ts'
import { unknownHosts } from '../nodejs/builtins/sockets/unknown-hosts.ts'
import { running } from '../nodejs/host/current.ts'
import { hideDomInRuns } from '../nodejs/host/dom-environment.ts'
import { isOutsidePromises, outsidePromises } from '../nodejs/host/microtasks.ts'
import { Program } from '../nodejs/host/program.ts'
import { type Baseline, measureBaseline } from './checks/baseline.ts'
import { createProperties, listChecks, supervisors } from './checks/properties.ts'
import { RunSupervisor } from './checks/supervisor.ts'
import { type Definition, resolveDefinition } from './definition.ts'
import { createFaultModel, listRestarting, refuseUntargetedCrashes } from './fault-model.ts'
import { unknownHost } from './io/host.ts'
import { forwardSavedFunctions } from './isolation/saved-functions.ts'
import { explores } from './explore-option.ts'
import { createExplorerScenario } from './explorer/scenario.ts'
import { prepareProcess } from './prepare.ts'
import { isArrival, Layout } from './layout.ts'
import { createNodes } from './run/nodes.ts'
import type { AsyncScenarioOptions, Role } from './types.ts'
import { createWorkload } from './workload.ts'
import type { Survey } from '../explore/scenario/survey.ts'
import { Sites } from './steps/sites.ts'
import { observeRun } from './observer.ts'
import { createSurvey, describeActing } from './survey.ts'
import { findSharedState } from './checks/shared-state.ts'
import type { Doubt } from '../checks/remarks.ts'

const DEFAULTS = { actions: 30, durationMs: 5000, calmAt: 0.6 }
/** A real page makes about one run a second, so that a sweep of one screen takes about a minute. */
const WITH_PAGE = { actions: 8, runs: 60 }
/** Lower than for state machines, because actions are skipped and most of them fall into the fault phase. */
const DEFAULT_EVIDENCE = 0.25
const NONE_KNOWN: FailurePolicy = { passes: () => false, hasPassed: () => false }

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
  given: AsyncScenarioOptions<Roles>,
): Scenario {
  const definition = resolveDefinition(given as unknown as AsyncScenarioOptions, new Error('called'))
  const { name, roles, services } = definition
  hideDomInRuns()
  const common = {
    name,
    about: definition.about ?? `Async nodes: ${roles.map((role) => role.name).join(', ')}`,
    definedIn: definition.file,
    known: definition.known,
    hiddenState: true,
    nodesAreGiven: true,
    real: { clientsArePeers: true },
    sourceFiles: [
      ...roles.filter(({ start }) => typeof start !== 'function').map(({ spec }) => spec.file),
      ...services.flatMap(({ file }) => file ?? []),
    ],
  }
  return (roles.some(explores) ? createExplorerScenario : createActingScenario)(definition, common)
}

/** A scenario whose nodes perform the actions of their roles. */
function createActingScenario(definition: Definition, common: Pick<Scenario, 'name' | 'about'>): Scenario {
  const { roles, services } = definition
  const layout = new Layout(definition)
  const clients = layout.defaultClients
  const properties = createProperties(definition, listChecks(definition))
  const sites = new Sites()
  const hasPage = roles.some(({ page }) => page !== undefined)
  let baseline: Baseline | undefined
  /** Which roles store data, and so crash, is known only with the baseline. */
  let faults: FaultMenu = createFaultModel(definition)
  let doubts: readonly Doubt[] = []
  const getBaseline = (): Baseline => {
    if (baseline !== undefined) return baseline
    prepareProcess(definition)
    const settings = scenario.defaults
    const operations = planOperations(scenario, 1, settings, (_name, options) => options[0]!).filter(
      (one) => !isArrival(one),
    )
    const input = { definition, layout, sites, settings, operations }
    const measured = measureBaseline(input, settings.durationMs * DEFAULTS.calmAt)
    refuseUntargetedCrashes(definition, measured.storing)
    faults = createFaultModel(definition, measured.storing)
    doubts = findSharedState(input, listRestarting(definition, faults), measured.readyMs)
    baseline = measured
    return baseline
  }
  let survey: Survey | undefined
  const getSurvey = (): Survey => (survey ??= createSurvey(definition, getBaseline()))
  const topology = ({ settings, operations }: ScenarioInput): Topology => {
    const input = { definition, layout, sites, settings, operations, usualWork: baseline?.work }
    const { nodes, state, traffic } = createNodes(input, baseline?.hasLateGlobals ?? true)
    const supervise: Topology['supervise'] = (world, failures = NONE_KNOWN) => {
      const supervisor = new RunSupervisor(input, state, world, getBaseline(), failures)
      for (const { problem, remedy } of doubts) world.nodes[0]!.doubts.set(problem, remedy)
      supervisors.set(world.nodes, supervisor)
      return supervisor
    }
    return { protocol: {}, nodes, traffic, supervise, faults }
  }
  const scenario: Scenario = {
    ...common,
    defaults: {
      nodes: layout.listMembers({ clients }).length + services.length,
      clients,
      operations: clients === 0 ? 0 : (definition.actions ?? (hasPage ? WITH_PAGE : DEFAULTS).actions),
      durationMs: definition.durationMs ?? DEFAULTS.durationMs,
    },
    network: { ...NETWORK, ...definition.network },
    calmAt: DEFAULTS.calmAt,
    evidence: definition.evidence ?? DEFAULT_EVIDENCE,
    faults,
    workload: createWorkload(layout),
    topology,
    properties: () => properties,
    prepare: () => outsidePromises(getBaseline),
    asyncNodes: {
      givenFaults: definition.faults,
      build: () => roles.forEach(({ build }) => build?.()),
      ...(hasPage && { defaultRuns: WITH_PAGE.runs }),
      survey: getSurvey,
      describeActing: (settings) => describeActing(definition, layout.listClients(settings), getBaseline()),
      observe: (run) => {
        const { settings, operations } = run
        const input = { definition, layout, sites, settings, operations, usualWork: getBaseline().work }
        return observeRun(run, input, getBaseline())
      },
      canObserve: isOutsidePromises,
      listLoadedFiles: () => getBaseline().loadedFiles,
      assign: (settings) => layout.assign(settings),
      hasServedPage: definition.roles.some(({ address }) => address !== undefined),
      listRemovable: (settings) => layout.listRemovable(settings),
    },
  }
  return scenario
}
