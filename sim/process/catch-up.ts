import type { PastMessage } from '../events/past.ts'
import { partDisk } from '../machine/embed.ts'
import type { AnyMachine, Context, Tagged, TimerName } from '../machine/machine.ts'

type AnyContext = Context<Tagged, TimerName>

const discard = (): void => undefined

/**
 * Gives a machine that has just started the messages from before the simulation. It keeps only what it remembers of
 * them, in its state and on its disk, because their senders have had their answers.
 */
export function catchUp(machine: AnyMachine, state: unknown, ctx: AnyContext, messages: readonly PastMessage[]): void {
  let wantsSync = false
  const silent: AnyContext = {
    self: ctx.self,
    now: ctx.now,
    wallClock: ctx.wallClock,
    random: ctx.random,
    // One sync for each message would keep the node busy for much of the run.
    disk: { ...partDisk(ctx.disk, ''), sync: () => void (wantsSync = true) },
    send: discard,
    setTimer: discard,
    cancelTimer: discard,
    introduce: discard,
    note: discard,
    exit: discard,
    buggify: () => false,
    outboxLength: () => 0,
  }
  for (const { from, message } of messages) machine.onMessage(state, silent, from, message)
  if (wantsSync) ctx.disk.sync()
}
