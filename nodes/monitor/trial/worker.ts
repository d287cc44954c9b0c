import type { EmbeddedMessage } from '../../../sim/machine/embed.ts'
import type { Machine } from '../../../sim/machine/machine.ts'
import { healthPart, type HealthState } from '../health/health.ts'
import type { HealthMessage } from '../health/messages.ts'

/** A stub worker that only answers health checks. */
export function watchedWorker(): Machine<{ readonly health: HealthState }, EmbeddedMessage<'health', HealthMessage>> {
  const health = healthPart()
  return {
    start: (ctx) => ({ health: health.start(ctx) }),
    onMessage: (state, ctx, from, message) => health.onMessage(state.health, ctx, from, message),
  }
}
