import { mix, mixText } from '../../../sim/random/mix.ts'
import { type Fingerprint, Hasher } from '../fingerprints/fingerprint.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import { type ContainerKind, kindOf, listItems, withItems } from './containers.ts'

/** Whose data an object is. Objects of different owners are never merged. */
export interface Owner {
  /** An object is `sent` from the first message that contains it. Any node may then refer to it. */
  readonly kind: 'node' | 'sent' | 'property'
  /** The index of the node, of the first sender, or of the property. */
  readonly index: number
}

/**
 * Keeps one immutable instance of each object that occurs in a state, a message or a property's memory (hash consing).
 * Two values are the same instance only if code cannot tell them apart, by contents, order or aliasing. Results can
 * therefore be cached by instance.
 */
export class ObjectStore {
  private readonly ids = new Map<unknown, number>()
  /** By id. Values that cannot be copied, such as functions, have an id but no owner. */
  private readonly owners: (Owner | undefined)[] = []
  private readonly instances = new PairMap<object>()
  private readonly hasher = new Hasher({ unordered: false })

  get size(): number {
    return this.owners.length
  }

  /** Returns undefined for an object that is not stored. */
  ownerOf(object: object): Owner | undefined {
    const id = this.ids.get(object)
    return id === undefined ? undefined : this.owners[id]
  }

  readonly idOf = (object: unknown): number => this.ids.get(object) ?? this.register(object, undefined)

  /** Hashes primitives by value, and objects by identity. */
  identify(items: readonly unknown[], seed = 0): Fingerprint {
    return this.hasher.shallow(items, seed, this.idOf)
  }

  /** Returns the instance with this fingerprint. A new one gets the class of `model`. */
  instance({ a, b }: Fingerprint, owner: Owner, model: object, kind: ContainerKind, items: unknown[]): object {
    const known = this.instances.get(a, b)
    if (known !== undefined) return known
    const created = withItems(model, kind, items)
    this.register(created, owner)
    return this.instances.add(a, b, created)
  }

  private register(object: unknown, owner: Owner | undefined): number {
    const id = this.owners.push(owner) - 1
    this.ids.set(object, id)
    return id
  }
}

/** Stores the data of one step. Objects that are distinct in that data get distinct instances, even if they are equal. */
export class Interning {
  /** The stored instance of each object. */
  readonly results = new Map<object, object>()
  /** The stored objects that the data refers to directly. */
  readonly references: object[] = []
  /** For each instance in use: how many equal objects have asked for it since. */
  private readonly twinCounts = new Map<object, number>()
  private readonly store: ObjectStore

  constructor(store: ObjectStore) {
    this.store = store
  }

  /** Declares that `copy` stands for a stored instance. */
  assign(copy: object, instance: object): void {
    this.results.set(copy, instance)
    this.twinCounts.set(instance, 0)
  }

  /** Returns the stored form of a value. Objects are merged only with those of the same owner and `scope`. */
  intern<Value>(value: Value, owner: Owner, scope = 0): Value {
    return this.visit(value, owner, mix(mixText(scope, owner.kind), owner.index)) as Value
  }

  private visit(value: unknown, owner: Owner, scope: number): unknown {
    const kind = kindOf(value)
    if (kind === undefined) return value
    const object = value as object
    const known = this.results.get(object)
    if (known !== undefined) return known
    if (owner.kind === 'property' && this.store.ownerOf(object) !== undefined) {
      this.references.push(object)
      return object
    }

    const items = listItems(object, kind)
    for (let index = 0; index < items.length; index++) {
      if (typeof items[index] !== 'object') continue
      // Each field has its own scope, so that a new empty list does not renumber the empty lists of other fields.
      items[index] = this.visit(items[index], owner, kind === 'record' ? mix(scope, index) : scope)
    }
    const classId = this.store.idOf(Object.getPrototypeOf(object))
    const print = this.store.identify(items, mix(scope, classId))
    const first = this.store.instance(print, owner, object, kind, items)
    let instance = first
    while (this.twinCounts.has(instance)) {
      const twinNumber = this.twinCounts.get(first)! + 1
      this.twinCounts.set(first, twinNumber)
      instance = this.store.instance(this.store.identify([first, twinNumber]), owner, object, kind, items)
    }
    this.assign(object, instance)
    return instance
  }
}
