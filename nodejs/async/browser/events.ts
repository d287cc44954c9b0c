import { setMaxListeners } from 'node:events'
import { nodeGlobals } from '../../host/dom-environment.ts'

/** Creates a target that, like a browser's, takes any number of listeners without a warning. */
export function createEventTarget(): EventTarget {
  const target = new EventTarget()
  setMaxListeners(0, target)
  return target
}

/** Gives `owner` attributes such as `onmessage`, for the events of `target`. */
export function defineHandlers(owner: object, target: EventTarget, types: readonly string[]): void {
  for (const type of types) {
    let handler: ((event: Event) => unknown) | null = null
    const listener = (event: Event): void => void handler?.call(owner, event)
    const set = (value: typeof handler): void => {
      handler = typeof value === 'function' ? value : null
      if (handler === null) target.removeEventListener(type, listener)
      else target.addEventListener(type, listener)
    }
    Object.defineProperty(owner, `on${type}`, { configurable: true, get: () => handler, set })
  }
}

/** The methods of a target, for an object that cannot be one itself. */
export function bindMethods(target: EventTarget): EventTarget {
  return {
    addEventListener: target.addEventListener.bind(target),
    removeEventListener: target.removeEventListener.bind(target),
    dispatchEvent: target.dispatchEvent.bind(target),
  }
}

/** Web APIs throw for a missing argument, but accept `undefined`. */
export function requireArguments(items: readonly unknown[], count: number): void {
  if (items.length < count) throw new TypeError(`${count} argument(s) required, but only ${items.length} present.`)
}

interface StorageEventInit {
  readonly bubbles?: boolean
  readonly cancelable?: boolean
  readonly key?: unknown
  readonly oldValue?: unknown
  readonly newValue?: unknown
  readonly url?: unknown
  readonly storageArea?: unknown
}

export class StorageEvent extends nodeGlobals.Event {
  constructor(type: string, init: StorageEventInit | null = {}) {
    requireArguments([...arguments], 1)
    super(type, init ?? {})
    Object.assign(this, storageFields(init ?? {}))
  }

  initStorageEvent(type: string, ...rest: unknown[]): void {
    requireArguments([...arguments], 1)
    const [bubbles, cancelable, key, oldValue, newValue, url, storageArea] = rest
    this.initEvent(type, Boolean(bubbles), Boolean(cancelable))
    Object.assign(this, storageFields({ key, oldValue, newValue, url, storageArea }))
  }
}

function storageFields({ key, oldValue, newValue, url = '', storageArea = null }: StorageEventInit): StorageEventInit {
  const textOf = (value: unknown): string | null => (value === undefined || value === null ? null : String(value))
  return { key: textOf(key), oldValue: textOf(oldValue), newValue: textOf(newValue), url: String(url), storageArea }
}
