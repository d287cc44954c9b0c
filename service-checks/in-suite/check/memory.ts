/** Notices state in memory, which restoring the rows does not undo. The search would take it for randomness. */
import { Obstructed } from '../../../stores/contract/obstacle.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { DataAccess } from '../../../stores/contract/data-access.ts'
import type { TrialResult } from '../../search/data/trial.ts'
import { forEachLeaf } from '../../search/data/values.ts'

/** A measured duration can move by equal steps twice, but hardly four times. */
const RUNS = 5

function storedNumbers({ changes }: TrialResult): ReadonlyMap<string, number> {
  const sums = new Map<string, number>()
  for (const [table, { added }] of Object.entries(changes.tables))
    forEachLeaf(added, table, (leaf, path) => typeof leaf === 'number' && sums.set(path, (sums.get(path) ?? 0) + leaf))
  return sums
}

/** The path of a stored number that moves by the same step in each run from the same rows. */
export async function counterInMemory(
  first: TrialResult,
  runAgain: () => Promise<TrialResult>,
): Promise<string | undefined> {
  const start = storedNumbers(first)
  if (start.size === 0) return undefined
  const second = storedNumbers(await runAgain())
  let moving = Array.from(start, ([path, value]) => ({ path, value, step: (second.get(path) ?? value) - value }))
  for (let run = 2; run < RUNS; run++) {
    moving = moving.filter(({ step }) => step !== 0)
    if (moving.length === 0) return undefined
    const numbers = storedNumbers(await runAgain())
    moving = moving.filter(({ path, value, step }) => numbers.get(path) === value + run * step)
  }
  return moving[0]?.path
}

/** A table that the original has written, or read and written, and its copy has not. The original has then filled a cache. */
export function cachedTable(original: readonly DataAccess[], copy: readonly DataAccess[]): string | undefined {
  const named = (steps: readonly DataAccess[], side: 'reads' | 'writes'): string[] =>
    steps.flatMap(({ effect, [side]: tables }) =>
      tables === 'all' || (side === 'reads' && effect !== 'read') ? [] : tables,
    )
  const isSkipped = (table: string, side: 'reads' | 'writes'): boolean =>
    named(original, side).includes(table) && !named(copy, side).includes(table)
  return named(original, 'writes').find((table) => isSkipped(table, 'writes') || isSkipped(table, 'reads'))
}

/** Says why requests do not repeat their effect. A write that overlaps another step is a likelier cause than memory. */
export function explainVariation(singles: readonly TrialResult[]): Obstructed {
  for (const { steps } of singles) {
    const overlapping = steps.find(
      (step, index) =>
        step.kind === 'request' &&
        isWrite(step) &&
        [steps[index - 1], steps[index + 1]].some((one) => one?.kind === 'request'),
    )
    if (overlapping !== undefined) return new Obstructed('unawaited write', overlapping.key)
  }
  return new Obstructed('memory')
}
