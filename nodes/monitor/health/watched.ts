import type { AnyMachine, Context, NodeId, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import { healthPart, type HealthState } from './health.ts'

interface WatchedState {
  readonly own: unknown
  readonly health: HealthState
}

type AnyContext = Context<Tagged, TimerName>

/** Wraps a machine so that it answers health checks. Its protocol must include `healthProtocol`. */
export function watched(machine: AnyMachine): AnyMachine {
  const health = healthPart()
  return {
    start: (ctx: AnyContext): WatchedState => ({ own: machine.start(ctx), health: health.start(ctx) }),
    onMessage: (state: WatchedState, ctx: AnyContext, from: NodeId, message: Tagged) => {
      if (health.isMessage(message)) health.onMessage(state.health, ctx, from, message)
      else machine.onMessage(state.own, ctx, from, message)
    },
    onTimer: (state: WatchedState, ctx: AnyContext, timer: TimerName) => machine.onTimer?.(state.own, ctx, timer),
    onPeer: (state: WatchedState, ctx: AnyContext, peer: NodeId, status: 'up' | 'down') =>
      machine.onPeer?.(state.own, ctx, peer, status),
    ...(machine.onStop && { onStop: (state: WatchedState, ctx: AnyContext) => machine.onStop!(state.own, ctx) }),
  }
}
