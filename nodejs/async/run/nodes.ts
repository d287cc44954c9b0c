import type { NodeSpec, ScenarioInput } from '../../../explore/scenario/scenario.ts'
import { type Definition, isTab, type ResolvedRole } from '../definition.ts'
import { isArrival, type Layout, type Member, NEWCOMER } from '../layout.ts'
import { type NodePlan, NodeProcess, type RunState } from './process.ts'
import { Profile } from '../browser/profile.ts'

/** A scenario's roles with the settings and actions of one run. */
export interface RunInput extends Pick<ScenarioInput, 'settings' | 'operations'> {
  readonly definition: Definition
  readonly layout: Layout
}

export interface RunNodes {
  readonly nodes: readonly NodeSpec[]
  readonly state: RunState
}

export function createNodes({ definition, layout, settings, operations }: RunInput, hasLateGlobals: boolean): RunNodes {
  const members = layout.listMembers(settings)
  const profileNames = new Set(definition.roles.flatMap(({ browser }) => browser ?? []))
  const profiles = new Map([...profileNames].map((name) => [name, new Profile(name)]))
  const state: RunState = {
    definition,
    hasLateGlobals,
    processes: new Map(),
    actions: new Map(),
    notes: [],
    profiles,
    tabSteps: new Map(),
    pageUrl: choosePageUrl(definition, members),
  }
  const idsOf = (role: ResolvedRole): readonly string[] =>
    members.filter((one) => one.role === role).map(({ id }) => id)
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
  return { nodes, state }
}

/** Pages come from the first server, so that their relative URLs reach it. */
function choosePageUrl({ services }: Definition, members: readonly Member[]): string {
  const host = members.find(({ role }) => !isTab(role))?.id ?? services[0]?.name ?? 'localhost'
  return `http://${host}/`
}
