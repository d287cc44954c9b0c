/** Finds the timers with which a service may still react to a fault, such as that of a retry. */
import { processOf } from '../../nodejs/machine.ts'
import type { RunParts } from './candidates.ts'

/** A longer timer is taken for a scheduled job. */
const MAX_RETRY_MS = 900_000

export interface PendingTimer {
  readonly service: string
  readonly durationMs: number
  readonly leftMs: number
}

/** The timeouts that services have set since `sinceUs`, and that outlast a silence of `quietMs`. */
export function listPendingTimers({ services, world }: RunParts, sinceUs: number, quietMs: number): PendingTimer[] {
  const maxAgeMs = (world.nowUs - sinceUs) / 1000
  return services.replicas.flatMap(({ node, plan }) => {
    const timers = node.up ? processOf(node.machine)?.timers : undefined
    return (timers?.timeouts ?? []).flatMap((timer) => {
      const durationMs = timer._idleTimeout
      const ageMs = timers!.program.ctx.now - timer._idleStart
      const isOneShot = timer.hasRef() && timer._repeat === null
      const mayBeRetry = isOneShot && ageMs <= maxAgeMs && durationMs > quietMs && durationMs <= MAX_RETRY_MS
      return mayBeRetry ? [{ service: plan.name, durationMs, leftMs: durationMs - ageMs }] : []
    })
  })
}
