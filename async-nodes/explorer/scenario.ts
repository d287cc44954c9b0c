/** The scenario of a page that is explored. Its seeds are the experiments that the walks have suggested. */
import { NETWORK } from '../../explore/scenario/define-scenario.ts'
import type { FailurePolicy, Scenario, ScenarioInput, Topology } from '../../explore/scenario/scenario.ts'
import { announceWork } from '../../nodejs/helpers/long-work.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { createProperties, supervisors } from '../checks/properties.ts'
import type { Definition } from '../definition.ts'
import { Layout } from '../layout.ts'
import { prepareProcess } from '../prepare.ts'
import { createNodes } from '../run/nodes.ts'
import { Sites } from '../steps/sites.ts'
import { PAGE_CHECKS } from './checks/comparison.ts'
import { libraries } from './libraries.ts'
import { explores, optionsOf } from '../explore-option.ts'
import { countDefaultRuns, planSeed } from './plan/plans.ts'
import { makeTour, type Tour } from './plan/tour.ts'
import { ExplorerSupervisor } from './supervisor.ts'
import { ScriptGuide, stepsOf } from './user/guide.ts'
import { Visit } from './user/visit.ts'
import { type Conditions, QuietVisits } from './visits.ts'

/** Constant times keep a run and its reference alike up to the change. */
const STEADY_NETWORK = { ...NETWORK, latencyMs: [5, 5], loss: 0, duplication: 0 } as const
const STEADY_SYNC_MS = [1, 1] as const
/** The user decides when a run ends, so its planned length hardly matters. */
const DURATION_MS = 1000
/** Above 0, so that a sweep which has compared nothing is UNKNOWN. */
const EVIDENCE = 1
const NONE_KNOWN: FailurePolicy = { passes: () => false, hasPassed: () => false }

/** `common` has the members that every scenario of async nodes has. */
export function createExplorerScenario(definition: Definition, common: Pick<Scenario, 'name' | 'about'>): Scenario {
  const role = definition.roles.find(explores)!
  const layout = new Layout(definition)
  const sites = new Sites()
  // Faults are aimed by the user's steps, so no call site is needed.
  sites.locatedRoles = new Set()
  const nodes = layout.listMembers({ clients: 0 }).length + definition.services.length
  const defaults = { nodes, clients: 0, operations: 0, durationMs: DURATION_MS }
  const input = { definition, layout, sites, settings: defaults, operations: [] }
  const network = { ...STEADY_NETWORK, ...definition.network }
  const conditions: Conditions = { luck: 1, network, syncMs: STEADY_SYNC_MS, scheduling: 'fixed' }
  const visits = new QuietVisits(input, role)
  const properties = createProperties(definition, PAGE_CHECKS)
  let loadedFiles: readonly string[] | undefined
  let tour: Tour | undefined
  const getTour = (): Tour => {
    if (tour === undefined) announceWork({ phrase: `Exploring ${definition.name} without faults`, share: 0 })
    return (tour ??= makeTour(visits, optionsOf(role), conditions))
  }
  const topology = ({ operations }: ScenarioInput): Topology => {
    const visit = new Visit(role, { guide: new ScriptGuide(stepsOf(operations)) })
    const { nodes: specs, state, traffic } = createNodes({ ...input, visitor: visit }, true)
    const supervise: Topology['supervise'] = (world, failures = NONE_KNOWN) => {
      const supervisor = new ExplorerSupervisor({ world, state, visit, visits, failures, tour })
      supervisors.set(world.nodes, supervisor)
      return supervisor
    }
    return { protocol: {}, nodes: specs, traffic, supervise }
  }
  const getLoadedFiles = (): readonly string[] =>
    (loadedFiles ??= visits.make({ guide: new ScriptGuide([]) }, conditions).loadedFiles)
  const prepare = (): void => {
    libraries()
    prepareProcess(definition)
    getLoadedFiles()
  }
  return {
    ...common,
    defaults,
    network,
    calmAt: 0,
    evidence: EVIDENCE,
    faults: { kinds: ['http-error', 'delay'] },
    workload: () => [],
    topology,
    properties: () => properties,
    prepare: () => outsidePromises(prepare),
    asyncNodes: {
      build: () => role.build?.(),
      explorer: {
        countRuns: () => countDefaultRuns(getTour()),
        plan: (seed) => planSeed(getTour(), visits, conditions, seed),
      },
      listLoadedFiles: getLoadedFiles,
      assign: () => () => role.name,
      listRemovable: () => [],
    },
  }
}
