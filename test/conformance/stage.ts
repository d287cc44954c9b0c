import type { AnyMachine, Context, DiskError, NodeId } from '../../sim/machine/machine.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { protocol, type Protocol, type Schema } from '../../sim/machine/protocol.ts'

export type Word =
  | { readonly type: 'datagram'; readonly n: number; readonly text?: string }
  | { readonly type: 'stream'; readonly n: number; readonly text?: string }
  | { readonly type: 'local'; readonly n: number }

export type Timer = string | { readonly type: 'numbered'; readonly n: number; readonly of: string }

/** Appends to a node's test log, which persists across incarnations. */
export type Say = (words: string) => void

export type StageContext = Context<Word, Timer>

/** A machine's handlers. `incarnation` counts its starts, from 1, for the test's own use. */
export interface Handlers {
  readonly start?: (ctx: StageContext, say: Say, incarnation: number) => void
  readonly onMessage?: (ctx: StageContext, message: Word, from: NodeId, say: Say) => void
  readonly onTimer?: (ctx: StageContext, timer: Timer, say: Say) => void
  /** Called after the peer event is logged. */
  readonly onPeer?: (ctx: StageContext, peer: NodeId, status: 'up' | 'down', say: Say) => void
  /** The message types that this node's version knows. Default: all. */
  readonly protocol?: Protocol
}

/** The link faults that both environments support. */
export type LinkFault = Extract<Fault, { readonly kind: 'partition' | 'one-way-partition' | 'clog' | 'bandwidth' }>

/** A common test interface to the simulator and the real runtime. */
export interface Stage {
  /** `apart` names an extra node without handlers whose process can be paused. */
  begin(nodes: Readonly<Record<NodeId, Handlers>>, apart?: NodeId): Promise<void>
  /** Pauses the `apart` node. */
  pause(): void
  resume(): void
  /** Replaces the current link fault. Without an argument, heals all links. */
  change(fault?: LinkFault): void
  /** A node's test log, such as `start 1`, `stream 3 from a`, `up a`, `timer tick`. */
  heard(id: NodeId): readonly string[]
  /** Runs until the condition holds, and fails on timeout. */
  until(condition: () => boolean): Promise<void>
  /** Lets pending activity finish, so that a test can assert that nothing else happens. */
  pass(): Promise<void>
  /** Kills a node's process, and starts it again with its disk. */
  killAndRestart(id: NodeId): Promise<void>
  /** Breaks the stream between two nodes. */
  resetStream(a: NodeId, b: NodeId): void
  /** Makes the node's disk reject writes that need space, possibly after their first bytes. */
  fillDisk(id: NodeId): void
  /** Why the node's process exited by itself, or undefined if it has not. */
  ended(id: NodeId): string | undefined
}

function numbered<Type extends Word['type']>(type: Type): Schema<Extract<Word, { readonly type: Type }>> {
  return {
    safeParse: (value) =>
      typeof (value as Partial<Word>).n === 'number'
        ? { success: true, data: value as Extract<Word, { readonly type: Type }> }
        : { success: false, error: { message: `${type} without a number` } },
  }
}

export const words = protocol<Word>({
  datagram: { transport: 'datagram', schema: numbered('datagram') },
  stream: { transport: 'stream', schema: numbered('stream') },
  local: { transport: 'local' },
})

/** A machine that logs each event and then calls the matching handler. */
export function machineOf(handlers: Handlers, say: Say, incarnation: number): AnyMachine {
  return {
    start: (ctx: StageContext) => {
      say(`start ${incarnation}`)
      handlers.start?.(ctx, say, incarnation)
      return {}
    },
    onMessage: (_state, ctx: StageContext, from: NodeId, message: Word) => {
      say(`${message.type} ${message.n} from ${from}`)
      handlers.onMessage?.(ctx, message, from, say)
    },
    onTimer: (_state, ctx: StageContext, timer: Timer) => {
      say(`timer ${typeof timer === 'string' ? timer : `${timer.of} ${timer.n}`}`)
      handlers.onTimer?.(ctx, timer, say)
    },
    onPeer: (_state, ctx: StageContext, peer: NodeId, status: 'up' | 'down') => {
      say(`${status} ${peer}`)
      handlers.onPeer?.(ctx, peer, status, say)
    },
  }
}

export function range(count: number): readonly number[] {
  return Array.from({ length: count }, (_, place) => place + 1)
}

/** The `up` and `down` entries in a node's log. */
export function news(stage: Stage, id: string): readonly string[] {
  return stage.heard(id).filter((entry) => /^(up|down) /.test(entry))
}

/** The numbers of the stream messages that a node received. */
export function numbersIn(stage: Stage, id: string): readonly number[] {
  return stage.heard(id).flatMap((entry) => (entry.startsWith('stream') ? [Number(entry.split(' ')[1])] : []))
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

export function textOf(ctx: StageContext, path: string): string | undefined {
  const found = ctx.disk.read(path)
  return found === undefined ? undefined : new TextDecoder().decode(found)
}

/** The code of the error that an operation of the disk throws. */
export function codeOf(act: () => void): string {
  try {
    act()
    return 'no error'
  } catch (error) {
    return (error as DiskError).code
  }
}
