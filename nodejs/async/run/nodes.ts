import type { NodeSpec, ScenarioInput } from '../../../explore/scenario/scenario.ts'
import type { Definition, ResolvedRole } from '../definition.ts'
import { isArrival, type Layout, NEWCOMER } from '../layout.ts'
import { type NodePlan, NodeProcess, type RunState } from './process.ts'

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
  const state: RunState = { definition, hasLateGlobals, processes: new Map(), actions: new Map(), notes: [] }
  const members = layout.listMembers(settings)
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
    ...definition.services.map(({ name, machine }) => ({ id: name, role: name, machine })),
    ...plans.map((plan) => ({
      id: plan.id,
      role: plan.arrival === undefined ? plan.role.name : NEWCOMER,
      machine: () => new NodeProcess(plan, state).machine,
    })),
  ]
  return { nodes, state }
}
