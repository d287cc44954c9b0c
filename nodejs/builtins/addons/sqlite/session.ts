import { isGeneratorObject } from 'node:util/types'
import { refusal } from '../../../host/errors.ts'
import { adopt } from '../../../host/realm/adopt.ts'
import type { AddonHost } from '../adapter.ts'
import { IOERR, SqliteFiles } from './files.ts'
import { vfsLibrary } from './library.ts'

export type NativeClass = new (...items: unknown[]) => { loadExtension(path: string): void; close(): void }

interface Closable {
  close?(): void
  return?(): void
}

/** The methods of either driver that return another native object. */
const FACTORIES = new Set<PropertyKey>(['prepare', 'iterate', 'backup', 'createSession', 'createTagStore'])
const WITH_CALLBACKS = new Set<PropertyKey>(['function', 'aggregate', 'table', 'applyChangeset', 'setAuthorizer'])
/** SQLite's result codes IOERR, FULL and CANTOPEN, as messages. */
const DISK_FAILURE = /disk I\/O error|disk is full|unable to open database/
/** The driver classes whose copy of SQLite has already loaded the native/vfs.c extension. */
const extended = new WeakSet<NativeClass>()

/** One program's use of one driver. Its native objects get prototypes whose methods run inside the simulation. */
export class SqliteSession {
  private readonly host: AddonHost
  private readonly files: SqliteFiles
  private readonly beforeCall: () => void
  private readonly prototypes = new Map<object, object>()
  /** Native objects that are still open. Keeping them stops the garbage collector from releasing their locks. */
  private readonly unclosed = new Set<Closable>()
  /** An exception from a callback. It cannot pass through SQLite, so it is kept until the driver returns. */
  private thrown: { readonly error: unknown } | undefined
  private isDisposed = false

  constructor(host: AddonHost, beforeCall: () => void = () => {}) {
    this.host = host
    this.files = new SqliteFiles(host)
    this.beforeCall = beforeCall
    host.program.cleanups.push(() => this.dispose())
  }

  /** `inMemory` are the arguments for a temporary connection that can load extensions. */
  databaseClass(Native: NativeClass, inMemory: readonly unknown[]): NativeClass {
    const open = (items: unknown[], target: NativeClass): object => {
      if (!extended.has(Native)) {
        this.beforeCall()
        // Opening a connection draws from the generator that all threads share, so it must wait for its turn. The
        // handler is not the program's, because only a thread's first run does this.
        vfsLibrary().simulate(
          () => 0,
          () => {
            const installer = new Native(...inMemory)
            installer.loadExtension(vfsLibrary().path)
            installer.close()
          },
        )
        extended.add(Native)
      }
      const database = this.call(() => Reflect.construct(Native, items, target))
      this.unclosed.add(database)
      return database
    }
    function Database(...items: unknown[]): object {
      return open(items, new.target as unknown as NativeClass)
    }
    Database.prototype = this.prototypeOver(Native.prototype as object)
    return Object.defineProperty(Database, 'name', { value: Native.name }) as unknown as NativeClass
  }

  private prototypeOver(native: object): object {
    const known = this.prototypes.get(native)
    if (known !== undefined) return known
    const prototype = Object.create(native) as object
    this.prototypes.set(native, prototype)
    const invoke = this.invoke.bind(this)
    for (const name of Reflect.ownKeys(native)) {
      const property = Object.getOwnPropertyDescriptor(native, name)!
      if (typeof property.value !== 'function' || name === 'constructor') continue
      const value = function (this: object, ...items: unknown[]): unknown {
        return invoke(native, name, this, items)
      }
      Object.defineProperty(prototype, name, { ...property, value })
    }
    return prototype
  }

  private invoke(native: object, name: PropertyKey, self: object, items: unknown[]): unknown {
    if (name === 'loadExtension') throw refusal('a SQLite extension', 'Leave it out in tests.')
    // With this argument, better-sqlite3 deletes an unfinished backup from the real disk.
    if (name === 'backup') items[3] = false
    const given = WITH_CALLBACKS.has(name) ? items.map((item) => this.watch(item, name)) : items
    const result = this.call(() => Reflect.apply(Reflect.get(native, name) as () => Closable, self, given))
    if (name === 'close' || name === 'return') this.unclosed.delete(self)
    if (!FACTORIES.has(name)) return adopt(result)
    // Some versions of Node put the methods of an iterator on the object itself.
    const wrapped = (
      Object.hasOwn(result, 'next')
        ? this.prototypeOver(result)
        : Object.setPrototypeOf(result, this.prototypeOver(Object.getPrototypeOf(result) as object))
    ) as Closable
    if (name === 'iterate' || name === 'backup') this.unclosed.add(wrapped)
    return wrapped
  }

  /** Records what callbacks throw. V8 forgets a pending exception when SQLite's rollback calls back into JavaScript. */
  private watch(value: unknown, method: PropertyKey): unknown {
    // The callback of a virtual table returns an array with a generator function.
    const isTable = method === 'table'
    if (typeof value === 'function')
      return new Proxy(value, {
        apply: (callback, self, items) => {
          try {
            const result: unknown = Reflect.apply(callback, self, items)
            return isTable ? this.watch(result, method) : result
          } catch (error) {
            this.thrown ??= { error }
            throw error
          }
        },
      })
    if (isTable && Array.isArray(value)) return value.map((item) => this.watch(item, method))
    if (isGeneratorObject(value)) return Object.assign(value, { next: this.watch(value.next, 'next') })
    const options =
      typeof value === 'object' && value !== null && !ArrayBuffer.isView(value) ? Object.entries(value) : []
    const callbacks = options.filter(([, option]) => typeof option === 'function')
    if (callbacks.length === 0) return value
    return Object.fromEntries([...options, ...callbacks.map(([key, callback]) => [key, this.watch(callback, method)])])
  }

  private call<Result>(work: () => Result): Result {
    if (!this.isDisposed) this.beforeCall()
    this.files.diskError = undefined
    let result: Result | undefined
    try {
      result = vfsLibrary().simulate(this.handle, work)
    } catch (error) {
      // The cause marks a crash from this error as the effect of a disk fault.
      if (this.files.diskError !== undefined && isDiskFailure(error))
        Object.defineProperty(error, 'cause', { value: this.files.diskError, writable: true, configurable: true })
      this.thrown ??= { error: adopt(error) }
    }
    const { thrown } = this
    this.thrown = undefined
    if (thrown !== undefined) throw thrown.error
    return result as Result
  }

  private readonly handle: SqliteFiles['handle'] = (...items) => {
    // A dead program must not checkpoint or roll back.
    if (this.isDisposed || this.host.program.hasEnded) {
      this.files.releaseLocks()
      return IOERR
    }
    try {
      return this.files.handle(...items)
    } catch (error) {
      this.thrown ??= { error }
      return IOERR
    }
  }

  private dispose(): void {
    this.isDisposed = true
    this.files.releaseLocks()
    for (const resource of [...this.unclosed].reverse()) {
      // A subclass's own close() is the program's code, which must not run any more.
      const methods = [...this.prototypes.values()].find((one) =>
        Object.prototype.isPrototypeOf.call(one, resource),
      ) as Closable | undefined
      try {
        ;(methods?.return ?? methods?.close)?.call(resource)
      } catch {
        // The object was already closed, or closing it failed because the program's files are gone.
      }
    }
  }
}

function isDiskFailure(error: unknown): boolean {
  return DISK_FAILURE.test(String((error as Partial<Error> | null | undefined)?.message))
}
