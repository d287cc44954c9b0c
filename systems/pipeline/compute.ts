import type { PlainComputation } from '../../nodes/pipeline/trial/plain-computation.ts'
import { findSources } from './tables/find-tables.ts'
import { readEntity, type ReadCount, type Reading } from './tables/read-entity.ts'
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
  reading: Reading = {},
  signal?: AbortSignal,
  check?: InputCheck,
): Promise<Omit<ComputedAnswers, 'answers'>> {
  const found = findSources(
    data,
    tables.map(({ entity }) => entity),
  )
  const read = new Map<string, ReadCount>()
  for (const { entity, take } of tables) {
    const count: ReadCount = { rows: 0, refused: new Map() }
    read.set(entity.name, count)
    for await (const rows of readEntity(entity, found.files.get(entity.name)!, count, { ...reading, data })) {
      signal?.throwIfAborted()
      rows.forEach(take)
      if (check !== undefined) for (const row of rows) check.observe(entity.name, row)
      assertHeapRoom(entity.name)
    }
  }
  return { ...found, read, warnings: check?.warnings() ?? [] }
}
