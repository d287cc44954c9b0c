import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { hostMachine, type HostedMachine, type HostOptions } from '../../../../runtime/host/host-machine.ts'
import type { AnyMachine, Context, NodeId } from '../../../../sim/machine/machine.ts'
import { protocol, type Schema } from '../../../../sim/machine/protocol.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'

export type Word =
  | { readonly type: 'datagram'; readonly n: number }
  | { readonly type: 'stream'; readonly n: number }
  | { readonly type: 'local'; readonly n: number }

function numbered<Type extends Word['type']>(type: Type): Schema<Extract<Word, { readonly type: Type }>> {
  return {
    safeParse: (value) =>
      typeof (value as Partial<Word>).n === 'number'
        ? { success: true, data: value as Extract<Word, { readonly type: Type }> }
        : { success: false, error: { message: `${type} without a number` } },
  }
}

export const words = protocol<Word>({
  datagram: { transport: 'datagram', schema: numbered('datagram'), open: true },
  stream: { transport: 'stream', schema: numbered('stream'), open: true },
  local: { transport: 'local' },
})

export type WordContext = Context<Word, string>

/** Optional handlers of a test machine, whose state is the list of events it received. */
export interface Handlers {
  readonly start?: (ctx: WordContext) => void
  readonly onMessage?: (ctx: WordContext, message: Word, from: NodeId) => void
  readonly onTimer?: (ctx: WordContext, timer: string) => void
  readonly onPeer?: (ctx: WordContext, peer: NodeId, status: 'up' | 'down') => void
}

/** A machine that records each event as a string: `datagram 3 from a`, `up b`, `timer tick`. */
export function listener(handlers: Handlers = {}): AnyMachine {
  return {
    start: (ctx: WordContext): string[] => {
      handlers.start?.(ctx)
      return []
    },
    onMessage: (state: string[], ctx: WordContext, from: NodeId, message: Word) => {
      state.push(`${message.type} ${message.n} from ${from}`)
      handlers.onMessage?.(ctx, message, from)
    },
    onTimer: (state: string[], ctx: WordContext, timer: string) => {
      state.push(`timer ${timer}`)
      handlers.onTimer?.(ctx, timer)
    },
    onPeer: (state: string[], ctx: WordContext, peer: NodeId, status: 'up' | 'down') => {
      state.push(`${status} ${peer}`)
      handlers.onPeer?.(ctx, peer, status)
    },
  }
}

/** Hosts a machine and cleans it up when the test ends, even on failure. */
export async function hosted(
  self: NodeId,
  handlers: Handlers = {},
  options: Partial<HostOptions> = {},
): Promise<HostedMachine> {
  const node = await hostMachine({
    self,
    machine: () => listener(handlers),
    protocol: words,
    dataDirectory: join(temporaryFolder(), self),
    ...options,
  })
  onTestFinished(async () => {
    await node.kill()
  })
  return node
}

export function heard(node: HostedMachine): readonly string[] {
  return node.state() as readonly string[]
}

/** Polls until a condition holds. On timeout, the error includes the current value of `diagnostics`. */
export async function until(
  condition: () => boolean,
  diagnostics: () => unknown = () => undefined,
  withinMs = 60_000,
): Promise<void> {
  const startedMs = performance.now()
  while (!condition()) {
    if (performance.now() - startedMs > withinMs)
      throw new Error(`it did not come about; saw ${JSON.stringify(diagnostics())}`)
    await new Promise((resolve) => setTimeout(resolve, 2))
  }
}

/** Hosts machines `a` and `b` as peers. */
export async function pair(
  a: Handlers,
  b: Handlers,
  options: { readonly a?: Partial<HostOptions>; readonly b?: Partial<HostOptions> } = {},
): Promise<readonly [HostedMachine, HostedMachine]> {
  const second = await hosted('b', b, options.b)
  const address = second.listening.streams[0]!
  const first = await hosted('a', a, { peers: { b: address }, ...options.a })
  return [first, second]
}
