/** Events that travel along a path. Node's have none, hide what listeners throw, and run no promises between them. */
import { inspect } from 'node:util'
import { nodeGlobals } from '../../../../nodejs/host/dom-environment.ts'

type Callback = ((event: PathEvent) => unknown) | { handleEvent(event: PathEvent): unknown }

interface ListenerOptions {
  readonly capture?: boolean
  readonly once?: boolean
  readonly signal?: AbortSignal
}

interface Listener {
  readonly type: string
  readonly callback: Callback
  readonly capture: boolean
  readonly once: boolean
}

const Phase = { none: 0, capturing: 1, atTarget: 2, bubbling: 3 }

const stopped = new WeakSet<PathEvent>()

export class PathEvent {
  target: object | null = null
  currentTarget: object | null = null
  eventPhase = Phase.none
  defaultPrevented = false
  cancelBubble = false
  readonly isTrusted = true
  readonly timeStamp = 0
  readonly type: string
  readonly bubbles: boolean
  readonly cancelable: boolean

  static {
    Object.setPrototypeOf(this.prototype, nodeGlobals.Event.prototype)
    Object.defineProperty(this.prototype, inspect.custom, { value: undefined })
  }

  constructor(type: string, { bubbles = false, cancelable = false } = {}) {
    this.type = type
    this.bubbles = bubbles
    this.cancelable = cancelable
  }

  preventDefault(): void {
    this.defaultPrevented = this.cancelable
  }

  stopPropagation(): void {
    this.cancelBubble = true
  }

  stopImmediatePropagation(): void {
    this.cancelBubble = true
    stopped.add(this)
  }
}

/** The state behind an object of the API. Pages see only `api`. */
export abstract class Backing {
  api!: object
}

export abstract class Target extends Backing {
  listeners: readonly Listener[] = []
  private readonly handlers = new Map<string, unknown>()

  addEventListener(type: string, callback: Callback | null, options?: ListenerOptions | boolean): void {
    const {
      capture = false,
      once = false,
      signal,
    } = typeof options === 'boolean' ? { capture: options } : (options ?? {})
    if (!callback || this.find(type, callback, capture) !== undefined) return
    this.listeners = [...this.listeners, { type, callback, capture, once }]
    signal?.addEventListener('abort', () => this.removeEventListener(type, callback, options))
  }

  removeEventListener(type: string, callback: Callback, options?: ListenerOptions | boolean): void {
    const listener = this.find(type, callback, typeof options === 'boolean' ? options : (options?.capture ?? false))
    this.listeners = this.listeners.filter((one) => one !== listener)
  }

  dispatchEvent(event: PathEvent): boolean {
    for (const { type, callback } of this.listeners) if (type === event.type) invoke(callback, this.api, event)
    return !event.defaultPrevented
  }

  /** These two implement attributes such as `onerror`. */
  getHandler(type: string): unknown {
    return this.handlers.get(type) ?? null
  }

  setHandler(type: string, handler: unknown): void {
    this.handlers.set(type, typeof handler === 'function' ? handler : null)
    if (typeof handler === 'function') this.addEventListener(type, this.callHandler)
    else this.removeEventListener(type, this.callHandler)
  }

  private readonly callHandler = (event: PathEvent): void => {
    if (invoke(this.handlers.get(event.type) as Callback, this.api, event) === false) event.preventDefault()
  }

  private find(type: string, callback: Callback, capture: boolean): Listener | undefined {
    return this.listeners.find((one) => one.type === type && one.callback === callback && one.capture === capture)
  }
}

/** `path` has the target and its parents. `call` runs each listener. */
export function dispatch(event: PathEvent, path: readonly Target[], call: (listener: () => unknown) => void): void {
  const visit = (target: Target, capture: boolean): void => {
    if (event.cancelBubble) return
    for (const listener of target.listeners) {
      const applies = listener.type === event.type && listener.capture === capture
      if (!applies || stopped.has(event) || !target.listeners.includes(listener)) continue
      if (listener.once) target.listeners = target.listeners.filter((one) => one !== listener)
      event.currentTarget = target.api
      event.eventPhase = target === path[0] ? Phase.atTarget : capture ? Phase.capturing : Phase.bubbling
      call(() => invoke(listener.callback, target.api, event))
    }
  }
  event.target = path[0]!.api
  for (const target of [...path].reverse()) visit(target, true)
  for (const target of event.bubbles ? path : path.slice(0, 1)) visit(target, false)
  event.currentTarget = null
  event.eventPhase = Phase.none
}

export function createErrorEvent(): PathEvent {
  return new PathEvent('error', { bubbles: true, cancelable: true })
}

function invoke(callback: Callback, self: object, event: PathEvent): unknown {
  return typeof callback === 'function' ? callback.call(self, event) : callback.handleEvent(event)
}
