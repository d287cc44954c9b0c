import type { AlwaysProperty, AnyGate, ClusterView, NodeView, Property } from './property.ts'

/** Selects the state of an embedded machine from a node's state. Returns undefined if the node has none. */
export type PartState = (state: any) => unknown

/**
 * Applies a machine's properties to nodes that embed it. The properties see the embedded state as the node's state, and
 * a node without it has no state, as if it were down. Pass properties that share a gate in one call.
 */
export function ofPart<Any extends Property>(stateOf: PartState, properties: readonly Any[]): readonly Any[] {
  const gates = new Map<AnyGate, AnyGate>()
  // Properties get the same view after every event, so its wrapper is cached.
  let last: PartView | undefined
  const inside = (view: ClusterView): PartView => (last?.whole === view ? last : (last = new PartView(view, stateOf)))
  return properties.map((property) => {
    const { check } = property as AlwaysProperty
    switch (property.kind) {
      case 'always':
      case 'sometimes': {
        const { gate } = property
        return {
          ...property,
          ...(gate === undefined ? {} : { gate: gateInside(gates, inside, gate) }),
          check: (view: ClusterView, memory: unknown, changed: NodeView) =>
            check(inside(view), memory, inside(view).part(changed)),
        }
      }
      case 'eventually':
        return {
          ...property,
          check: (view: ClusterView, history: never, memory: unknown) => property.check(inside(view), history, memory),
        }
      case 'bounded':
        return property
      case 'history':
        return { ...property, check: (history: never, view: ClusterView) => property.check(history, inside(view)) }
    }
  })
}

/** Wraps each gate only once, so that properties which shared it still share one evaluation. */
function gateInside(gates: Map<AnyGate, AnyGate>, inside: (view: ClusterView) => PartView, gate: AnyGate): AnyGate {
  const known = gates.get(gate)
  if (known !== undefined) return known
  const { within, memory, opens, isPrecondition = false } = gate
  const made: AnyGate = {
    isPrecondition,
    ...(within === undefined ? {} : { within: gateInside(gates, inside, within) }),
    memory,
    opens: (remembered, changed, view) => opens(remembered, inside(view).part(changed), inside(view)),
  }
  gates.set(gate, made)
  return made
}

class PartView implements ClusterView {
  readonly whole: ClusterView
  private readonly stateOf: PartState
  private readonly seen = new Map<NodeView, NodeView>()

  constructor(whole: ClusterView, stateOf: PartState) {
    this.whole = whole
    this.stateOf = stateOf
  }

  get nowMs(): number {
    return this.whole.nowMs
  }

  get truth(): ClusterView['truth'] {
    return this.whole.truth
  }

  get nodes(): readonly NodeView[] {
    return this.whole.nodes.map((node) => this.part(node))
  }

  node(id: string): NodeView | undefined {
    const node = this.whole.node(id)
    return node === undefined ? undefined : this.part(node)
  }

  part(node: NodeView): NodeView {
    let part = this.seen.get(node)
    if (part === undefined) this.seen.set(node, (part = new PartOfNode(node, this.stateOf)))
    return part
  }
}

class PartOfNode implements NodeView {
  readonly id: string
  readonly role: string
  private readonly whole: NodeView
  private readonly stateOf: PartState

  constructor(whole: NodeView, stateOf: PartState) {
    this.id = whole.id
    this.role = whole.role
    this.whole = whole
    this.stateOf = stateOf
  }

  get up(): boolean {
    return this.whole.up
  }

  get incarnation(): number {
    return this.whole.incarnation
  }

  get state(): unknown {
    const { state } = this.whole
    return state === undefined ? undefined : this.stateOf(state)
  }

  get exitReason(): string | undefined {
    return this.whole.exitReason
  }

  get diskHarmed(): boolean {
    return this.whole.diskHarmed === true
  }
}
