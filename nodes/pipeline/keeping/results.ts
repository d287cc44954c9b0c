import type { Disk } from '../../../sim/machine/machine.ts'
import { type Batch, decodeParcel } from '../batches/parcel.ts'
import type { Aggregate, Join, Key, Row } from '../declaration/pipeline.ts'
import type { Step } from '../declaration/plan.ts'
import { resultOf } from '../stages/kept.ts'
import { mergeInto } from '../stages/transform.ts'
import type { Early, Keeper, KeptSession } from './keeper.ts'
import { readRunFile, runsOf } from './run-files.ts'
import { firstOf, type Head, headsOf, takeFirst, writeRun } from './runs.ts'
import type { Store } from './store.ts'

/** A cursor over a stage's output. */
export interface Result {
  readonly rows: readonly Row[]
  /** The index of the next row to send. */
  next: number
  /** The spilled runs that remain to be merged. */
  readonly heads: Head[]
}

/** The typical number of rows in a client's batch. */
const ROWS_OF_BATCH = 1_000

/** Moves a stage's rows or early batches to disk if there are more than `rowsInMemory`. */
export function spill(
  store: Store,
  disk: Disk,
  { stage, passes }: Step,
  keeper: Keeper,
  session: KeptSession,
  rowsInMemory: number,
): void {
  const { merged, lists } = session.kept
  if (passes) {
    const early = lists.get(stage!.from) ?? []
    if (early.length > rowsInMemory / ROWS_OF_BATCH) writeRun(store, disk, keeper, session, stage!.from, early)
    return
  }
  if (merged.size <= rowsInMemory) return
  if (stage?.kind === 'aggregate') writeRun(store, disk, keeper, session, stage.from, inOrder(merged))
  if (stage?.kind === 'join') writeRun(store, disk, keeper, session, stage.table, [...merged.values()])
}

/** Starts the output of a complete session. After a crash, it yields the same rows in the same order. */
export function beginResult(disk: Disk, step: Step, session: KeptSession): Result {
  const { stage, name } = step
  const { kept, runs } = session
  if (runs.size > 0 && stage?.kind === 'aggregate') {
    const heads = headsOf(disk, runsOf(session, name, stage.from), inOrder(kept.merged), comparing(stage))
    return { rows: [], next: 0, heads }
  }
  const isTableOnDisk = runs.size > 0 && stage?.kind === 'join'
  const whole = isTableOnDisk ? { ...kept, merged: entriesFor(disk, name, stage, session) } : kept
  return { rows: resultOf(step, whole), next: 0, heads: [] }
}

/** Starts reading the batches that arrived before a join's table, in any order. */
export function beginEarly(disk: Disk, { name, stage }: Step, session: KeptSession): Result {
  const { from } = stage!
  const heads = headsOf(disk, runsOf(session, name, from), session.kept.lists.get(from) ?? [], inAnyOrder)
  return { rows: [], next: 0, heads }
}

export function nextEarly({ heads }: Result, disk: Disk): Batch | undefined {
  const early = takeFirst(heads, disk, inAnyOrder) as Early | undefined
  return early && (decodeParcel(early.parcel) as Batch)
}

function inAnyOrder(): number {
  return 0
}

/** Returns up to `count` more rows, or none at the end. */
export function nextRows(result: Result, disk: Disk, { stage }: Step, count: number): readonly Row[] {
  const { heads } = result
  if (heads.length === 0) return result.rows.slice(result.next, (result.next += count))
  const aggregate = stage as Aggregate
  const compare = comparing(aggregate)
  const rows: Row[] = []
  while (heads.length > 0 && rows.length < count) {
    let row = takeFirst(heads, disk, compare)!
    while (heads.length > 0 && compare(row, firstOf(heads)!) === 0)
      row = aggregate.merge(row, takeFirst(heads, disk, compare)!)
    rows.push(row)
  }
  return rows
}

/** Loads only the table entries that the buffered rows refer to. */
function entriesFor(disk: Disk, step: string, stage: Join, session: KeptSession): Map<Key, Row> {
  const { merged, lists } = session.kept
  const wanted = new Set([...lists.values()].flat().map((row) => stage.on(row)))
  const entries = new Map([...merged].filter(([key]) => wanted.has(key)))
  for (const run of runsOf(session, step, stage.table))
    for (let file = 0; file < run.files; file++)
      for (const entry of readRunFile(disk, run, file)) {
        const key = stage.by(entry)
        if (wanted.has(key)) mergeInto(entries, key, entry, stage)
      }
  return entries
}

function inOrder(merged: ReadonlyMap<Key, Row>): readonly Row[] {
  return [...merged.keys()].sort(compareKeys).map((key) => merged.get(key)!)
}

function comparing({ by }: Aggregate): (one: Row, other: Row) => number {
  return (one, other) => compareKeys(by(one), by(other))
}

/** Orders keys, with the same equality as a Map. */
function compareKeys(one: Key, other: Key): number {
  if (typeof one !== typeof other) return typeof one < typeof other ? -1 : 1
  if (one < other) return -1
  if (one > other) return 1
  return Number(Number.isNaN(one)) - Number(Number.isNaN(other))
}
