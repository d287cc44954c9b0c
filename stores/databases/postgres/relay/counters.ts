/** Reads the sequences of a suite's database, and sets those of its copy, each with one short query. */
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { type IdRanges, spreadId } from '../../data/id-counters.ts'

/** The arguments of `setval`. */
type Position = readonly [value: string, isCalled: boolean]

interface Sequence {
  readonly id: string
  readonly path: string
  readonly start: number
  readonly max: number
  readonly canSpread: boolean
}

const SEQUENCES = "pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE relpersistence <> 't'"
const LAST_VALUES = `SELECT json_object_agg(seqrelid::regclass, pg_sequence_last_value(seqrelid)::text) AS "byPath" FROM ${SEQUENCES}`
const DEFINITIONS = `SELECT seqrelid::text AS id, seqrelid::regclass::text AS path, seqstart::float8 AS start, seqmax::float8 AS max,
  seqincrement > 0 AND pg_has_role(relowner, 'USAGE') AS "canSpread" FROM ${SEQUENCES} ORDER BY seqrelid`
const MOVE = `SELECT count(setval(id, value, is_called)) FROM unnest($1::oid[], $2::int8[], $3::bool[]) wanted(id, value, is_called)
  WHERE NOT is_called OR pg_sequence_last_value(id) IS DISTINCT FROM value`

export class CounterReader {
  /**
   * The positions of sequences that have issued no value, for which the server's function does not tell the next one.
   */
  private readonly unusedPositions = new Map<string, Position>()

  /** Returns the `idCounters` of an image. */
  async read(query: StoreQuery, mayBeRewound: boolean): Promise<string> {
    const { unusedPositions } = this
    if (mayBeRewound) unusedPositions.clear()
    const [{ byPath }] = await query<[{ byPath: Record<string, string | null> | null }]>(LAST_VALUES)
    const lastValues = Object.entries(byPath ?? {})
    const unread = lastValues.filter(([path, value]) => value === null && !unusedPositions.has(path))
    const selects = unread.map(([path], index) => `SELECT ${index} AS index, last_value::text AS value FROM ${path}`)
    if (selects.length > 0)
      for (const { index, value } of await query<{ index: number; value: string }[]>(selects.join(' UNION ALL ')))
        unusedPositions.set(unread[index]![0], [value, false])
    const positions = lastValues.map(([path, value]) => [
      path,
      value === null ? unusedPositions.get(path) : [value, true],
    ])
    return JSON.stringify(positions)
  }
}

export class CounterWriter {
  private sequences: readonly Sequence[] | undefined

  /** Moves each sequence into its range if it has room, and otherwise to where the image has it. */
  async write(query: StoreQuery, idCounters: string, ranges: IdRanges): Promise<void> {
    const saved = new Map<string, Position>(JSON.parse(idCounters))
    this.sequences ??= await query<Sequence[]>(DEFINITIONS)
    if (this.sequences.length === 0) return
    let count = 0
    const positions = this.sequences.map(({ path, start, max, canSpread }): Position => {
      const position = saved.get(path) ?? [String(start), false]
      if (!canSpread || start >= ranges.firstId) return position
      const spread = spreadId(ranges, ++count, Number(position[0]), max)
      return spread === undefined ? position : [String(spread), true]
    })
    const ids = this.sequences.map(({ id }) => id)
    await query(MOVE, [ids, positions.map(([value]) => value), positions.map(([, isCalled]) => isCalled)])
  }
}
