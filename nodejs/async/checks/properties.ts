import {
  always,
  type ClusterView,
  type HistoryProperty,
  type NodeView,
  type Property,
} from '../../../checks/property.ts'
import type { History } from '../../../checks/index.ts'
import type { Definition } from '../definition.ts'
import { isArrival } from '../layout.ts'
import type { RunState } from '../run/process.ts'
import { type CheckName, CHECKS, describeThrown, type RunSupervisor } from './supervisor.ts'

type Invariant = NonNullable<Definition['always']>[string]

/** The supervisor of each run, by the list of nodes that its properties see. */
export const supervisors = new WeakMap<ClusterView['nodes'], RunSupervisor>()

export function createProperties(definition: Definition): readonly Property[] {
  const applies: Readonly<Record<CheckName, boolean>> = {
    'nodes start and actions finish': true,
    'replicas converge': definition.roles.some(({ read }) => read !== undefined),
    'exactly once': definition.exactlyOnce !== undefined,
    'connections settle': definition.longOutages !== false,
  }
  return [
    ...CHECKS.filter((name) => applies[name]).map(createFinalCheck),
    ...Object.entries(definition.always ?? {}).map(([name, invariant]) =>
      always(name, (view, _memory, changed) =>
        checkInvariant(name, invariant, supervisors.get(view.nodes)!.state, changed),
      ),
    ),
    ...(definition.properties ?? []).map(withoutArrival),
  ]
}

function createFinalCheck(name: CheckName): HistoryProperty {
  return {
    kind: 'history',
    name,
    check: (history, view) => {
      const finding = supervisors.get(view.nodes)!.find(name)
      if (finding === undefined) return { verdict: 'ok', steps: history.length }
      const { subject: _subject, because = [], ...described } = finding
      const violation = { ...described, property: name, because, operations: [], atMs: view.nowMs }
      return { verdict: 'violated', steps: history.length, violations: [violation] }
    },
  }
}

/** Runs in a node's turn, so that code which reads a clock gets a simulated one. */
function checkInvariant(name: string, invariant: Invariant, state: RunState, changed: NodeView): string | undefined {
  const alive = [...state.processes.values()].filter(({ program }) => !program.hasEnded)
  const host = alive.find(({ id }) => id === changed.id) ?? alive[0]
  if (host === undefined) return undefined
  const objects = Object.fromEntries(state.definition.roles.map((role): [string, unknown[]] => [role.name, []]))
  for (const { role, isReady, object } of alive) if (isReady) objects[role.name]!.push(object)
  const result = host.inspect(`The invariant "${name}"`, () => invariant(objects, state.notes))
  if ('thrown' in result) return describeThrown(result.thrown)
  if (result.value === false) return 'the invariant returned false'
  return typeof result.value === 'string' ? result.value : undefined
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
