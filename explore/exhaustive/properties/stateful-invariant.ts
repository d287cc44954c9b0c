import type { AlwaysProperty } from '../../../checks/property.ts'
import { sentenceOf } from '../../run/asked.ts'
import { Hasher } from '../fingerprints/fingerprint.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import { Copying } from '../objects/copy.ts'
import { Interning, type Owner } from '../objects/object-store.ts'
import type { VisibleNode } from '../parts/nodes.ts'
import type { Parts, Row } from '../parts/parts.ts'
import type { Transition } from '../steps/node-stepper.ts'
import type { Views } from './views.ts'

/** One value of an invariant's memory. */
export interface MemoryPart {
  readonly kind: 'memory'
  readonly id: number
  readonly value: unknown
  /** The objects of nodes that the value refers to, by the index of the node that can change them. */
  readonly references: readonly (readonly object[] | undefined)[]
  /** A handle of `PartKeys`. */
  readonly key: number
}

/** A check leaves a memory if it passes. */
type CheckResult = MemoryPart | { readonly kind: 'violated'; readonly summary: string }

/** Cached results form a decision tree, which branches on each further node that the check has read. */
type Decision = CheckResult | { readonly kind: 'read'; readonly id: number; readonly place: number }

/** Evaluates an invariant once for each memory, changed node, and state of the other nodes that it reads. */
export class StatefulInvariant {
  readonly property: AlwaysProperty
  /** The memories, by id. The initial one is first. */
  readonly memories: MemoryPart[] = []
  private readonly byValue = new Map<unknown, MemoryPart>()
  /** By the ids of a memory and a transition. */
  private readonly followed = new PairMap<MemoryPart>()
  /** By the id of a memory or of a `read`, and the id of a visible node. Reads have negative ids. */
  private readonly decisions = new PairMap<Decision>()
  private readonly owner: Owner
  private readonly hashers: readonly Hasher[]
  private readonly parts: Parts
  private readonly views: Views

  constructor(property: AlwaysProperty, index: number, parts: Parts, views: Views) {
    this.property = property
    this.owner = { kind: 'property', index }
    this.parts = parts
    this.views = views
    // States whose memories differ only in insertion order count as one.
    this.hashers = parts.renamings.map(({ reading }) => new Hasher({ ...reading, unordered: true }))
    this.intern(property.memory())
  }

  /** Checks the nodes of `row`, which `transition` has led to. */
  check(before: MemoryPart, transition: Transition, row: Row): CheckResult {
    const memory = this.follow(before, transition)
    const changed = transition.node.visible
    let parentId = memory.id
    let nodeId = changed.id
    for (;;) {
      const decision = this.decisions.get(parentId, nodeId)
      if (decision === undefined) return this.evaluateAndCache(memory, transition, row)
      if (decision.kind !== 'read') return decision
      parentId = decision.id
      nodeId = this.visibleAt(row, decision.place).id
    }
  }

  /** A memory that refers to an object of a node sees the handler's changes to it, as it does in simulation. */
  private follow(memory: MemoryPart, { id, node, successors }: Transition): MemoryPart {
    const references = memory.references[node.cell.index]
    if (references === undefined || successors === undefined) return memory
    if (!references.some((object) => successors.has(object))) return memory
    const known = this.followed.get(memory.id, id)
    if (known !== undefined) return known
    const value = this.createCopying(successors).copy(memory.value)
    return this.followed.add(memory.id, id, this.intern(value))
  }

  private evaluateAndCache(memory: MemoryPart, { node }: Transition, row: Row): CheckResult {
    const placesRead = new Set<number>()
    const result = this.evaluate(memory, node.visible, row, placesRead)
    placesRead.delete(node.cell.index)
    let parentId = memory.id
    let nodeId = node.visible.id
    for (;;) {
      const [place] = placesRead
      const next: Decision = place === undefined ? result : { kind: 'read', id: -1 - this.decisions.size, place }
      const decision = this.decisions.get(parentId, nodeId) ?? this.decisions.add(parentId, nodeId, next)
      if (decision.kind !== 'read') return decision
      placesRead.delete(decision.place)
      parentId = decision.id
      nodeId = this.visibleAt(row, decision.place).id
    }
  }

  private evaluate(memory: MemoryPart, changed: VisibleNode, row: Row, placesRead: Set<number>): CheckResult {
    const { property, views } = this
    const copying = this.createCopying()
    const value = copying.copy(memory.value)
    views.reader = property
    try {
      const answer = property.check(views.record(row, placesRead), value, changed.view)
      if (answer !== undefined) return { kind: 'violated', summary: sentenceOf(property.name, answer) }
    } catch (error) {
      views.excuseMissingTruth(property, error)
      return memory
    }
    for (const original of copying.copies.keys()) if (copying.isMutated(original)) return this.intern(value)
    return memory
  }

  private visibleAt(row: Row, place: number): VisibleNode {
    return this.parts.nodes.all[row[place]!]!.visible
  }

  /** Copies only the memory's own objects, so that those of nodes keep their identity. */
  private createCopying(successors?: ReadonlyMap<object, object>): Copying {
    const { store } = this.parts
    return new Copying((object) =>
      store.ownerOf(object) === this.owner ? undefined : (successors?.get(object) ?? object),
    )
  }

  private intern(mutable: unknown): MemoryPart {
    const { store, keys, names } = this.parts
    const interning = new Interning(store)
    const value = interning.intern(mutable, this.owner)
    const known = this.byValue.get(value)
    if (known !== undefined) return known

    const references = names.map((): object[] | undefined => undefined)
    for (const object of interning.references) (references[store.ownerOf(object)!.index] ??= []).push(object)
    const key = keys.add(this.hashers.map((hasher) => hasher.of(this.owner.index, value)))
    const memory: MemoryPart = { kind: 'memory', id: this.memories.length, value, references, key }
    this.memories.push(memory)
    this.byValue.set(value, memory)
    return memory
  }
}
