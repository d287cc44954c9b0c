/** Carries out the experiments of a search as runs of the simulator, which a sweep may spread over workers. */
import { type DirectedRun, SKIPPED } from '../../explore/scenario/directed-search.ts'
import { CAPABILITIES, type Executor, type ExperimentAnswer, type Planning } from '../search/data/executor.ts'
import type { ExperimentResult } from '../search/data/trial.ts'

/** Yields batches of runs, and receives what each has reported. A sweep passes those reports on without reading them. */
export type SimulatedSearch<Result> = Generator<readonly DirectedRun[], Result, readonly unknown[]>

export function* inSimulation<Result>(
  seed: number,
  start: (executor: Executor) => Planning<Result>,
): SimulatedSearch<Result> {
  const search = start({ capabilities: CAPABILITIES, seed })
  let batch = search.next([])
  while (batch.done !== true) {
    const reports = yield batch.value.map(({ experiment, evidence, progress, ...urgency }) => ({
      seed,
      ...urgency,
      script: { cached: evidence, progress, experiment },
    }))
    batch = search.next(reports.map(answerOf))
  }
  return batch.value
}

function answerOf(report: unknown): ExperimentAnswer {
  if (report === SKIPPED) return { status: 'skipped' }
  const result = report as ExperimentResult | undefined
  return result?.results === undefined ? { status: 'failed' } : { status: 'done', result }
}
