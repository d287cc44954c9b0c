import type { Violation } from '../../../checks/verdict.ts'
import type { RunPlan } from '../../result.ts'
import { withoutNames } from '../fingerprint.ts'
import { CONFIRMATION_FACTOR } from '../../plan/long-plan.ts'
import type { Growth } from './node-gauge.ts'

const MAX_LISTED_PARTS = 6
const UNITS = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const

export function describeSpan(ms: number): string {
  const [name, unitMs] = UNITS.find(([, length]) => ms >= 2 * length) ?? ['seconds', 1000]
  return `${(ms / unitMs).toFixed(1)} ${name}`
}

/** `longer` is the plan of the run that has confirmed the growth. The violation is not yet placed in a trace. */
export function violationOfGrowth(all: readonly Growth[], longer: RunPlan): Omit<Violation, 'atMs'> {
  const parts = [...Map.groupBy(all, ({ node, part }) => `${node.role} ${part}`).values()].map((same) => same[0]!)
  const [first, ...others] = parts as [Growth, ...Growth[]]
  const { node, part, unit, quarters } = first
  const span = describeSpan(longer.endMs)
  return {
    property: 'bounded',
    shape: withoutNames(`${part} of a ${node.role}`),
    summary: `${node.id}: ${part} keeps growing under a steady load, to ${quarters[3].high} ${unit} after ${span}`,
    because: [
      `It had at most ${listHighs(first)} in the four quarters of a run of ${span} with ${longer.operations.length} operations. That run is ${CONFIRMATION_FACTOR} times as long as this one, which had shown growth first.`,
      ...others.slice(0, MAX_LISTED_PARTS).map((one) => `${one.part} of ${one.node.id} grows too: ${listHighs(one)}.`),
      'If it has a bound that these runs do not reach, lower the bound when settings.isLong is set. If it is live data, make the workload reuse or delete its keys. If it is meant to grow, list it in bounded({ ignore }).',
    ],
    operations: [],
    nodes: [node.id],
    wholeRun: true,
  }
}

function listHighs({ quarters, unit }: Growth): string {
  const [first, second, third, fourth] = quarters.map(({ high }) => high)
  return `${first}, ${second}, ${third} and ${fourth} ${unit}`
}
