import type { PlainComputation } from '../../nodes/pipeline/trial/plain-computation.ts'
import { findSources } from './tables/find-tables.ts'
import { InputReader, type InputRules, type Reading } from './tables/input-reader.ts'
import type { ComputedAnswers, InputCheck } from './pipeline-system.ts'
import { assertHeapRoom } from './heap.ts'

/**
 * Reads all input files sequentially in this process.
 *
 * @param signal cancels the work, rejecting the promise with its reason
 */
export async function readAll(
  { tables }: PlainComputation,
  data: string,
  reading: Reading,
  rules: InputRules,
  signal?: AbortSignal,
  check?: InputCheck,
): Promise<Omit<ComputedAnswers, 'answers'>> {
  const found = findSources(
    data,
    tables.map(({ entity }) => entity),
  )
  const reader = new InputReader(data, reading, rules)
  for (const { entity, take } of tables) {
    for await (const { rows } of reader.read(entity, found.files.get(entity.name)!)) {
      signal?.throwIfAborted()
      rows.forEach(take)
      if (check !== undefined) for (const row of rows) check.observe(entity.name, row)
      assertHeapRoom(entity.name)
    }
  }
  return { ...found, read: reader.counts, warnings: check?.warnings() ?? [] }
}
