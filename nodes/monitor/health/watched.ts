import type { AnyMachine, Context, NodeId, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import { healthPart, type HealthState } from './health.ts'

/** The machine's own state with one more field, so that properties and gauges read it as it is. */
interface WatchedState {
  readonly $health: HealthState
}

type AnyContext = Context<Tagged, TimerName>

/**
 * Wraps a machine so that it answers health checks. Its state must be an object, and its protocol must include
 * `healthProtocol`.
 */
export function watched(machine: AnyMachine): AnyMachine {
  const health = healthPart()
  return {
    ...machine,
    start: (ctx: AnyContext): WatchedState => Object.assign(machine.start(ctx), { $health: health.start(ctx) }),
    onMessage: (state: WatchedState, ctx: AnyContext, from: NodeId, message: Tagged) => {
      if (health.isMessage(message)) health.onMessage(state.$health, ctx, from, message)
      else machine.onMessage(state, ctx, from, message)
    },
  }
}
