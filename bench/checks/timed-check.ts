import type { History } from '../../checks/history.ts'
import { check } from '../../checks/linearizability/linearizable.ts'
import type { Model } from '../../checks/model.ts'
import type { Verdict } from '../../checks/verdict.ts'

/** A verdict, with the times taken to compute it and its evidence. */
export interface TimedCheck {
  readonly verdict: Verdict['verdict']
  readonly verdictMs: number
  readonly evidenceMs: number
}

/** Checks a history once. Orders and cores are computed lazily, so they are timed separately. */
export function timedCheck<State, Input>(
  history: History<Input, unknown>,
  model: Model<State, Input, unknown>,
): TimedCheck {
  const startedMs = performance.now()
  const verdict = check(history, model)
  const judgedMs = performance.now()
  lookAtEvidence(verdict)
  return { verdict: verdict.verdict, verdictMs: judgedMs - startedMs, evidenceMs: performance.now() - judgedMs }
}

function lookAtEvidence(verdict: Verdict): void {
  if (verdict.verdict === 'violated') void verdict.violations
  else if (verdict.verdict === 'ok') void verdict.orders
}
