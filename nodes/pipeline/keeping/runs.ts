import type { Disk } from '../../../sim/machine/machine.ts'
import type { Row } from '../declaration/pipeline.ts'
import type { Keeper, KeptSession } from './keeper.ts'
import { readRunFile, type Run, writeRunFiles } from './run-files.ts'
import { noteRun, type Store } from './store.ts'
import { DISK_IS_FULL, spareBytes } from './room.ts'

/** An external merge sort. The newest rows are in memory, and older ones are in sorted runs on disk. */
type Compare = (one: Row, other: Row) => number

/** A merge's cursor in one run. */
export interface Head {
  /** Undefined for the rows in memory. */
  readonly run: Run | undefined
  /** The next file of the run. */
  file: number
  rows: readonly Row[]
  at: number
}

/** Spills all of an input's in-memory rows as a run. If a crash interrupts this, it is repeated later. */
export function writeRun(
  store: Store,
  disk: Disk,
  keeper: Keeper,
  session: KeptSession,
  from: string,
  rows: readonly Row[],
): void {
  const hasRoom = (bytes: number): boolean => spareBytes(disk, store.keepers) >= bytes
  const files = writeRunFiles(disk, keeper.step, session, from, rows, hasRoom)
  if (files === undefined) throw new RangeError(DISK_IS_FULL)
  // The run must be durable before the journal refers to it.
  disk.sync()
  noteRun(store, disk, keeper, session, from, files)
}

/** Returns a heap of cursors over the runs and the in-memory rows, which must also be sorted. */
export function headsOf(disk: Disk, runs: readonly Run[], inMemory: readonly Row[], compare: Compare): Head[] {
  const onDisk = runs.map((run): Head => ({ run, file: 1, rows: readRunFile(disk, run, 0), at: 0 }))
  const last: Head = { run: undefined, file: 0, rows: inMemory, at: 0 }
  const heads = [last, ...onDisk].filter(({ rows }) => rows.length > 0)
  return heads.sort((one, other) => compareHeads(compare, one, other))
}

/** Returns the smallest remaining row without removing it. */
export function firstOf([head]: readonly Head[]): Row | undefined {
  return head?.rows[head.at]
}

/** Removes and returns the smallest remaining row. */
export function takeFirst(heads: Head[], disk: Disk, compare: Compare): Row | undefined {
  const [head] = heads
  if (head === undefined) return undefined
  const row = head.rows[head.at++]
  if (head.at === head.rows.length) {
    const { run } = head
    head.at = 0
    head.rows = run === undefined || head.file === run.files ? [] : readRunFile(disk, run, head.file++)
  }
  if (head.rows.length === 0) {
    const last = heads.pop()!
    if (heads.length > 0) heads[0] = last
  }
  sink(heads, compare)
  return row
}

/** Restores the binary heap after its first cursor has changed. */
function sink(heads: Head[], compare: Compare): void {
  for (let place = 0; ;) {
    const left = 2 * place + 1
    if (left >= heads.length) return
    const right = left + 1
    const least = right < heads.length && compareHeads(compare, heads[right]!, heads[left]!) < 0 ? right : left
    if (compareHeads(compare, heads[place]!, heads[least]!) <= 0) return
    const moved = heads[place]!
    heads[place] = heads[least]!
    heads[least] = moved
    place = least
  }
}

function compareHeads(compare: Compare, one: Head, other: Head): number {
  return compare(one.rows[one.at]!, other.rows[other.at]!)
}
