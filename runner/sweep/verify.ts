import type { SweepPart } from '../../explore/sweep/sweep.ts'
import { firstDifference } from '../../explore/sweep/verify.ts'
import type { Runner, Task, TaskResults } from './task.ts'

/** Runs each seed twice, the second time in a fresh worker, and compares the results. */
export async function verify(
  task: Task<'print'>,
  runner: Pick<Runner, 'run'>,
  runAfresh: (task: Task<'print'>) => Promise<TaskResults['print']>,
): Promise<SweepPart> {
  const [first, second] = [await runner.run(task), await runAfresh(task)]
  const diverged: SweepPart['diverged'][number][] = []
  for (const [index, print] of first.prints.entries()) {
    const { seed } = print
    const event = firstDifference(print, second.prints[index] ?? { ...print, traceHash: '', contents: [] })
    if (event === undefined) continue
    diverged.push({ seed, event, handler: await runner.run({ ...task, kind: 'handler', input: { seed, event } }) })
  }
  return { ...first.part, diverged }
}
