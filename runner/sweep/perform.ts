/** Carries out the tasks that a worker gets. */
import { exploreShares } from '../../explore/deviations/search/task.ts'
import { continueTrial } from '../../explore/mutants/trial-slice.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { type SweepRequest, sweepSeeds } from '../../explore/sweep/sweep.ts'
import { printSeeds } from '../../explore/sweep/verify.ts'
import { repeat, shrink, sourceOfDifference, type Task, type TaskKind, type TaskResults, type Tasks } from './task.ts'

const PERFORM: {
  readonly [Kind in TaskKind]: (scenario: Scenario, request: SweepRequest, input: Tasks[Kind]) => TaskResults[Kind]
} = {
  sweep: (scenario, request, { firstSeed, count }) => sweepSeeds(scenario, request, firstSeed, count),
  print: (scenario, request, { firstSeed, count, stateSampling }) =>
    printSeeds(scenario, request, firstSeed, count, stateSampling),
  shrink,
  repeat,
  handler: (scenario, request, { seed, event }) => sourceOfDifference(scenario, request, seed, event),
  trial: continueTrial,
  deviations: (scenario, _request, input) => exploreShares(scenario, input),
}

export function perform<Kind extends TaskKind>(scenario: Scenario, task: Task<Kind>): TaskResults[Kind] {
  return PERFORM[task.kind](scenario, task.order, task.input)
}
