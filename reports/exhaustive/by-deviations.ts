/** Describes a search of whole runs with a few deviations. */
import type { CheckedWorkload, ExhaustiveResult } from '../../explore/exhaustive/result.ts'
import { dataWords } from '../text/data.ts'
import { count, duration, plural } from '../text/words.ts'
import type { DeviationPass } from './report.ts'

/** The others are in the JSON output. */
const MAX_LISTED_WORKLOADS = 4

/** For example: `up to 2 deviations in 2 workloads, and 1 in 28 more`. */
export function describeDeviations({ workloads = [] }: ExhaustiveResult): string {
  const levels = [...new Set(workloads.map((one) => one.completeDeviations))].sort((left, right) => right - left)
  const parts = levels.map((level, index) => {
    const amount = workloads.filter((one) => one.completeDeviations === level).length
    const where = index === 0 ? plural(amount, 'workload') : `${count(amount)} more`
    if (level < 0) return `no complete run in ${where}`
    return `${index === 0 ? `up to ${plural(level, 'deviation')}` : count(level)} in ${where}`
  })
  return parts.join(', and ')
}

export function deviationFigures({ result, bounds, wallMs }: DeviationPass): readonly string[] {
  const { runs = 0, states, workloads = [], deviations, explored, verdict } = result
  const size = `  runs        ${plural(runs, 'run')} with ${plural(states, 'state')}, in ${duration(wallMs)}`
  if (deviations !== undefined)
    return [
      size,
      `  found       with ${plural(deviations, 'deviation')}, in the workload ${describeWorkload(workloads[0]!)}`,
    ]
  const kinds = [...new Set(workloads.flatMap((one) => one.kinds))]
  const deepestFirst = [...workloads].sort((left, right) => right.completeDeviations - left.completeDeviations)
  const listed = deepestFirst.slice(0, MAX_LISTED_WORKLOADS)
  const unlisted = workloads.length - listed.length
  return [
    size,
    `  deviations  ${[...kinds, ...describeLimits(bounds)].join(', ')}`,
    ...listed.map((one) => `  workload    ${describeWorkload(one)}`),
    ...(unlisted === 0 ? [] : [`  workload    and ${count(unlisted)} more, which --json lists`]),
    ...(explored === 'a part' && verdict === 'ok'
      ? ['  cut by      the default effort; --deviations K finishes K deviations']
      : []),
  ]
}

function describeLimits({ drops, duplicates, kills, powerLosses }: DeviationPass['bounds']): readonly string[] {
  const atMost = (limit: number | undefined, what: string, many?: string): readonly string[] =>
    limit === undefined || limit === 0 ? [] : [`at most ${plural(limit, what, many)}`]
  return [
    ...atMost(drops, 'loss', 'losses'),
    ...atMost(duplicates, 'duplicate'),
    ...atMost(kills, 'kill'),
    ...atMost(powerLosses, 'power loss', 'power losses'),
  ]
}

function describeWorkload({ seed, luck, settings, operations, finalOperations, startMs }: CheckedWorkload): string {
  const firstFinal = operations.length - finalOperations
  const listed = operations.map(
    ({ input }, index) => (index === firstFinal ? 'after the faults: ' : '') + dataWords(input),
  )
  const draws = luck === seed ? '' : `, draws ${luck}`
  const what = listed.length === 0 ? `the first ${duration(startMs)}, without operations` : listed.join('; ')
  return `seed ${seed}${draws}, ${plural(settings.nodes, 'server')}: ${what}`
}
