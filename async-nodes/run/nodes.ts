import type { NodeSpec, ScenarioInput } from '../../explore/scenario/scenario.ts'
import { listStaleBuilds } from '../builds/stale-builds.ts'
import type { Definition, ResolvedRole } from '../definition.ts'
import { isTab } from '../role-check.ts'
import { isArrival, type Layout, type Member, NEWCOMER } from '../layout.ts'
import type { Visitor } from './visitor.ts'
import { setStartDate } from '../start-date.ts'
import { type NodePlan, NodeProcess, type RunState } from './process.ts'
import { Profile } from '../browser/profile.ts'
import type { TrafficOptions } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import { Contacts } from '../steps/contacts.ts'
import { type UsualWork, WorkMeter } from './work.ts'
import { Cascades } from './cascades.ts'
import { ConnectionLog } from './connection-log.ts'
import type { Sites } from '../steps/sites.ts'
import { FaultReach } from './excuses.ts'

/** A scenario's roles with the settings and actions of one run. */
export interface RunInput extends Pick<ScenarioInput, 'settings' | 'operations'> {
  readonly definition: Definition
  readonly layout: Layout
  readonly sites: Sites
  /** Undefined until the run without faults has ended. */
  readonly usualWork?: UsualWork | undefined
  /** Whether the site of every step and timer is needed. */
  readonly locatesAll?: boolean
  /** The user of the role that has `explore`. */
  readonly visitor?: Visitor
}

export interface RunNodes {
  readonly nodes: readonly NodeSpec[]
  readonly state: RunState
  readonly traffic: TrafficOptions
}

export function createNodes(input: RunInput, hasLateGlobals: boolean): RunNodes {
  const { definition, layout, sites, settings, operations } = input
  const members = layout.listMembers(settings)
  const idsOf = (role: ResolvedRole): readonly string[] =>
    members.filter((one) => one.role === role).map(({ id }) => id)
  const balanced = definition.roles.filter((role) => definition.gateway && role.count !== undefined && !isTab(role))
  const aliases = new Map(balanced.map((role) => [role.name, idsOf(role)]))
  const profileNames = new Set(definition.roles.flatMap(({ browser }) => browser ?? []))
  const profiles = new Map([...profileNames].map((name) => [name, new Profile(name)]))
  const state: RunState = {
    definition,
    hasLateGlobals,
    visitor: input.visitor,
    processes: new Map(),
    actions: new Map(),
    notes: [],
    profiles,
    sites,
    aliases,
    siteNeedsOf: undefined!,
    cascades: undefined!,
    work: undefined!,
    contacts: undefined!,
    log: undefined!,
    reach: undefined!,
    runName: '',
    pageUrl: choosePageUrl(definition, members),
  }
  const watch = (world: World): void => {
    if (definition.startDate !== undefined) setStartDate(world, definition.startDate)
    input.visitor?.attach(world)
    for (const { problem, remedy } of listStaleBuilds(definition)) world.nodes[0]!.doubts.set(problem, remedy)
    const { plan, calmAtMs } = world.faultDriver
    // The report of a dead connection names the line that waits on it.
    const namesConnections = plan.some(({ kind }) => kind === 'dead-connection')
    const { locatesAll = false } = input
    state.siteNeedsOf = (role, id) => ({
      locatesSteps: locatesAll || namesConnections || (sites.locatedRoles?.has(role) ?? true),
      isSampling: () => state.work.isSampling,
      sampleTimer: (site) => state.work.sampleTimer(world.node(id), site),
      timersFromMs: Number.isFinite(calmAtMs) && !locatesAll ? calmAtMs : 0,
    })
    state.cascades = new Cascades(world)
    state.work = new WorkMeter(world, state, input.usualWork)
    state.contacts = new Contacts(world)
    state.runName = input.usualWork === undefined ? 'without faults' : `with seed 0x${world.options.seed.toString(16)}`
    state.log = new ConnectionLog(world)
    state.reach = new FaultReach(world, state.log)
  }
  const inOrder = [...operations].sort((a, b) => a.atMs - b.atMs || a.id - b.id)
  const performers = inOrder.map(layout.assign(settings))
  const plans = members.map(({ id, role }): NodePlan => {
    const own = inOrder.filter((_, index) => performers[index] === id)
    return { id, role, members: idsOf(role), operations: own }
  })
  const arrival = operations.find(isArrival)
  const { newcomerRole } = layout
  if (arrival !== undefined && newcomerRole !== undefined)
    plans.push({ id: NEWCOMER, role: newcomerRole, members: idsOf(newcomerRole), operations: [], arrival })
  const nodes = [
    ...[...profiles.values()].map(({ spec }) => spec),
    ...definition.services.map(({ name, machine }) => ({ id: name, role: name, machine })),
    ...plans.map((plan) => ({
      id: plan.id,
      browser: plan.role.browser,
      role: plan.arrival === undefined ? plan.role.name : NEWCOMER,
      machine: () => new NodeProcess(plan, state).machine,
    })),
  ]
  return { nodes, state, traffic: { aliases, watch } }
}

/** Pages come from the first server, so that their relative URLs reach it. */
function choosePageUrl({ services, gateway }: Definition, members: readonly Member[]): string {
  const server = members.find(({ role }) => !isTab(role))
  const host = (gateway ? server?.role.name : server?.id) ?? services[0]?.name ?? 'localhost'
  return `http://${host}/`
}
