import type { ClusterView, GroundTruth, NodeView, Received } from '../../checks/property.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import { networkOf } from '../../sim/world-options.ts'

const NOW_MS: PropertyDescriptor = {
  enumerable: true,
  get(this: { readonly world: World }): number {
    return this.world.nowMs
  },
}

/**
 * The view of a world that properties receive. It can be spread like an object literal, but is a class because V8
 * allocates a literal's getter in the old generation, which would keep the world alive long after its run.
 */
export class WorldView implements ClusterView {
  declare readonly nowMs: number
  readonly nodes: readonly NodeView[]
  readonly node: ClusterView['node']
  readonly truth: GroundTruth

  /** `absent` is called for an id that no node has. */
  constructor(world: World, absent: (id: NodeId) => undefined) {
    // If this were assigned directly to the field, V8 would treat the function as long-lived.
    const node = (id: NodeId): NodeView | undefined => world.find(id) ?? absent(id)
    this.nodes = world.nodes
    this.node = node
    this.truth = new WorldTruth(world)
    Object.defineProperties(this, { world: { value: world }, nowMs: NOW_MS })
  }
}

class WorldTruth implements GroundTruth {
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  recoveryMs(): number {
    return this.#world.nowMs - (this.#world.options.calmAtMs ?? Infinity)
  }

  isLinkOpen(from: NodeId, to: NodeId): boolean {
    return !this.#world.network.isBlocked(this.#world.node(from), this.#world.node(to))
  }

  maxRoundTripMs(): number {
    const { options } = this.#world
    const network = networkOf(options)
    // `anyOrder` stretches a latency by a factor of up to ten.
    return 2 * network.latencyMs[1] * (network.anyOrder === true ? 10 : 1) + (options.syncMs?.[1] ?? 0)
  }

  clockMs(node: NodeId): number {
    return this.#world.node(node).clock.monotonicMs(this.#world.nowUs)
  }

  received(): Received | undefined {
    const { peer, input } = this.#world.handlers
    if (peer === undefined || input === undefined) return undefined
    return typeof input === 'string' ? { from: peer.id, connection: input } : { from: peer.id, message: input }
  }
}
