import type { FaultKind } from '../../sim/faults/faults.ts'
import type { StepCoverage } from '../scenario/survey.ts'

/** These change a time a little, or a clock, so a step that goes through them has not been put to a test. */
export const MILD_KINDS: ReadonlySet<FaultKind> = new Set([
  'clock-skew',
  'clock-drift',
  'clock-jump',
  'slow-process',
  'slow-link',
  'reordering',
  'bandwidth',
])
export const DISK_KINDS: ReadonlySet<FaultKind> = new Set(['slow-sync', 'disk-error', 'disk-full', 'lost-sync'])

/** Adds up the coverage of two ranges of runs. The kinds keep the order in which they first appeared. */
export function mergeSteps(earlier: readonly StepCoverage[], later: readonly StepCoverage[]): readonly StepCoverage[] {
  const keyOf = ({ name, isRecovery = false }: StepCoverage): string => JSON.stringify([name, isRecovery])
  const byKey = new Map(earlier.map((kind) => [keyOf(kind), kind]))
  for (const kind of later) {
    const runsWithFault = kind.runsWithFault + (byKey.get(keyOf(kind))?.runsWithFault ?? 0)
    byKey.set(keyOf(kind), { ...kind, runsWithFault })
  }
  return [...byKey.values()]
}

/** Returns a sentence if the nodes have traffic that the allowed faults could disturb, and none of it has met one. */
export function describeUntestedTraffic(
  steps: readonly StepCoverage[],
  allowed: readonly FaultKind[],
): string | undefined {
  const traffic = steps.filter(({ isTraffic }) => isTraffic)
  const couldDisturb = allowed.some((kind) => !MILD_KINDS.has(kind) && !DISK_KINDS.has(kind))
  if (!couldDisturb || traffic.length === 0 || traffic.some(({ runsWithFault }) => runsWithFault > 0)) return undefined
  return `no request, message or connection met a fault, such as ${traffic[0]!.name}. Allow faults that reach them, and use the default strategy.`
}
