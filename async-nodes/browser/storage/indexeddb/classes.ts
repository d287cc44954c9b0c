/** The `IDB*` classes. Each page has its own, because libraries replace their methods. They only forward to a `Backing`. */
import { inspect } from 'node:util'
import { nodeGlobals } from '../../../../nodejs/host/dom-environment.ts'
import { adopt } from '../../../../nodejs/host/realm/adopt.ts'
import { refuseIf } from './errors.ts'
import { Backing, PathEvent, type Target } from './targets.ts'

interface Interface {
  readonly parent?: string
  readonly attributes?: readonly string[]
  /** Each method with the number of arguments that it requires. */
  readonly methods?: Readonly<Record<string, number>>
  readonly events?: readonly string[]
}

type Class = new (backing?: Backing) => object

const QUERIES = {
  get: 1,
  getKey: 1,
  getAll: 0,
  getAllKeys: 0,
  getAllRecords: 0,
  count: 0,
  openCursor: 0,
  openKeyCursor: 0,
}

/** Parents come first. */
const INTERFACES = {
  EventTarget: { methods: { addEventListener: 2, removeEventListener: 2, dispatchEvent: 1 } },
  IDBFactory: { methods: { open: 1, deleteDatabase: 1, cmp: 2, databases: 0 } },
  IDBKeyRange: { attributes: ['lower', 'upper', 'lowerOpen', 'upperOpen'], methods: { includes: 1 } },
  IDBRecord: { attributes: ['key', 'primaryKey', 'value'] },
  IDBRequest: {
    parent: 'EventTarget',
    attributes: ['result', 'error', 'source', 'transaction', 'readyState'],
    events: ['success', 'error'],
  },
  IDBOpenDBRequest: { parent: 'IDBRequest', events: ['blocked', 'upgradeneeded'] },
  IDBDatabase: {
    parent: 'EventTarget',
    attributes: ['name', 'version', 'objectStoreNames'],
    methods: { createObjectStore: 1, deleteObjectStore: 1, transaction: 1, close: 0 },
    events: ['abort', 'close', 'error', 'versionchange'],
  },
  IDBTransaction: {
    parent: 'EventTarget',
    attributes: ['objectStoreNames', 'mode', 'durability', 'db', 'error'],
    methods: { objectStore: 1, commit: 0, abort: 0 },
    events: ['abort', 'complete', 'error'],
  },
  IDBObjectStore: {
    attributes: ['name', 'keyPath', 'indexNames', 'transaction', 'autoIncrement'],
    methods: { ...QUERIES, put: 1, add: 1, delete: 1, clear: 0, index: 1, createIndex: 2, deleteIndex: 1 },
  },
  IDBIndex: { attributes: ['name', 'objectStore', 'keyPath', 'multiEntry', 'unique'], methods: QUERIES },
  IDBCursor: {
    attributes: ['source', 'direction', 'key', 'primaryKey', 'request'],
    methods: { advance: 1, continue: 0, continuePrimaryKey: 2, update: 1, delete: 0 },
  },
  IDBCursorWithValue: { parent: 'IDBCursor', attributes: ['value'] },
} as const satisfies Readonly<Record<string, Interface>>

export type InterfaceName = keyof typeof INTERFACES
export type Classes = Readonly<Record<InterfaceName, Class>>

export const CLASS_NAMES = Object.keys(INTERFACES).filter((name) => name !== 'EventTarget') as readonly InterfaceName[]

const BACKING = Symbol('backing')

export function backingOf(api: unknown): Backing | undefined {
  return (api as { readonly [BACKING]?: Backing } | null | undefined)?.[BACKING]
}

export function createClasses(): Classes {
  // oxlint-disable-next-line typescript/no-extraneous-class -- The members are defined from the table.
  class Base {
    constructor(backing?: Backing) {
      refuseIf(!(backing instanceof Backing), 'TypeError', 'Illegal constructor')
      Object.defineProperty(this, BACKING, { value: backing })
    }
  }
  const classes: Record<string, Class> = {}
  for (const [name, members] of Object.entries<Interface>(INTERFACES)) {
    const Parent = (classes[members.parent!] ?? Base) as Class
    classes[name] = { [name]: class extends Parent {} }[name] as Class
    defineMembers(classes[name].prototype as object, name, members)
  }
  const { prototype } = classes['EventTarget']!
  Object.setPrototypeOf(prototype, nodeGlobals.EventTarget.prototype)
  Object.defineProperty(prototype, inspect.custom, { value: undefined })
  return classes as Classes
}

export function requireCount(items: readonly unknown[], count: number): void {
  refuseIf(items.length < count, 'TypeError', `${count} argument(s) required, but only ${items.length} present.`)
}

function defineMembers(
  prototype: object,
  tag: string,
  { attributes = [], methods = {}, events = [] }: Interface,
): void {
  const define = (name: string, member: PropertyDescriptor): unknown =>
    Object.defineProperty(prototype, name, { configurable: true, enumerable: true, ...member })
  Object.defineProperty(prototype, Symbol.toStringTag, { configurable: true, value: tag })
  for (const name of attributes) {
    function get(this: object): unknown {
      return toApi(Reflect.get(mustBeBacked(this), name))
    }
    function set(this: object, value: unknown): void {
      Reflect.set(mustBeBacked(this), name, value)
    }
    // Only a store or an index can be renamed.
    define(name, name === 'name' && tag !== 'IDBDatabase' ? { get, set } : { get })
  }
  for (const [name, required] of Object.entries(methods)) {
    function value(this: object, ...items: unknown[]): unknown {
      const backing = mustBeBacked(this)
      requireCount(items, required)
      return toApi(Reflect.apply(Reflect.get(backing, name) as () => unknown, backing, items))
    }
    define(name, { value, writable: true })
  }
  for (const type of events)
    define(`on${type}`, {
      get(this: object): unknown {
        return (mustBeBacked(this) as Target).getHandler(type)
      },
      set(this: object, handler: unknown): void {
        ;(mustBeBacked(this) as Target).setHandler(type, handler)
      },
    })
}

function mustBeBacked(api: object): Backing {
  const backing = backingOf(api)
  if (backing === undefined) throw adopt(new TypeError('Illegal invocation'))
  return backing
}

function toApi(value: unknown): unknown {
  return value instanceof Backing ? value.api : value
}

export class DOMStringList {
  readonly [index: number]: string
  declare readonly length: number

  constructor(names: Iterable<string>) {
    const sorted = [...names].sort()
    Object.defineProperty(Object.assign(this, sorted), 'length', { value: sorted.length })
  }

  item(index: number): string | null {
    return this[index] ?? null
  }

  contains(name: unknown): boolean {
    return [...this].includes(String(name))
  }

  [Symbol.iterator](): Iterator<string> {
    return Array.prototype.values.call(this) as Iterator<string>
  }
}

export class IDBVersionChangeEvent extends PathEvent {
  readonly oldVersion: number
  readonly newVersion: number | null

  constructor(type: string, init: { readonly oldVersion?: number; readonly newVersion?: number | null } = {}) {
    super(type, init as object)
    this.oldVersion = init.oldVersion ?? 0
    this.newVersion = init.newVersion ?? null
  }
}
