import type { Context, Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Heartbeat } from './messages.ts'
import { type Arrivals, expectArrivals, type Memory, noteArrival, silenceMs } from './phi-accrual.ts'

/** When to suspect a node: after a fixed timeout, or at a φ threshold. */
export type Patience = { readonly afterMs: Millis } | ({ readonly phi: number } & Memory)

export interface WatcherOptions {
  readonly watched: readonly NodeId[]
  readonly heartbeatMs: Millis
  readonly patience: Patience
}

interface Silence {
  readonly type: 'silence'
  readonly of: NodeId
}

export interface WatcherState {
  readonly arrivals: Map<NodeId, Arrivals>
  readonly suspected: Set<NodeId>
}

type Ctx = Context<Heartbeat, Silence>

/** A failure detector that suspects a silent node until its next heartbeat. */
export function watcher(options: WatcherOptions): Machine<WatcherState, Heartbeat, Silence> {
  const { watched, heartbeatMs, patience } = options
  return {
    start: (ctx) => {
      const arrivals = new Map(watched.map((node) => [node, expectArrivals(ctx.now, heartbeatMs)]))
      for (const node of watched) listen(patience, arrivals.get(node)!, ctx, node)
      return { arrivals, suspected: new Set() }
    },
    onMessage: ({ arrivals, suspected }, ctx, from) => {
      const own = arrivals.get(from)
      if (own === undefined) return
      const isBack = suspected.delete(from)
      if (isBack) ctx.note('trusts again', from)
      if ('phi' in patience) noteArrival(own, ctx.now, patience, !isBack)
      listen(patience, own, ctx, from)
    },
    onTimer: ({ suspected }, ctx, { of }) => {
      suspected.add(of)
      ctx.note('suspects', of)
    },
  }
}

function listen(patience: Patience, arrivals: Arrivals, ctx: Ctx, node: NodeId): void {
  const afterMs = 'phi' in patience ? silenceMs(arrivals, patience.phi, patience) : patience.afterMs
  ctx.setTimer({ type: 'silence', of: node }, afterMs)
}
