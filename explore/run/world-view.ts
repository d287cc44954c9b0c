import type { ClusterView, NodeView } from '../../checks/property.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'

/**
 * A world as its properties see it. It may be taken apart or spread like an object literal, and is none: V8 puts the getter
 * of a literal among its old objects, from where it would keep the whole world alive long after its run.
 */
export class WorldView implements ClusterView {
  declare readonly nowMs: number
  readonly nodes: readonly NodeView[]
  readonly node: ClusterView['node']
  readonly #world: World

  static readonly #nowMs: PropertyDescriptor = {
    enumerable: true,
    get(this: WorldView): number {
      return this.#world.nowMs
    },
  }

  /** `absent` is asked about a name that none of the nodes has. */
  constructor(world: World, absent: (id: NodeId) => undefined) {
    const node = (id: NodeId): NodeView | undefined => world.find(id) ?? absent(id)
    this.#world = world
    this.nodes = world.nodes
    this.node = node
    Object.defineProperty(this, 'nowMs', WorldView.#nowMs)
  }
}
