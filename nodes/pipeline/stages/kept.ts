import { joined, mergeInto } from './transform.ts'
import type { Key, Row, Top } from '../declaration/pipeline.ts'
import { isPassing, type Step } from '../declaration/plan.ts'

/** The rows that one stage instance has accumulated for a session. */
export interface Kept {
  /** One row per key, for an aggregate or a join table. */
  readonly merged: Map<Key, Row>
  /** Buffered rows: by group for a `top`, by input for results, and in one list for a join. */
  readonly lists: Map<Key, Row[]>
}

const ALL = ''
/** A `top` group is sorted and truncated when it reaches this multiple of `count`. */
const CUT_AT = 4

export function newKept(): Kept {
  return { merged: new Map(), lists: new Map() }
}

export function keep(step: Step, { merged, lists }: Kept, from: string, rows: readonly Row[]): void {
  const { stage } = step
  switch (stage?.kind) {
    case 'aggregate':
      for (const row of rows) mergeInto(merged, stage.by(row), row, stage)
      return
    case 'join':
      if (from === stage.table) for (const entry of rows) mergeInto(merged, stage.by(entry), entry, stage)
      else addTo(lists, isPassing(step, from) ? from : ALL, rows)
      return
    case 'top':
      for (const row of rows) {
        const list = addTo(lists, stage.by?.(row) ?? ALL, [row])
        if (list.length >= CUT_AT * (stage.count ?? Infinity)) cut(stage, list)
      }
      return
    default:
      addTo(lists, from, rows)
  }
}

function addTo(lists: Map<Key, Row[]>, key: Key, rows: readonly Row[]): Row[] {
  let list = lists.get(key)
  if (list === undefined) lists.set(key, (list = []))
  for (const row of rows) list.push(row)
  return list
}

function cut(stage: Top, list: Row[]): void {
  list.sort((one, other) => stage.compare(one, other))
  if (list.length > (stage.count ?? Infinity)) list.length = stage.count!
}

/** Returns a complete stage's output. The order is deterministic, even across crashes. */
export function resultOf({ stage }: Step, { merged, lists }: Kept): readonly Row[] {
  switch (stage?.kind) {
    case 'aggregate':
      return [...merged.values()]
    case 'join':
      return joined(stage, lists.get(ALL) ?? [], merged)
    case 'top':
      return [...lists.values()].flatMap((list) => {
        cut(stage, list)
        return list
      })
    default:
      return []
  }
}

/** Prefilters a batch for a `top` stage. A row outside its batch's top N cannot be in the overall top N. */
export function neededBy(step: Step, from: string, rows: readonly Row[]): readonly Row[] {
  if (step.stage?.kind !== 'top' || step.stage.count === undefined) return rows
  const kept = newKept()
  keep(step, kept, from, rows)
  return resultOf(step, kept)
}
