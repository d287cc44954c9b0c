/** The machine that performs a generated program in either world, and notes all that it sees. */
import { z } from 'zod'
import type { Address, AnyMachine, Context } from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import type { Action, Name, Payload, Program } from './programs.ts'

/** Small limits, so that small messages exceed them, and streams reconnect within a step. */
export const LIMITS = { datagramBytes: 600, frameBytes: 900, outsiders: 1, backoffMs: [1, 2] } as const

const checked = {
  open: true,
  schema: z.object({ type: z.string(), id: z.string(), value: z.object({ text: z.string().trim() }) }),
  // Too small on purpose.
  sizeBytes: () => 10,
}

export const PROTOCOL: Protocol = {
  datagram: { transport: 'datagram' },
  stream: { transport: 'stream' },
  'open datagram': { transport: 'datagram', open: true },
  'open stream': { transport: 'stream', open: true },
  'checked datagram': { transport: 'datagram', ...checked },
  'checked stream': { transport: 'stream', ...checked },
  local: { transport: 'local' },
  step: { transport: 'local' },
}

const VALUES: Record<Payload, () => unknown> = {
  small: () => ({ text: 'x' }),
  unsorted: () => ({ text: ' x ', amount: 1 }),
  buffer: () => ({ text: 'x', bytes: Buffer.from('hi') }),
  'extra field': () => ({ text: 'x', extra: 1 }),
  invalid: () => ({ text: 1 }),
  large: () => ({ text: 'é'.repeat(350) }),
  huge: () => ({ text: 'é'.repeat(500) }),
  'class instance': () => ({ text: 'x', at: new Date(0) }),
}

export type Addresses = Readonly<Record<Name | 'nobody', Address>>

/** What the nodes have seen in one step. Events of different channels may come in any order. */
export class Sightings {
  private channels = new Map<string, string[]>()
  count = 0

  add(channel: string, event: string): void {
    this.channels.set(channel, [...(this.channels.get(channel) ?? []), event])
    this.count++
  }

  take(): readonly string[] {
    const lines = [...this.channels].map(([channel, events]) => {
      const ordered = channel.includes('datagrams') ? events.sort() : events
      return `${channel}: ${ordered.join(' | ')}`
    })
    this.channels = new Map()
    return lines.sort()
  }
}

export interface State {
  timers: number
}

/** A message or timer names the action that made it, by its step and its places in the nested lists. */
export function machineOf(program: Program, addresses: Addresses, seen: Sightings, onFlushed = () => {}): AnyMachine {
  const perform = (state: State, ctx: Context<object, object>, id: string, sender: string): void => {
    const [step, ...places] = id.split('.').map(Number)
    let { actions } = program.steps[step!] as { actions: Action[] }
    for (const place of places) actions = (actions[place] as { next: Action[] }).next
    const buffer = Buffer.alloc(2)
    for (const [place, action] of actions.entries()) {
      const own = `${id}.${place}`
      buffer.write(`${step! % 10}${place % 10}`)
      try {
        const result = performOne(state, ctx, action, { id: own, sender, addresses, buffer })
        if (result !== undefined) seen.add(`${ctx.self} itself`, `${own} ${result}`)
      } catch (error) {
        seen.add(`${ctx.self} itself`, `${own} threw ${(error as Error).message}`)
      }
    }
  }
  return {
    start: (ctx): State => {
      seen.add(`${ctx.self} itself`, `start ${describeDisk(ctx)}`)
      return { timers: 0 }
    },
    onMessage: (state, ctx, from, { type, id, value }) => {
      if (id === 'flush') return from === ctx.self ? onFlushed() : ctx.send(ctx.self, { type: 'local', id })
      if (type === 'step') return perform(state, ctx, id, ctx.self === 'a' ? 'b' : 'a')
      const isDatagram = PROTOCOL[type]!.transport === 'datagram' && (!program.tls || from === ctx.self)
      const channel = type === 'local' ? 'itself' : `${isDatagram ? 'datagrams' : 'stream'} from ${from}`
      seen.add(`${ctx.self} ${channel}`, `${id} ${describeValue(value)}`)
      return perform(state, ctx, id, from)
    },
    onTimer: (state, ctx, { id, sender }) => {
      state.timers--
      seen.add(`${ctx.self} itself`, `timer ${id}`)
      perform(state, ctx, id, sender)
    },
    onPeer: (_state, ctx, peer, status) => seen.add(`${ctx.self} stream from ${peer}`, status),
  }
}

interface Circumstances {
  readonly id: string
  readonly sender: string
  readonly addresses: Addresses
  /** The same one for all writes of a handler. */
  readonly buffer: Buffer
}

function performOne(state: State, ctx: Context<object, object>, action: Action, given: Circumstances): string | void {
  const { id, sender, addresses, buffer } = given
  const { disk } = ctx
  const resolve = (name: string) => ({ sender, self: ctx.self })[name] ?? name
  switch (action.kind) {
    case 'send':
      return ctx.send(resolve(action.to), { type: action.type, id, value: VALUES[action.payload]() })
    case 'introduce': {
      const peer = resolve(action.peer) as Name
      return ctx.introduce(peer, { right: addresses[peer], wrong: addresses.nobody, none: undefined }[action.address])
    }
    case 'timer':
      state.timers++
      return ctx.setTimer({ type: 'timer', id, sender }, action.afterMs)
    case 'append':
      return disk.append(action.path, buffer)
    case 'write':
      return disk.write(action.path, action.offset, buffer)
    case 'truncate':
      return disk.truncate(action.path, action.offset)
    case 'rename':
      return disk.rename(action.path, action.to)
    case 'remove':
      return disk.remove(action.path)
    case 'sync':
      return disk.sync()
    case 'read':
      return `read ${disk.read(action.path)}`
    case 'list':
      return `list ${JSON.stringify(disk.list(action.path))}`
  }
}

export function describeDisk({ disk }: Pick<Context<never>, 'disk'>): string {
  return JSON.stringify(disk.list().map((path) => [path.slice(0, 20), [...disk.read(path)!].join()]))
}

function describeValue(value: object): string {
  const fields = Object.entries(value).map(([name, one]) => `${name}=${one.constructor.name}:${String(one).length}`)
  return fields.join()
}
