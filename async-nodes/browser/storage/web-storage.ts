/** The `Storage` interface, whose items are also its properties. */
import { isSecretName } from '../../../sim/secrets/policy.ts'
import { nodeGlobals } from '../../../nodejs/host/dom-environment.ts'
import { requireArguments } from '../events.ts'
import type { PagePipes } from '../pipes.ts'
import type { StorageArea, StorageWrite } from './storage-areas.ts'

/** Chromium's quota for the keys and values of one area, in UTF-16 code units. */
const QUOTA = 5 * 1024 * 1024

export class QuotaExceededError extends nodeGlobals.DOMException {
  readonly quota = null
  readonly requested = null

  constructor(message = '') {
    super(message, 'QuotaExceededError')
  }
}

export function describeWrite({ key, newValue }: StorageWrite): string {
  return key === null ? '(all keys removed)' : newValue === null ? `${key} = (removed)` : describeItem(key, newValue)
}

/** Reports mask a named credential only where quotes say how far it goes. */
function describeItem(key: string, value: string | null): string {
  return `${key} = ${isSecretName(key) ? JSON.stringify(value) : value}`
}

/** The operations behind both the methods and the properties. */
class ItemAccess {
  readonly area: StorageArea
  private readonly page: PagePipes
  private readonly isFull: () => boolean

  constructor(page: PagePipes, area: StorageArea, isFull: () => boolean) {
    this.page = page
    this.isFull = isFull
    this.area = area
  }

  get(key: string): string | null {
    const value = this.area.items.get(key) ?? null
    this.page.trace(`reads ${this.area.name}`, () => describeItem(key, value))
    return value
  }

  set(key: string, newValue: string): void {
    const { items } = this.area
    if (items.get(key) === newValue) return
    let size = key.length + newValue.length
    for (const [other, value] of items) if (other !== key) size += other.length + value.length
    const isRefused = this.isFull() && newValue.length > (items.get(key)?.length ?? -1)
    if (isRefused) this.page.noteStorageFailure()
    if (isRefused || size > QUOTA) throw new QuotaExceededError(`Setting the value of '${key}' exceeded the quota.`)
    this.write({ key, newValue })
  }

  remove(key: string): void {
    if (this.area.items.has(key)) this.write({ key, newValue: null })
  }

  /** A page's cache may be empty while the area is not, so this is always sent. */
  clear(): void {
    this.write({ key: null, newValue: null })
  }

  private write(write: StorageWrite): void {
    this.page.host.guard()
    this.page.host.noteStored(write.key, write.newValue)
    const source = this.page.trace(`writes ${this.area.name}`, () => describeWrite(write))
    this.area.write({ ...write, source })
  }
}

const accesses = new WeakMap<object, ItemAccess>()

/** Each page has its own class, because libraries replace the methods of `Storage.prototype`. */
export function createStorageClass(): new () => object {
  return class Storage {
    get length(): number {
      return accesses.get(this)!.area.items.size
    }

    key(...items: [index: number]): string | null {
      requireArguments(items, 1)
      return [...accesses.get(this)!.area.items.keys()][items[0] >>> 0] ?? null
    }

    getItem(...items: [key: string]): string | null {
      requireArguments(items, 1)
      return accesses.get(this)!.get(`${items[0]}`)
    }

    setItem(...items: [key: string, value: string]): void {
      requireArguments(items, 2)
      accesses.get(this)!.set(`${items[0]}`, `${items[1]}`)
    }

    removeItem(...items: [key: string]): void {
      requireArguments(items, 1)
      accesses.get(this)!.remove(`${items[0]}`)
    }

    clear(): void {
      accesses.get(this)!.clear()
    }
  }
}

/** `isFull` says whether a fault keeps the area from growing. */
export function createStorage(
  Storage: new () => object,
  page: PagePipes,
  area: StorageArea,
  isFull = (): boolean => false,
): object {
  const access = new ItemAccess(page, area, isFull)
  const target = new Storage()
  // An item never hides a method.
  const isItemName = (key: string | symbol): key is string => typeof key === 'string' && !(key in target)
  const isItem = (key: string | symbol): key is string => isItemName(key) && area.items.has(key)
  const store = (key: string, value: string): boolean => {
    access.set(key, `${value}`)
    return true
  }
  const storage = new Proxy(target, {
    get: (_, key, self): unknown => (isItemName(key) ? (access.get(key) ?? undefined) : Reflect.get(target, key, self)),
    set: (_, key, value: string) => (typeof key === 'string' ? store(key, value) : Reflect.set(target, key, value)),
    defineProperty: (_, key, property) =>
      typeof key === 'string' ? store(key, property.value as string) : Reflect.defineProperty(target, key, property),
    deleteProperty: (_, key) => {
      if (isItem(key)) access.remove(key)
      return Reflect.deleteProperty(target, key)
    },
    has: (_, key) => key in target || isItem(key),
    ownKeys: () => [...[...area.items.keys()].filter(isItemName), ...Reflect.ownKeys(target)],
    getOwnPropertyDescriptor: (_, key) =>
      isItem(key)
        ? { value: area.items.get(key), writable: true, enumerable: true, configurable: true }
        : Reflect.getOwnPropertyDescriptor(target, key),
  })
  accesses.set(storage, access)
  return storage
}
