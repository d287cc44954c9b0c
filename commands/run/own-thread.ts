/** Lets the command's own thread do the work of a single worker, which would have to load and warm up the same code. */
import { kindOf } from '../../explore/plan/planners.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { limitInlining } from '../../nodejs/host/inlining.ts'
import { InProcessRunner } from '../../runner/sweep/in-process.ts'
import { ShrinkControl } from '../../runner/sweep/shrink-control.ts'
import type { OpenRunner, Runner, Tasks } from '../../runner/sweep/task.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import type { Interruption } from '../../runner/terminal/serve-command.ts'
import type { RunOptions } from './run-options.ts'

/**
 * A time limit must be able to end a handler that never returns, and verification needs a fresh thread. Programs and
 * async nodes change the globals of their thread.
 */
export function fitsOwnThread(
  scenario: Scenario,
  { timeLimit, verify }: Pick<RunOptions, 'timeLimit' | 'verify'>,
): boolean {
  return timeLimit === undefined && verify !== true && kindOf(scenario, 1, scenario.defaults) === 'machines'
}

export interface OwnThread {
  readonly jobs: number
  readonly interruption: Interruption
}

/** Opens workers only for more than one task at a time. */
export function preferOwnThread(
  openWorkers: OpenRunner,
  scenario: Scenario,
  { jobs, interruption }: OwnThread,
): OpenRunner {
  return (mostTasks) => (Math.min(jobs, mostTasks) > 1 ? openWorkers(mostTasks) : openOwnThread(scenario, interruption))
}

function openOwnThread(scenario: Scenario, { signal, poll }: Interruption): Runner {
  limitInlining()
  const progress = new ProgressLine()
  // Shrinking does not yield, so the timer that usually passes on a signal and the progress cannot fire.
  const onReplay = (replays: number, { control }: Tasks['shrink']): void => {
    poll()
    if (signal.aborted) new ShrinkControl(control).stop()
    progress.report(`shrinking: ${replays} replays (Ctrl+C shows the smallest so far)`)
  }
  const closed = new AbortController()
  const runner = new InProcessRunner(scenario, closed.signal, onReplay)
  return {
    parallel: 1,
    taskRuns: runner.taskRuns,
    sharesMemory: true,
    run: (task) => runner.run(task),
    verify: () => runner.verify(),
    close: () => Promise.resolve(closed.abort()),
  }
}
