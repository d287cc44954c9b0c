/** Compares masked rows. */
import type { Difference } from '../../results/operation-results.ts'
import { mixText } from '../../../sim/random/mix.ts'
import { instantLabel, isSameInstant } from '../data/instants.ts'
import { unique } from '../data/lists.ts'
import { isTree } from '../data/values.ts'
import { type Masked, TIME } from './masker.ts'

/** Bounds the quadratic search for the most similar row. */
const MAX_PAIRING_CANDIDATES = 50

/** Identifies a masked row without revealing its values. `text` is its JSON. */
export function fingerprintOf(text: string): string {
  return [1, 2].map((seed) => (mixText(seed, text) >>> 0).toString(36)).join('')
}

/** The JSON of each column. Nested objects become columns such as `value.attempts`. */
export function columnsOf({ value }: Masked): ReadonlyMap<string, string> {
  const columns = new Map<string, string>()
  const add = (item: unknown, column: string): void => {
    if (!isTree(item) || Array.isArray(item)) return void columns.set(column, JSON.stringify(item))
    for (const [name, field] of Object.entries(item)) add(field, column === '' ? name : `${column}.${name}`)
  }
  add(value, '')
  return columns
}

/** Such as `id 7`. */
export function rowNameOf(row: Masked, key: readonly string[]): string {
  const columns = columnsOf(row)
  return key.map((column) => `${column} ${columns.get(column)}`).join(', ')
}

/** The columns in which the times of two rows are not the same distance from the clock. */
function columnsWithOtherTimes(one: Masked, other: Masked, slackMs: number): readonly string[] {
  const [ours, theirs] = [one, other].map(({ instants }) => Map.groupBy(instants, ({ column }) => column))
  return [...ours!].flatMap(([column, instants]) => {
    const counterparts = theirs!.get(column) ?? []
    const isSame =
      instants.length === counterparts.length &&
      instants.every((instant, index) => isSameInstant(instant, counterparts[index]!, slackMs))
    return isSame ? [] : column
  })
}

export function isSameRow(one: Masked, other: Masked, slackMs: number): boolean {
  return one.text === other.text && columnsWithOtherTimes(one, other, slackMs).length === 0
}

export function changedColumns(one: Masked, other: Masked, slackMs: number): readonly string[] {
  const [ours, theirs] = [columnsOf(one), columnsOf(other)]
  const differing = [...ours.keys(), ...theirs.keys()].filter((column) => ours.get(column) !== theirs.get(column))
  return unique([...differing, ...columnsWithOtherTimes(one, other, slackMs)])
}

/** Removes the rows that both lists have. */
export function withoutCommonRows<Row extends Masked>(
  ours: readonly Row[],
  theirs: readonly Row[],
  slackMs: number,
): readonly [onlyOurs: Row[], onlyTheirs: Row[]] {
  // With wide periods a time matches several others. Pairing them in order leaves a partner for each.
  const byTime = (rows: readonly Row[]): Row[] =>
    [...rows].sort((a, b) => (a.instants[0]?.ms ?? 0) - (b.instants[0]?.ms ?? 0))
  const unmatched = Map.groupBy(byTime(theirs), ({ text }) => text)
  const onlyOurs = byTime(ours).filter((row) => {
    const candidates = unmatched.get(row.text) ?? []
    const index = candidates.findIndex((other) => isSameRow(row, other, slackMs))
    if (index >= 0) candidates.splice(index, 1)
    return index < 0
  })
  return [onlyOurs, [...unmatched.values()].flat()]
}

/** The most similar of the rows with the same key. */
export function closest<Row extends Masked>(
  row: Masked,
  others: readonly Row[],
  key: readonly string[],
  slackMs: number,
): Row | undefined {
  const keyOf = ({ value }: Masked): string => JSON.stringify(key.map((column) => Object(value)[column]))
  const ownKey = keyOf(row)
  return others
    .filter((other) => keyOf(other) === ownKey)
    .slice(0, MAX_PAIRING_CANDIDATES)
    .map((other) => ({ other, distance: changedColumns(row, other, slackMs).length }))
    .sort((a, b) => a.distance - b.distance)[0]?.other
}

/** The JSON of a column for a report, with the distance of each time from the clock. */
export function shownColumn(row: Masked | undefined, column: string): Difference['now'] {
  if (row === undefined) return undefined
  const labels = row.shownInstants.filter((instant) => instant.column === column).map(instantLabel)
  return columnsOf(row)
    .get(column)
    ?.replaceAll(TIME, () => labels.shift() ?? TIME)
}

/** Looks for a time that follows the clock in the JSON of a masked column or row. */
export function holdsTime(json = ''): boolean {
  return /<time[^>]*>/.test(json)
}

/** A generated cell is a masked column whose JSON is only a time, an id or a random value. */
export function isGeneratedCell(json = ''): boolean {
  return /^"<[^>]+>"$/.test(json)
}
