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
  const byName = new Map(earlier.map((kind) => [kind.name, kind]))
  for (const kind of later) {
    const runsWithFault = kind.runsWithFault + (byName.get(kind.name)?.runsWithFault ?? 0)
    byName.set(kind.name, { ...kind, runsWithFault })
  }
  return [...byName.values()]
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
