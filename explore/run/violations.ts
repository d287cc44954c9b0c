/** Builds the violations that a run finds without a checker of histories. */
import type { Finding } from '../../sim/world-options.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import type { Property } from '../../checks/property.ts'
import type { Violation } from '../../checks/verdict.ts'
import { withPlace, type Wrong } from './asked.ts'
import { withoutNames } from './fingerprint.ts'
import type { RunPlan } from '../result.ts'
import { describeEndOfFaults, seconds } from './recovery.ts'

export function violationOfFinding({ property, summary, node, atMs, atEvent, thrownAt, crash }: Finding): Violation {
  return {
    property,
    shape: withoutNames(summary),
    summary: withPlace(`${node}: ${summary}`, thrownAt),
    because: [],
    ...crash,
    operations: [],
    atMs,
    atEvent,
    nodes: [node],
  }
}

export function violationOfProperty(
  world: World,
  properties: readonly Property[],
  { property, wrong, thrownAt }: Wrong,
  nodes: readonly NodeId[],
): Violation {
  const isRule = properties.some((one) => one.kind === 'always' && one.name === property && one.implementationRule)
  return {
    property,
    ...(isRule ? { implementationRule: true } : {}),
    shape: withoutNames(wrong),
    summary: withPlace(wrong, thrownAt),
    because: [],
    operations: [],
    atMs: world.nowMs,
    atEvent: world.hash.events,
    nodes,
  }
}

export function violationOfLiveness(
  world: World,
  property: string,
  summary: string,
  because: readonly string[],
): Violation {
  return {
    property,
    shape: 'never in the calm',
    summary,
    because,
    operations: [],
    atMs: world.nowMs,
    atEvent: world.hash.events,
  }
}

export function describeDeadline(
  plan: RunPlan,
  deadlineMs: number,
  missing: string,
  missingAtDeadline: string,
): string {
  const ending = missingAtDeadline === missing ? '.' : `: ${missingAtDeadline}`
  return `${describeEndOfFaults(plan)} At ${seconds(deadlineMs)}, the limit for recovery (maxRecoveryMs), the property still did not hold${ending}`
}
