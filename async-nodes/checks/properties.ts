import { always, type ClusterView, type HistoryProperty, type Property } from '../../checks/property.ts'
import type { History } from '../../checks/index.ts'
import { type Definition, hasActions } from '../definition.ts'
import { isArrival } from '../layout.ts'
import { type Check, type CheckName, CHECKS, type RunSupervisor } from './supervisor.ts'

/** The supervisor of each run, by the list of nodes that its properties see. */
export const supervisors = new WeakMap<ClusterView['nodes'], Pick<RunSupervisor, 'find' | 'checkAlways'>>()

/** The checks without an assertion that apply to the roles' own actions. */
export function listChecks(definition: Definition): readonly CheckName[] {
  const applies: Readonly<Record<CheckName, boolean>> = {
    'dead connections are noticed': definition.maxSilenceMs !== false,
    'nodes start and actions finish': true,
    'replicas converge': definition.roles.some(({ read }) => read !== undefined),
    'exactly once': definition.exactlyOnce !== undefined,
    'actions succeed again': definition.roles.some(hasActions),
    'connections settle': definition.longOutages !== false,
    'timers settle': definition.longOutages !== false,
  }
  return CHECKS.filter((name) => applies[name])
}

export function createProperties(definition: Definition, builtInChecks: readonly string[]): readonly Property[] {
  return [
    ...builtInChecks.map((builtIn) => createFinalCheck(builtIn, { builtIn })),
    ...Object.keys(definition.eventually ?? {}).map((eventually) => createFinalCheck(eventually, { eventually })),
    ...Object.entries(definition.always ?? {}).map(([name, invariant]) =>
      always(name, (view, _memory, changed) => supervisors.get(view.nodes)!.checkAlways(name, invariant, changed.id)),
    ),
    ...(definition.properties ?? []).map(withoutArrival),
  ]
}

function createFinalCheck(name: string, check: Check): HistoryProperty {
  return {
    kind: 'history',
    name,
    check: (history, view) => {
      const violation = supervisors.get(view.nodes)!.find(check)
      if (violation === undefined) return { verdict: 'ok', steps: history.length }
      return { verdict: 'violated', steps: history.length, violations: [violation] }
    },
  }
}

/** The user's models do not know the operation by which the newcomer arrives. */
function withoutArrival(property: Property): Property {
  if (property.kind !== 'history') return property
  const actionsOf = (history: History): History => history.filter((operation) => !isArrival(operation))
  return {
    ...property,
    check: (history: History, view: ClusterView) => property.check(actionsOf(history), view),
    findRepairs: (history, violation) => property.findRepairs?.(actionsOf(history), violation) ?? [],
  }
}
