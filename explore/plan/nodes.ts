import { type Fault, NOTED } from '../../sim/faults/faults.ts'
import type { NodeId, PlainData } from '../../sim/machine/machine.ts'
import { topologyOf } from './plan-run.ts'
import type { RunPlan } from '../result.ts'
import type { PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'

/** The nodes of a plan, split into those with the quorum role and the rest. */
export interface NodeGroups {
  readonly servers: readonly NodeId[]
  readonly others: readonly NodeId[]
  /** The nodes that membership changes add. */
  readonly joining: readonly NodeId[]
}

export function nodeGroupsOf(scenario: Scenario, plan: RunPlan, settings: Settings = plan.settings): NodeGroups {
  const { nodes, changeMembers } = topologyOf(scenario, plan.seed, settings, plan.operations)
  const role = scenario.faults.quorumRole ?? nodes[0]?.role
  return {
    servers: nodes.filter((node) => node.role === role).map(({ id }) => id),
    others: nodes.filter((node) => node.role !== role).map(({ id }) => id),
    joining: plan.faults
      .flatMap((fault) => (fault.kind === 'members' ? (changeMembers?.(fault) ?? []) : []))
      .map(({ id }) => id),
  }
}

/** Maps old node names to new ones. Omitted nodes are removed. */
export type Renaming = ReadonlyMap<NodeId, NodeId>

/** Renames the nodes in faults, and drops the faults that no longer have a target. */
export function renameNodes(faults: readonly Fault[], names: Renaming): readonly Fault[] {
  const nameOf = (id: NodeId): NodeId | undefined => (id === NOTED ? NOTED : names.get(id))
  const namesOf = (ids: readonly NodeId[]): readonly NodeId[] =>
    ids.flatMap((id) => {
      const name = nameOf(id)
      return name === undefined ? [] : [name]
    })
  const sparing = (fault: Fault): Fault =>
    fault.when?.spares === undefined ? fault : { ...fault, when: { ...fault.when, spares: namesOf(fault.when.spares) } }
  const aiming = (fault: Fault): readonly Fault[] => {
    if (fault.aim?.node === undefined) return [fault]
    const node = nameOf(fault.aim.node)
    return node === undefined ? [] : [{ ...fault, aim: { ...fault.aim, node } }]
  }
  return faults
    .map(sparing)
    .flatMap(aiming)
    .flatMap((fault): readonly Fault[] => {
      if (fault.kind === 'spawn') return [fault]
      if ('node' in fault) {
        const node = nameOf(fault.node)
        return node === undefined ? [] : [{ ...fault, node }]
      }
      if ('message' in fault) {
        const [from, to] = [nameOf(fault.message.from), nameOf(fault.message.to)]
        return from === undefined || to === undefined ? [] : [{ ...fault, message: { ...fault.message, from, to } }]
      }
      if (fault.kind === 'partition') {
        const groups = fault.groups.map(namesOf).filter((group) => group.length > 0)
        return groups.length > 1 ? [{ ...fault, groups }] : []
      }
      const sides: { from?: readonly NodeId[]; to?: readonly NodeId[] } = {}
      if (fault.from !== undefined) sides.from = namesOf(fault.from)
      if (fault.to !== undefined) sides.to = namesOf(fault.to)
      return sides.from?.length === 0 || sides.to?.length === 0 ? [] : [{ ...fault, ...sides } as Fault]
    })
}

/** Renames the nodes in operations, and drops the operations that mention a removed node. */
export function renameInOperations(
  operations: readonly PlannedOperation[],
  nodes: readonly NodeId[],
  names: Renaming,
): readonly PlannedOperation[] {
  const gone = new Set(nodes.filter((id) => !names.has(id)))
  return operations.flatMap((operation) => {
    if (leavesOf(operation.input).some((leaf) => gone.has(leaf as NodeId))) return []
    return [{ ...operation, input: renamed(operation.input, names) }]
  })
}

function leavesOf(value: PlainData): readonly PlainData[] {
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(leavesOf) : [value]
}

function renamed(value: PlainData, names: Renaming): PlainData {
  if (typeof value === 'string') return names.get(value) ?? value
  if (Array.isArray(value)) return value.map((each) => renamed(each, names))
  const isRecord = typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  return isRecord
    ? Object.fromEntries(Object.entries(value).map(([name, each]) => [name, renamed(each, names)]))
    : value
}
