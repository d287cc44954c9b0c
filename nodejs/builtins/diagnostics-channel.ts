import type { AsyncLocalStorage } from 'node:async_hooks'
import real from 'node:diagnostics_channel'
import { checkType } from '../host/arguments.ts'
import { running } from '../host/current.ts'
import type { Program } from '../host/program.ts'

type Name = string | symbol
type Subscriber = (message: unknown, name: Name) => void
type Transform = (message: unknown) => unknown

const bounded = Reflect.get(real, 'boundedChannel') as ((channels: unknown) => unknown) | undefined
const TRACING_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error']

/** `node:diagnostics_channel` with channels that belong to one start of one program. */
export function diagnosticsChannelOf(program: Program): object {
  const channels = new Map<Name, real.Channel>()
  const channel = (name: Name): real.Channel => {
    checkType(name, 'channel', 'string', 'symbol')
    const known = channels.get(name)
    if (known !== undefined) return known
    const own = newChannel(name)
    channels.set(name, own)
    // Node's own modules publish on the real channels.
    if (/^(?:http|udp|console)\./.test(String(name))) {
      const forward = (message: unknown): unknown => running === program && own.publish(message)
      real.subscribe(name, forward)
      program.cleanups.push(() => real.unsubscribe(name, forward))
    }
    return own
  }
  const channelsOf = (name: unknown): never =>
    (typeof name === 'string'
      ? Object.fromEntries(TRACING_EVENTS.map((event) => [event, channel(`tracing:${name}:${event}`)]))
      : name) as never
  // Not an arrow function, because it also serves as the constructor.
  function boundedChannel(name: unknown): unknown {
    return bounded!(channelsOf(name))
  }
  return {
    Channel: real.Channel,
    channel,
    hasSubscribers: (name: Name) => channels.get(name)?.hasSubscribers === true,
    subscribe: (name: Name, subscriber: Subscriber) => channel(name).subscribe(subscriber),
    unsubscribe: (name: Name, subscriber: Subscriber) => channel(name).unsubscribe(subscriber),
    ...(bounded === undefined ? {} : { boundedChannel, BoundedChannel: boundedChannel }),
    tracingChannel: (name: unknown) => real.tracingChannel(channelsOf(name)),
  }
}

function newChannel(name: Name): real.Channel {
  const subscribers: Subscriber[] = []
  const stores = new Map<AsyncLocalStorage<unknown>, Transform>()
  const publish = (message: unknown): void => {
    for (const subscriber of subscribers.slice()) uncaughtOnError(() => subscriber(message, name))
  }
  const channel = {
    name,
    publish,
    get hasSubscribers(): boolean {
      return subscribers.length + stores.size > 0
    },
    subscribe(subscriber: Subscriber): void {
      checkType(subscriber, 'subscription', 'function')
      subscribers.push(subscriber)
    },
    unsubscribe: (subscriber: Subscriber): boolean =>
      subscribers.includes(subscriber) && subscribers.splice(subscribers.indexOf(subscriber), 1).length > 0,
    bindStore: (store: AsyncLocalStorage<unknown>, transform: Transform = (message) => message) =>
      void stores.set(store, (message) => uncaughtOnError(() => transform(message))),
    unbindStore: (store: AsyncLocalStorage<unknown>) => stores.delete(store),
    runStores(message: unknown, work: () => unknown, self: unknown, ...items: unknown[]): unknown {
      const enter = ([first, ...rest]: readonly (readonly [AsyncLocalStorage<unknown>, Transform])[]): unknown => {
        if (first !== undefined) return first[0].run(first[1](message), enter, rest)
        publish(message)
        return Reflect.apply(work, self, items)
      }
      return enter([...stores])
    },
    /** Tracing channels of Node 26 read this instead of calling `runStores`. */
    _stores: stores,
    withStoreScope(message: unknown): object {
      const before = [...stores.keys()].map((store) => [store, store.getStore()] as const)
      for (const [store, transform] of stores) store.enterWith(transform(message))
      publish(message)
      return { [Symbol.dispose]: () => before.forEach(([store, value]) => store.enterWith(value)) }
    },
  }
  // Node's tracing channels accept only objects with exactly this prototype.
  return Object.setPrototypeOf(channel, real.Channel.prototype) as real.Channel
}

/** A subscriber's error does not reach the publisher: it becomes an uncaught exception. */
function uncaughtOnError(work: () => unknown): unknown {
  try {
    return work()
  } catch (error) {
    return process.nextTick(() => {
      throw error
    })
  }
}
