import type { FateRecord } from '../../sim/network/network.ts'
import type { RunPlan, RunResult } from '../result.ts'

type MessageFaults = NonNullable<RunResult['messageFaults']>

/** What chance did to single messages, as faults with numbers behind those of the plan. */
export function messageFaults(plan: RunPlan, fates: readonly FateRecord[]): MessageFaults {
  const first = Math.max(0, ...plan.faults.map(({ id }) => id)) + 1
  return fates.map(
    ({ kind, byMs, message, atMs }, index) =>
      ({
        id: first + index,
        kind,
        atMs,
        message,
        ...(kind === 'slow-message' ? { byMs } : kind === 'doubled-message' ? { afterMs: byMs } : {}),
      }) as MessageFaults[number],
  )
}
