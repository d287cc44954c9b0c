/** Runs the tasks of a sweep in this thread, as for the scenario of a test, which no worker could load. */
import { performance } from 'node:perf_hooks'
import { draftRun } from '../../explore/plan/plan-run.ts'
import type { RunPlan, RunResult } from '../../explore/result.ts'
import { type RunMode, runInTurns } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { modeOf, partOf, type SweepRequest } from '../../explore/sweep/sweep.ts'
import { modeOfRepetition, printOf, type RunPrint } from '../../explore/sweep/verify.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { seedText } from '../../reports/text/words.ts'
import { TestProgress } from '../terminal/progress.ts'
import {
  compareRuns,
  compareSampledRuns,
  type Repetition,
  type Runner,
  shrink,
  type Task,
  type TaskKind,
  type TaskResults,
  type Tasks,
} from './task.ts'

/** Yield to the event loop this often, so that vitest's timeout, reporter and other tests can run. */
const TURN_MS = 50

/** Runs plans, yielding to the event loop between and during them. */
export class Turns {
  private readonly signal: AbortSignal | undefined
  private endsAt = 0

  constructor(signal: AbortSignal | undefined) {
    this.signal = signal
  }

  async run(scenario: Scenario, plan: RunPlan, mode: RunMode, onTurn?: () => void): Promise<RunResult> {
    const run = runInTurns(scenario, plan, mode)
    for (;;) {
      const { done, value } = await this.take(() => {
        let step = run.next()
        while (step.done !== true && performance.now() < this.endsAt) step = run.next()
        return step
      })
      onTurn?.()
      if (done === true) return value
    }
  }

  /** Yields to the event loop and then does the work. Throws if vitest has aborted the test. */
  async take<Result>(work: () => Result): Promise<Result> {
    return await outsidePromises(() => {
      this.signal?.throwIfAborted()
      this.endsAt = performance.now() + TURN_MS
      return work()
    })
  }
}

type Performers = {
  readonly [Kind in TaskKind]?: (request: SweepRequest, input: Tasks[Kind]) => Promise<TaskResults[Kind]>
}

/** Called after each replay of a shrinking, which never yields to the event loop. */
export type OnReplay = (replays: number, input: Tasks['shrink']) => void

export class InProcessRunner implements Runner {
  readonly parallel = 1
  readonly taskRuns = 1
  private readonly scenario: Scenario
  private readonly turns: Turns
  private readonly onReplay: OnReplay
  /** Unlike those of a worker, these yield during their runs and show their progress. */
  private readonly performers: Performers = {
    sweep: async (request, { firstSeed }) => {
      const { plan, result } = await this.runSeed(request, firstSeed, modeOf(request))
      return partOf(result, firstSeed, plan)
    },
    print: (request, { firstSeed }) => this.print(request, firstSeed),
    repeat: (request, input) => this.repeat(request, input),
    shrink: (request, input) => this.turns.take(() => this.shrink(request, input)),
  }

  /** Once `signal` has aborted, each task throws its reason. */
  constructor(scenario: Scenario, signal: AbortSignal | undefined, onReplay: OnReplay = reportToTest(scenario)) {
    this.scenario = scenario
    this.onReplay = onReplay
    this.turns = new Turns(signal)
  }

  run<Kind extends TaskKind>(task: Task<Kind>): Promise<TaskResults[Kind]> {
    const perform = this.performers[task.kind]
    if (perform === undefined) throw new Error(`Only a worker can perform a task of the kind "${task.kind}".`)
    return perform(task.order, task.input)
  }

  verify(): Promise<never> {
    return Promise.reject(new Error('Verification needs a fresh thread, which only petrel run has.'))
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  private async runSeed(
    request: SweepRequest,
    seed: number,
    mode: RunMode,
  ): Promise<{ plan: RunPlan; result: RunResult }> {
    const { plan, strike } = await this.turns.take(() => draftRun(this.scenario, seed, request.settings, request))
    return { plan, result: await this.turns.run(this.scenario, plan, { ...mode, strike }) }
  }

  private async print(request: SweepRequest, seed: number): Promise<TaskResults['print']> {
    const { plan, result } = await this.runSeed(request, seed, { ...modeOf(request), verify: true })
    return { part: partOf(result, seed, plan), prints: [printOf(seed, result)] }
  }

  private async repeat(request: SweepRequest, { seed, earlier }: Tasks['repeat']): Promise<Repetition> {
    if (earlier !== undefined) {
      const { prints } = await this.print(request, seed)
      return await this.turns.take(() => compareRuns(this.scenario, request, earlier, prints[0]!))
    }
    const printSampled = async (): Promise<RunPrint> => {
      const { result } = await this.runSeed(request, seed, modeOfRepetition(request))
      return printOf(seed, result)
    }
    const first = await printSampled()
    const second = await printSampled()
    return await this.turns.take(() => compareSampledRuns(this.scenario, request, first, second))
  }

  private shrink(request: SweepRequest, input: Tasks['shrink']): TaskResults['shrink'] {
    return shrink(this.scenario, request, input, (replays) => this.onReplay(replays, input))
  }
}

/** A test runner shows nothing until the test ends, so slow shrinking says which seed it is working on. */
function reportToTest(scenario: Scenario): OnReplay {
  let progress: TestProgress | undefined
  return (replays, { failure: { seed, violation } }) => {
    progress ??= new TestProgress(scenario.name)
    progress.show(() => `seed ${seedText(seed)} violates "${violation.property}"; shrinking, ${replays} replays`)
  }
}
