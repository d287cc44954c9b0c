import type { FateRecord } from '../../sim/network/network.ts'
import type { RunPlan, RunResult } from '../result.ts'

type MessageFaults = NonNullable<RunResult['messageFaults']>

/** Converts recorded effects on individual messages into faults, with ids that follow the plan's. */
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
