import type { Scope } from '../../nodejs/host/own-globals.ts'
import { fatal } from '../io/host.ts'

type Define = (target: object, key: PropertyKey, property: PropertyDescriptor) => unknown

const { defineProperty, defineProperties } = Object
const { defineProperty: reflectProperty } = Reflect

/** The global objects on which the running node may define properties. */
let watched: readonly object[] = []

/** A property is permanent by default, so it would outlive the node that defines it. */
function keepRemovable(define: Define): Define {
  return (target, key, property) => {
    const isNewGlobal = watched.includes(target) && !Object.hasOwn(target, key)
    return define(target, key, isNewGlobal ? { ...property, configurable: true } : property)
  }
}

const WHILE_WATCHING = {
  defineProperty: keepRemovable(defineProperty),
  reflectProperty: keepRemovable(reflectProperty),
  defineProperties(target: object, properties: PropertyDescriptorMap): object {
    if (!watched.includes(target)) return defineProperties(target, properties)
    for (const key of Reflect.ownKeys(properties)) WHILE_WATCHING.defineProperty(target, key, properties[key]!)
    return target
  },
}

function setDefiners(definers: Record<keyof typeof WHILE_WATCHING, unknown>): void {
  Reflect.set(Object, 'defineProperty', definers.defineProperty)
  Reflect.set(Object, 'defineProperties', definers.defineProperties)
  Reflect.set(Reflect, 'defineProperty', definers.reflectProperty)
}

/** The globals that one process has defined. They exist only during its turns, and then in each of its realms. */
export class AddedGlobals {
  private readonly realms: readonly Scope[]
  /** Each global, with the realm in which it was defined. */
  private readonly added = new Map<PropertyKey, { readonly realm: Scope; property?: PropertyDescriptor }>()
  /** The accessors by which the other realms see them. */
  private readonly forwarded: { readonly realm: Scope; readonly key: PropertyKey }[] = []
  /** The keys of each realm, while new ones are looked for. */
  private keysBefore: readonly (readonly PropertyKey[])[] | undefined

  constructor(realms: readonly Scope[]) {
    this.realms = realms
  }

  get size(): number {
    return this.added.size
  }

  get isWatching(): boolean {
    return this.keysBefore !== undefined
  }

  install(): void {
    for (const [key, { realm, property }] of this.added) {
      reflectProperty(realm, key, property!)
      this.forward(realm, key)
    }
  }

  /** Looks for new globals until the end of the turn. Those found so far become visible in the other realms. */
  watch(): void {
    if (this.isWatching && this.realms.length === 1) return
    this.collect()
    this.keysBefore = this.realms.map((realm) => Reflect.ownKeys(realm))
    watched = this.realms
    setDefiners(WHILE_WATCHING)
  }

  remove(): void {
    this.collect()
    if (this.isWatching) setDefiners({ defineProperty, defineProperties, reflectProperty })
    this.keysBefore = undefined
    watched = []
    for (const { realm, key } of this.forwarded.splice(0)) Reflect.deleteProperty(realm, key)
    for (const [key, global] of this.added) {
      const property = Reflect.getOwnPropertyDescriptor(global.realm, key)
      const isRemoved = Reflect.deleteProperty(global.realm, key)
      if (property !== undefined && isRemoved) global.property = property
      else this.added.delete(key)
      if (!isRemoved) refusePermanent(key)
    }
  }

  private collect(): void {
    const found = this.keysBefore?.flatMap((before, index) => {
      const realm = this.realms[index]!
      const keys = Reflect.ownKeys(realm)
      const fresh = keys.length === before.length ? [] : keys.filter((key) => !before.includes(key))
      return fresh.map((key) => ({ realm, key }))
    })
    for (const { realm, key } of found ?? []) {
      this.added.set(key, { realm })
      this.forward(realm, key)
    }
  }

  private forward(owner: Scope, key: PropertyKey): void {
    const get = (): unknown => Reflect.get(owner, key)
    const set = (value: unknown): boolean => Reflect.set(owner, key, value)
    for (const realm of this.realms.filter((other) => !Object.hasOwn(other, key))) {
      reflectProperty(realm, key, { get, set, configurable: true })
      this.forwarded.push({ realm, key })
    }
  }
}

function refusePermanent(key: PropertyKey): void {
  fatal(
    'ERR_PETREL_SHARED',
    `The global ${String(key)} is not configurable, so all nodes and runs would share it. Load the code that defines it with await node.import('…').`,
  )
}
