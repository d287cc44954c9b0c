import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'

const MIB = 1024 * 1024
/** Leaves room to sort and write the results. */
const MAX_HEAP_SHARE = 0.75

/** The space for long-lived objects. V8's own limit includes the young generation, which dominates a small heap. */
export function heapLimitBytes(): number {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ')
  const mebibytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1])
  return mebibytes > 0 ? mebibytes * MIB : getHeapStatistics().heap_size_limit
}

/** Fails with advice before V8 aborts the process. */
export function assertHeapRoom(table: string): void {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith('new_'))
  const limit = heapLimitBytes()
  if (spaces.reduce((bytes, space) => bytes + space.space_used_size, 0) < MAX_HEAP_SHARE * limit) return
  throw new UnavailableError(
    `Out of memory while reading ${table}: the results do not fit in a heap of ${Math.round(limit / MIB)} MiB. Raise it with NODE_OPTIONS=--max-old-space-size=MIB, or use petrel up and petrel client, which sort on disk.`,
  )
}
