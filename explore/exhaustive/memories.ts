import type { ClusterView } from '../../checks/property.ts'
import type { Violation } from '../../checks/verdict.ts'
import { Copying, objectsOf } from './state/copy.ts'
import type { Prints } from './prints.ts'
import type { Watch } from './properties.ts'
import type { Cell, Memory } from './state/state.ts'

/**
 * Tracks the memory of properties across steps. Properties mutate their memory, so each step works on a copy. Most
 * steps leave it unchanged, and the copy is then reused for the next step from the same state.
 */
export class Memories {
  private readonly watch: Watch
  private readonly prints: Prints
  private readonly shared: WeakSet<object>
  private readonly own: readonly boolean[]
  private readonly none: boolean

  /** `shared` are objects that were sent in messages. */
  constructor(watch: Watch, prints: Prints, shared: WeakSet<object>) {
    this.watch = watch
    this.prints = prints
    this.shared = shared
    this.own = watch.ownMemories
    this.none = watch.memories().every((memory) => memory === undefined)
  }

  /** The memory in the initial state. */
  first(): Memory {
    const values = this.watch.memories()
    return { values, spare: undefined, pointsIntoStates: false, ...this.prints.memory(values, this.own) }
  }

  /**
   * Evaluates the properties after a step of the node `changed`, and returns the new memory and any violation.
   * `copying` is the copier that cloned this node's state from `cells`.
   */
  after(
    memory: Memory,
    cells: readonly Cell[],
    view: ClusterView,
    changed: Cell,
    copying: Copying,
  ): { readonly memory: Memory; readonly violation: Violation | undefined } {
    const values = this.none ? memory.values : this.workOn(memory, cells, copying)
    const violation = this.watch.observe(view, values, changed)
    if (this.none || violation !== undefined) return { memory, violation }
    const { common, prints } = this.prints.memory(values, this.own, memory)
    if (!memory.pointsIntoStates && prints === memory.prints) {
      // To be reused, the copy must also refer to the same sent objects. Equal contents are not enough.
      if (this.pointsAlike(memory.values, values)) memory.spare = values
      return { memory, violation }
    }
    const pointsIntoStates = this.pointsIntoStates(values, view.nodes)
    return { memory: { values, spare: undefined, pointsIntoStates, common, prints }, violation }
  }

  private workOn(memory: Memory, cells: readonly Cell[], copying: Copying): readonly unknown[] {
    if (memory.pointsIntoStates) return copying.memory(memory.values, objectsOf(cells.map(({ state }) => state)))
    const { spare } = memory
    memory.spare = undefined
    return spare ?? new Copying(this.shared).memory(memory.values)
  }

  /** Whether the memory refers to an unsent object in a node's state. Such a reference changes with each copy. */
  private pointsIntoStates(values: readonly unknown[], nodes: readonly { readonly state: unknown }[]): boolean {
    const inMemory = objectsOf(values)
    for (const object of objectsOf(nodes.map(({ state }) => state))) {
      if (inMemory.has(object) && !this.shared.has(object)) return true
    }
    return false
  }

  private pointsAlike(left: unknown, right: unknown): boolean {
    if (left === right || typeof left !== 'object' || left === null) return true
    if (this.shared.has(left)) return false
    if (left instanceof Map) {
      const others = [...(right as ReadonlyMap<unknown, unknown>)]
      return [...left].every((entry, index) => this.pointsAlike(entry, others[index]))
    }
    if (left instanceof Set) {
      const others = [...(right as ReadonlySet<unknown>)]
      return [...left].every((item, index) => this.pointsAlike(item, others[index]))
    }
    const other = right as Readonly<Record<string, unknown>>
    return Object.entries(left).every(([field, value]) => this.pointsAlike(value, other[field]))
  }
}
