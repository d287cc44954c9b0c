/**
 * Checks that a copy fits into memory. All databases of a server share its `maxmemory`. Beyond that, it evicts the
 * user's keys or refuses the user's writes.
 */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'

/** Memory kept free for the buffers of further connections, and for what a trial adds. */
const MARGIN_BYTES = 2 ** 20
/**
 * The memory that a value needs, as a multiple of its size. A value is in a connection's buffer too while it is read or
 * restored.
 */
export const BUFFER_FACTOR = 2
/**
 * A script that returns `INFO memory` without its first character. Petrel's client recognises an INFO reply by its
 * beginning, and would remove the memory figures from it.
 */
const MEMORY_INFO = "return string.sub(redis.call('INFO', 'memory'), 2)"

export interface Memory {
  /** The memory left under `maxmemory`. Infinite without a limit. */
  readonly freeBytes: number
  /** An upper bound for the keys of all databases. */
  readonly dataBytes: number
}

export async function readMemory(query: StoreQuery): Promise<Memory> {
  const lines = (await query<string>('EVAL', [MEMORY_INFO, 0])).split('\r\n')
  const fields = new Map(lines.map((line) => line.split(':') as [string, string]))
  const read = (name: string): number => Number(fields.get(name) ?? 0)
  const limitBytes = read('maxmemory') || Infinity
  return { freeBytes: limitBytes - read('used_memory'), dataBytes: read('used_memory') - read('used_memory_startup') }
}

export function requireRoom({ freeBytes }: Memory, neededBytes: number): void {
  if (freeBytes < neededBytes + MARGIN_BYTES) throw new Obstructed('memory limit')
}
