import type { AnyMachine, Context, NodeId } from '../../sim/machine/machine.ts'

/** Observes to which peers a client machine has sent messages, and which of them have not replied since. */
export class AwaitedPeers {
  readonly contacted = new Set<NodeId>()
  readonly silent = new Set<NodeId>()

  observe(machine: AnyMachine): AnyMachine {
    const observed: AnyMachine = Object.create(machine)
    return Object.assign(observed, {
      start: (ctx) => {
        this.observeSends(ctx)
        return machine.start(ctx)
      },
      onMessage: (state, ctx, from, message) => {
        this.silent.delete(from)
        return machine.onMessage(state, ctx, from, message)
      },
    } satisfies Partial<AnyMachine>)
  }

  /** Wraps `ctx.send` to record each recipient. Once is enough, because a machine keeps one context until it stops. */
  private observeSends(ctx: Context<unknown>): void {
    const send = ctx.send.bind(ctx)
    ctx.send = (to, message) => {
      this.contacted.add(to)
      this.silent.add(to)
      send(to, message)
    }
  }
}
