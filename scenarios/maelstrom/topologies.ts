import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'

type Neighbours = Readonly<Record<NodeId, readonly NodeId[]>>

function neighbours(
  nodes: readonly NodeId[],
  placesOf: (place: number, count: number) => readonly (number | undefined)[],
): Neighbours {
  const at = (place: number | undefined): readonly NodeId[] =>
    place === undefined || nodes[place] === undefined ? [] : [nodes[place]]
  return Object.fromEntries(nodes.map((id, place) => [id, placesOf(place, nodes.length).flatMap(at)]))
}

/** A tree with the given branching factor, filled in node order. */
const tree = (children: number) => (nodes: readonly NodeId[]) =>
  neighbours(nodes, (place) => [
    place === 0 ? undefined : Math.floor((place - 1) / children),
    ...Array.from({ length: children }, (_, child) => place * children + child + 1),
  ])

/** The topologies that Maelstrom provides. */
export const TOPOLOGIES: Readonly<Record<string, (nodes: readonly NodeId[]) => Neighbours>> = {
  grid: (nodes) =>
    neighbours(nodes, (place, count) => {
      const side = Math.ceil(Math.sqrt(count))
      const column = place % side
      return [place + side, place - side, column + 1 < side ? place + 1 : undefined, column > 0 ? place - 1 : undefined]
    }),
  line: (nodes) => neighbours(nodes, (place) => [place - 1, place + 1]),
  total: (nodes) => Object.fromEntries(nodes.map((id) => [id, nodes.filter((other) => other !== id)])),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
}

export function topologyNamed(name = 'grid'): (nodes: readonly NodeId[]) => Neighbours {
  const topology = Object.hasOwn(TOPOLOGIES, name) ? TOPOLOGIES[name] : undefined
  if (topology !== undefined) return topology
  throw new UsageError(
    'no-topology',
    `Unknown topology "${name}". Available topologies: ${Object.keys(TOPOLOGIES).join(', ')}.`,
  )
}
