import { embed, type Embedded, embedProtocol, type EmbeddedMessage, type EmbeddedTimer } from './embed.ts'
import type { MessageOf, StateOf, TimerOf } from './embed.ts'
import type { AnyMachine, Context, NodeId, Tagged, TimerName } from './machine.ts'
import type { Protocol } from './protocol.ts'

type Name<Any> = keyof Any & string

/** The machines of one node, by name. */
export type Parts = Readonly<Record<string, AnyMachine>>

/** The state of each part, under its name. */
export type ComposedState<Any extends Parts> = { readonly [Part in Name<Any>]: StateOf<Any[Part]> }

/** The messages of all parts, as {@link embed} names them. */
export type ComposedMessage<Any extends Parts> = {
  [Part in Name<Any>]: EmbeddedMessage<Part, MessageOf<Any[Part]>>
}[Name<Any>]

export type ComposedTimer<Any extends Parts> = {
  [Part in Name<Any>]: EmbeddedTimer<Part, TimerOf<Any[Part]>>
}[Name<Any>]

/** The timer type that `onTimer` accepts. The handler exists even if no part has timers. */
type AcceptedTimer<Any extends Parts> = [ComposedTimer<Any>] extends [never] ? TimerName : ComposedTimer<Any>

type ComposedContext<Any extends Parts> = Context<ComposedMessage<Any>, ComposedTimer<Any>>

/** Several machines combined. Use it as a machine, or inside a machine that has messages of its own. */
export interface Composed<Any extends Parts> {
  readonly start: (ctx: ComposedContext<Any>) => ComposedState<Any>
  readonly onMessage: (
    state: ComposedState<Any>,
    ctx: ComposedContext<Any>,
    from: NodeId,
    message: ComposedMessage<Any>,
  ) => void
  readonly onTimer: (state: ComposedState<Any>, ctx: ComposedContext<Any>, timer: AcceptedTimer<Any>) => void
  /** Notifies every part, because parts share the node's connections. */
  readonly onPeer: (state: ComposedState<Any>, ctx: ComposedContext<Any>, peer: NodeId, status: 'up' | 'down') => void
  /** Present if a part has it. It tells every such part, and the first `ctx.exit` ends the node. */
  readonly onStop?: (state: ComposedState<Any>, ctx: ComposedContext<Any>) => void
  /** A type guard for the messages of any part. */
  readonly isMessage: (message: Tagged) => message is ComposedMessage<Any>
  readonly isTimer: (timer: TimerName) => timer is ComposedTimer<Any>
  /** The embedded parts, for calling their functions directly: `parts.storage.context(ctx)`. */
  readonly parts: { readonly [Part in Name<Any>]: Embedded<Part, Any[Part]> }
}

/** A part whose types don't matter here. */
type AnyPart = { readonly [Field in keyof Embedded<string, AnyMachine>]: (...values: any[]) => any }

type AnyState = Readonly<Record<string, unknown>>

/**
 * Combines machines into one node. Each is embedded under its name and receives the events with that prefix. They start
 * in the given order.
 */
export function compose<Any extends Parts>(machines: Any): Composed<Any> {
  const parts = new Map<string, AnyPart>(
    Object.entries(machines).map(([name, machine]) => [name, embed(name, machine)]),
  )
  const onStop = (state: AnyState, ctx: unknown): void => {
    for (const [name, part] of parts) part.onStop?.(state[name], ctx)
  }
  const composed = {
    start: (ctx: unknown): AnyState => Object.fromEntries(Array.from(parts, ([name, part]) => [name, part.start(ctx)])),
    onMessage: (state: AnyState, ctx: unknown, from: NodeId, message: Tagged): void => {
      const name = partIn(message.type)
      parts.get(name)?.onMessage(state[name], ctx, from, message)
    },
    onTimer: (state: AnyState, ctx: unknown, timer: TimerName): void => {
      const name = partOf(timer)
      parts.get(name)?.onTimer(state[name], ctx, timer)
    },
    onPeer: (state: AnyState, ctx: unknown, peer: NodeId, status: 'up' | 'down'): void => {
      for (const [name, part] of parts) part.onPeer(state[name], ctx, peer, status)
    },
    ...(parts.values().some((part) => part.onStop !== undefined) && { onStop }),
    isMessage: (message: Tagged): boolean => parts.has(partIn(message.type)),
    isTimer: (timer: TimerName): boolean => parts.has(partOf(timer)),
    parts: Object.fromEntries(parts),
  }
  return composed as unknown as Composed<Any>
}

function partIn(type: string): string {
  return type.slice(0, type.indexOf('/'))
}

function partOf(timer: TimerName): string {
  return partIn(typeof timer === 'string' ? timer : timer.type)
}

type MessageIn<Any> = Any extends Protocol<infer Message> ? Message : never

/** The protocol of {@link compose}: those of the parts, under the same names. */
export function composeProtocols<Any extends Readonly<Record<string, Protocol>>>(
  protocols: Any,
): Protocol<{ [Part in Name<Any>]: EmbeddedMessage<Part, MessageIn<Any[Part]>> }[Name<Any>]> {
  const all = Object.entries(protocols).map(([name, protocol]) => embedProtocol(name, protocol))
  return Object.assign({}, ...all) as ReturnType<typeof composeProtocols<Any>>
}
