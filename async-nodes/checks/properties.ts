import { always, type ClusterView, type HistoryProperty, type Property } from '../../checks/property.ts'
import type { History } from '../../checks/index.ts'
import { type Definition, hasActions } from '../definition.ts'
import { isArrival } from '../layout.ts'
import { checkInvariant } from './invariants.ts'
import { type Check, type CheckName, CHECKS, type RunSupervisor } from './supervisor.ts'

/** The supervisor of each run, by the list of nodes that its properties see. */
export const supervisors = new WeakMap<ClusterView['nodes'], RunSupervisor>()

export function createProperties(definition: Definition): readonly Property[] {
  const applies: Readonly<Record<CheckName, boolean>> = {
    'dead connections are noticed': definition.maxSilenceMs !== undefined,
    'nodes start and actions finish': true,
    'replicas converge': definition.roles.some(({ read }) => read !== undefined),
    'exactly once': definition.exactlyOnce !== undefined,
    'actions succeed again': definition.roles.some(hasActions),
    'connections settle': definition.longOutages !== false,
    'timers settle': definition.longOutages !== false,
  }
  return [
    ...CHECKS.filter((name) => applies[name]).map((builtIn) => createFinalCheck(builtIn, { builtIn })),
    ...Object.keys(definition.eventually ?? {}).map((eventually) => createFinalCheck(eventually, { eventually })),
    ...Object.entries(definition.always ?? {}).map(([name, invariant]) =>
      always(name, (view, _memory, changed) =>
        checkInvariant(name, invariant, supervisors.get(view.nodes)!.state, changed.id),
      ),
    ),
    ...(definition.properties ?? []).map(withoutArrival),
  ]
}

function createFinalCheck(name: string, check: Check): HistoryProperty {
  return {
    kind: 'history',
    name,
    check: (history, view) => {
      const supervisor = supervisors.get(view.nodes)!
      const finding = supervisor.find(check)
      if (finding === undefined) return { verdict: 'ok', steps: history.length }
      const { subject, because = [], ...described } = finding
      const origins = [...supervisor.state.actions.values()].filter(({ uniques }) => uniques.includes(subject!))
      const operations = origins.map(({ id }) => id)
      const violation = { ...described, property: name, because, operations, atMs: view.nowMs }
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
