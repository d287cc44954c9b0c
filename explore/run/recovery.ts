import { harmsForGood } from '../../sim/faults/faults.ts'
import type { History } from '../../checks/history.ts'
import { inWords } from '../../checks/plain.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { PlainData } from '../../sim/machine/machine.ts'

const DEFAULT_MAX_RECOVERY_MS = 30_000
const MAX_LISTED_OPERATIONS = 12

/** The virtual time by which every liveness property must hold. A short run gets as long to recover as a default one. */
export function recoveryDeadlineMs({ maxRecoveryMs, defaults, calmAt }: Scenario, plan: RunPlan): number {
  if (maxRecoveryMs !== undefined) return Math.max(plan.endMs, Math.ceil(plan.calmAtMs + maxRecoveryMs))
  const recoveryMs = Math.max(DEFAULT_MAX_RECOVERY_MS, defaults.durationMs * (2 - calmAt))
  return Math.max(2 * plan.endMs, Math.round(plan.calmAtMs + recoveryMs))
}

/** The interval at which liveness properties are checked during the recovery phase. */
export const EVENTUALLY_EVERY_MS = 100

/** Finds the first failed liveness check that was directly followed by an operator's command, which may have helped. */
export function findOperatorHelp(
  { isOperatorCommand }: Scenario,
  history: History,
  failedChecksMs: readonly number[],
): number | undefined {
  if (isOperatorCommand === undefined || failedChecksMs.length === 0) return undefined
  const commands = history.filter(({ input, outcome }) => outcome !== 'fail' && isOperatorCommand(input as PlainData))
  return failedChecksMs.find((checkMs) =>
    commands.some(({ invokedAtMs }) => invokedAtMs > checkMs && invokedAtMs <= checkMs + EVENTUALLY_EVERY_MS),
  )
}

/**
 * Moves a violation from the extended recovery phase to the end of the trace. Its operations are listed as text, because
 * the history of the reported run may not contain them.
 */
export function atEndOfTrace(violation: Violation, history: History, atMs: number, atEvent: number): Violation {
  const operations = violation.operations.slice(0, MAX_LISTED_OPERATIONS).flatMap((id, index) => {
    const operation = history.find((one) => one.id === id)
    if (operation === undefined) return []
    const { process, input, outcome, output } = operation
    return [`T${index + 1} is ${process} ${inWords(input)} -> ${outcome === 'ok' ? inWords(output) : outcome}`]
  })
  const when = `This happened at ${seconds(violation.atMs)}, in the extended recovery phase. The trace ends at ${seconds(atMs)}; a longer --duration may show it.`
  return { ...violation, operations: [], because: [...operations, ...violation.because, when], atMs, atEvent }
}

export function seconds(atMs: number): string {
  return `${(atMs / 1000).toFixed(3)} s`
}

export function describeEndOfFaults({ faults, calmAtMs }: RunPlan): string {
  if (faults.length === 0) return `The recovery phase began at ${seconds(calmAtMs)}.`
  if (!faults.some(harmsForGood)) return `The fault phase ended at ${seconds(calmAtMs)}.`
  return `The fault phase ended at ${seconds(calmAtMs)}, but some faults are permanent (to rule those out, set "lostForGood: 0" in the fault model).`
}
