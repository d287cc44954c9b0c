import type { SweepPart } from '../../explore/sweep/sweep.ts'
import { findExactSampling, firstDifference, type RunPrint } from '../../explore/sweep/verify.ts'
import type { Runner, Task, TaskResults, Tasks } from './task.ts'

/** Runs each seed twice, the second time in a fresh worker, and compares the results. */
export async function verify(
  task: Task<'print'>,
  runner: Pick<Runner, 'run'>,
  runAfresh: (task: Task<'print'>) => Promise<TaskResults['print']>,
): Promise<SweepPart> {
  const runBoth = async (input: Tasks['print']): Promise<readonly [TaskResults['print'], TaskResults['print']]> => [
    await runner.run({ ...task, input }),
    await runAfresh({ ...task, input }),
  ]
  /** The replays may not differ, since the fresh worker of the first comparison had made other runs before. */
  const locate = async (print: RunPrint, other: RunPrint): Promise<number | undefined> => {
    const stateSampling = findExactSampling(print, other)
    const sampledEvent = firstDifference(print, other)
    if (stateSampling === undefined) return sampledEvent
    const [one, another] = await runBoth({ firstSeed: print.seed, count: 1, stateSampling })
    return Math.min(sampledEvent!, firstDifference(one.prints[0]!, another.prints[0]!) ?? Infinity)
  }
  const [first, second] = await runBoth({ ...task.input, stateSampling: {} })
  const diverged: SweepPart['diverged'][number][] = []
  for (const [index, print] of first.prints.entries()) {
    const { seed } = print
    const event = await locate(print, second.prints[index] ?? { ...print, traceHash: '', contents: [] })
    if (event === undefined) continue
    diverged.push({ seed, event, handler: await runner.run({ ...task, kind: 'handler', input: { seed, event } }) })
  }
  return { ...first.part, diverged }
}
