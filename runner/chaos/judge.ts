import type { Operation } from '../../checks/history.ts'
import type { ClusterView, Property } from '../../checks/property.ts'
import type { VerdictName, Violation } from '../../checks/verdict.ts'
import { withoutNames } from '../../explore/run/fingerprint.ts'
import type { RunPlan } from '../../explore/result.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { lacksFinalReads } from '../../explore/run/final-rounds.ts'

/** An error thrown by a machine. */
export interface Broken {
  readonly node: string
  readonly reason: string
  readonly atMs: number
}

export interface Judgement {
  readonly verdict: VerdictName
  readonly reason: string | undefined
  readonly violations: readonly Violation[]
}

/** The observations from one run. */
export interface Seen {
  readonly history: readonly Operation[]
  readonly broken: readonly Broken[]
  readonly endMs: number
  /** Describes a host stall in the recovery phase, if any. Liveness failures are then inconclusive. */
  readonly busy: string | undefined
}

/** Whether a property can be checked from the client history alone. */
export function isVisible(property: Property): boolean {
  return (property.kind === 'history' || property.kind === 'eventually') && property.clientVisible === true
}

/** Checks a run's client history. An interrupted run gets only the checks that are valid on a prefix. */
export function judgeRun(
  scenario: Scenario,
  plan: Pick<RunPlan, 'settings'>,
  { history, broken, endMs, busy }: Seen,
  isComplete: boolean,
): Judgement {
  const view = viewAt(endMs)
  const violations: Violation[] = broken.map(({ node, reason, atMs }) => ({
    property: 'no machine throws',
    shape: withoutNames(reason),
    summary: `${node}: ${reason}`,
    because: [],
    operations: [],
    atMs,
    nodes: [node],
  }))
  let reason: string | undefined
  for (const property of scenario.properties(plan.settings).filter(isVisible)) {
    if (property.kind === 'history' && (isComplete || property.prefixClosed === true)) {
      const verdict = property.check(history, view)
      if (verdict.verdict === 'violated' && lacksFinalReads(scenario, property, verdict))
        reason = `${property.name}: ${verdict.violations[0]!.summary}, perhaps only because the workload has no final reads. On real processes, add them with a "workload" of your own`
      else if (verdict.verdict === 'violated') violations.push(...verdict.violations)
      if (verdict.verdict === 'unknown') reason = verdict.reason
    }
  }
  if (isComplete) {
    const missing = missingOf(scenario, plan, history, endMs)
    if (missing.length > 0 && busy !== undefined)
      reason ??= `${busy}: the host was too busy to check "${missing[0]!.property}"`
    else violations.push(...missing)
  }
  return judgementOf(
    violations.sort((one, other) => one.atMs - other.atMs),
    reason,
  )
}

/** `reason` says why a run without violations is no pass. */
export function judgementOf(violations: readonly Violation[], reason: string | undefined): Judgement {
  const verdict = violations.length > 0 ? 'violated' : reason === undefined ? 'ok' : 'unknown'
  return { verdict, reason, violations }
}

/** Returns violations for the client-visible liveness properties that do not hold yet. */
export function missingOf(
  scenario: Scenario,
  plan: Pick<RunPlan, 'settings'>,
  history: readonly Operation[],
  nowMs: number,
): readonly Violation[] {
  return scenario.properties(plan.settings).flatMap((property) => {
    if (property.kind !== 'eventually' || !isVisible(property)) return []
    const missing = property.check(viewAt(nowMs), history, property.memory?.())
    return missing === undefined ? [] : [neverCame(property.name, missing, nowMs)]
  })
}

/** A cluster view without node states. */
function viewAt(nowMs: number): ClusterView {
  return { nowMs, nodes: [], node: () => undefined }
}

export function neverCame(property: string, missing: string, atMs: number): Violation {
  return { property, shape: 'never in the calm', summary: missing, because: [], operations: [], atMs }
}

/**
 * The number of successful operations required, at the same rate as in simulation. More are planned to keep a fast host
 * busy, but a slow host need not complete them.
 */
export function evidenceOf({ evidence, defaults }: Scenario, { operations, durationMs }: Settings): number {
  return Math.ceil(evidence * Math.min(operations, (defaults.operations * durationMs) / defaults.durationMs))
}
