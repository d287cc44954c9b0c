import type { Millis, NodeId } from '../machine/machine.ts'
import type { Endpoint } from './endpoint.ts'

type LatencyMs = readonly [min: Millis, max: Millis]

/** Regions, data centres, racks: groups of nodes, and how far they are from each other. */
export interface Zones {
  /** The nodes of each zone. Nodes in no zone use the network's `latencyMs`. */
  readonly nodes: readonly (readonly NodeId[])[]
  /** The latency from each zone (a row) to each (a column), itself included. The two ways may differ. */
  readonly latencyMs: readonly (readonly LatencyMs[])[]
}

/** A latency range, as its minimum and its width. */
export interface Distance {
  readonly leastUs: number
  readonly spanUs: number
}

/** Which nodes are in which zone, and how far these are from each other. */
export class Zoning {
  /** The latency to and from nodes that are in no zone. */
  private readonly elsewhere: Distance
  private readonly matrix: readonly (readonly Distance[])[]
  private readonly zoneById = new Map<NodeId, number>()
  /** Caches each node's zone by node index, with −1 for none. */
  private readonly zoneByIndex: number[] = []

  constructor(zones: Zones, elsewhere: Distance) {
    this.elsewhere = elsewhere
    this.matrix = zones.latencyMs.map((row) => row.map(distanceOf))
    for (const [zone, ids] of zones.nodes.entries()) for (const id of ids) this.zoneById.set(id, zone)
  }

  distance(from: Endpoint, to: Endpoint): Distance {
    return this.matrix[this.zoneOf(from)]?.[this.zoneOf(to)] ?? this.elsewhere
  }

  private zoneOf({ id, index }: Endpoint): number {
    return (this.zoneByIndex[index] ??= this.zoneById.get(id) ?? -1)
  }
}

/** The latency that a network has from one node to another. */
export function latencyMsBetween(
  { latencyMs, zones }: { readonly latencyMs: LatencyMs; readonly zones?: Zones },
  from: NodeId,
  to: NodeId,
): LatencyMs {
  const zoneOf = (id: NodeId): number => zones?.nodes.findIndex((nodes) => nodes.includes(id)) ?? -1
  return zones?.latencyMs[zoneOf(from)]?.[zoneOf(to)] ?? latencyMs
}

/** Returns an error message if the zones are invalid. */
export function problemOfZones({ nodes, latencyMs }: Zones): string | undefined {
  const count = nodes.length
  const placed = nodes.flat()
  const twice = placed.find((id, place) => placed.indexOf(id) !== place)
  if (twice !== undefined) return `${twice} is in two zones: a node is in one at most`
  if (latencyMs.length !== count || latencyMs.some((row) => row.length !== count))
    return `there are ${count} zones: their latencyMs has a row for each, and in it [min, max] to each`
  return undefined
}

export function distanceOf([minMs, maxMs]: LatencyMs): Distance {
  const leastUs = Math.round(minMs * 1000)
  return { leastUs, spanUs: Math.round(maxMs * 1000) - leastUs }
}
