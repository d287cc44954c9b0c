import type { Fault } from '../faults/faults.ts'
import type { NodeId } from '../machine/machine.ts'
import type { SimulatedNode } from './node.ts'

export interface Link {
  readonly from: SimulatedNode
  readonly to: SimulatedNode
}

type Groups = readonly (readonly NodeId[])[]

/** The links that a fault affects. An omitted side means all nodes. */
export function linksOf(
  nodes: readonly SimulatedNode[],
  named: { readonly from?: readonly NodeId[]; readonly to?: readonly NodeId[] },
): readonly Link[] {
  const links: Link[] = []
  const receivers = among(nodes, named.to)
  for (const from of among(nodes, named.from)) for (const to of receivers) if (from !== to) links.push({ from, to })
  return links
}

function among(nodes: readonly SimulatedNode[], ids: readonly NodeId[] | undefined): readonly SimulatedNode[] {
  return ids === undefined ? nodes : nodes.filter(({ id }) => ids.includes(id))
}

export type Cut = Extract<Fault, { readonly kind: 'partition' | 'one-way-partition' }>

export function linksCutBy(fault: Cut, nodes: readonly SimulatedNode[]): readonly Link[] {
  return fault.kind === 'partition' ? linksBetween(nodes, fault.groups) : linksOf(nodes, fault)
}

/** The links that a partition cuts: those between nodes that each belong to a group but share none. */
function linksBetween(nodes: readonly SimulatedNode[], groups: Groups): readonly Link[] {
  const links: Link[] = []
  const groupsOf = nodes.map(({ id }) => groupsWith(id, groups))
  for (const from of nodes) {
    const mine = groupsOf[from.index]!
    if (mine.length === 0) continue
    for (const to of nodes) {
      const theirs = groupsOf[to.index]!
      if (theirs.length > 0 && !theirs.some((group) => mine.includes(group))) links.push({ from, to })
    }
  }
  return links
}

/** A bridge has a node in two groups; a partial partition leaves nodes out of all. */
export function partitionName(nodes: readonly SimulatedNode[], groups: Groups): string {
  if (groups.some((group) => group.some((id) => groupsWith(id, groups).length > 1))) return 'bridge'
  const isLeftOut = ({ id, role }: SimulatedNode): boolean =>
    role === nodes[0]!.role && groupsWith(id, groups).length === 0
  return nodes.some(isLeftOut) ? 'partial-partition' : 'partition'
}

function groupsWith(id: NodeId, groups: Groups): Groups {
  return groups.filter((group) => group.includes(id))
}
