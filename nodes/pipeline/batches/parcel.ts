import type { PlainData } from '../../../sim/machine/machine.ts'
import { invariant } from '../../../sim/machine/machine.ts'
import { decodePlain, encodePlain } from '../../../sim/encoding/encoding.ts'
import { tabulate } from '../../../sim/machine/lists.ts'
import type { Row } from '../declaration/pipeline.ts'
import { type Column, packed, unpacked } from './columns.ts'

/** What goes through the queues of a pipeline. */
export type Parcel = Batch | End | Over | Epoch

interface OfSession {
  readonly session: string
  /** That of the gateway when the session began. */
  readonly epoch: number
}

interface OfLane extends OfSession {
  /** The stage or source that gave the rows. */
  readonly from: string
  readonly lane: number
}

/**
 * The rows of a batch. It has a name of its own: session, stage, lane and sequence. What is derived from a batch is named
 * after it, so that whoever derives it again gives it the same name.
 */
export interface Batch extends OfLane {
  readonly kind: 'batch'
  readonly sequence: number
  /** May be none: a batch that a filter has emptied counts like any other. */
  readonly rows: readonly Row[]
}

/** So many batches the lane has, from 0 on. It may come before them. */
export interface End extends OfLane {
  readonly kind: 'end'
  readonly batches: number
}

/** The session is over before its answers: told by the gateway to all, and asked of the gateway by whoever can't go on. */
export interface Over extends OfSession {
  readonly kind: 'over'
  readonly reason: string
}

/** Told by the gateway to all stages: whatever is of an earlier epoch is void. */
export interface Epoch {
  readonly kind: 'epoch'
  readonly epoch: number
}

/** Of a {@link Parcel}, what tells it from all others of its queue. */
export function nameOf(parcel: Parcel): string {
  if (parcel.kind === 'epoch') return `epoch ${parcel.epoch}`
  if (parcel.kind === 'over') return `${parcel.session} over`
  const { session, from, lane } = parcel
  return `${session} ${from} ${lane} ${parcel.kind === 'end' ? 'end' : parcel.sequence}`
}

/** Rows by columns, as the names of fields need to be said only once. */
type Table = {
  readonly fields: readonly string[]
  readonly columns: readonly Column[]
}

type Fields = Record<string, PlainData>

export function encodeParcel(parcel: Parcel): Uint8Array {
  return encodePlain(parcel.kind === 'batch' ? { ...parcel, rows: tableOf(parcel.rows) } : { ...parcel })
}

/** Throws where the bytes are no parcel. */
export function decodeParcel(body: Uint8Array): Parcel {
  const parcel = decodePlain(body) as unknown as Parcel
  return parcel.kind === 'batch' ? { ...parcel, rows: rowsOf(parcel.rows as unknown as Table) } : parcel
}

/** Undefined where the bytes are no parcel: a queue takes what anyone publishes. */
export function readParcel(body: Uint8Array): Parcel | undefined {
  try {
    const parcel = decodeParcel(body)
    return isParcel(parcel) ? parcel : undefined
  } catch {
    return undefined
  }
}

function isParcel(parcel: Parcel): boolean {
  if (!isCount(parcel.epoch)) return false
  if (parcel.kind === 'epoch') return true
  if (typeof parcel.session !== 'string') return false
  if (parcel.kind === 'over') return typeof parcel.reason === 'string'
  if (typeof parcel.from !== 'string' || !isCount(parcel.lane)) return false
  return parcel.kind === 'end' ? isCount(parcel.batches) : parcel.kind === 'batch' && isCount(parcel.sequence)
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

function tableOf(rows: readonly Row[]): Table {
  const fields = rows.length === 0 ? [] : Object.keys(rows[0]!)
  const columns = fields.map((): PlainData[] => [])
  for (const row of rows as readonly Fields[]) {
    invariant(Object.keys(row).length === fields.length, 'all rows of a stage must have the same fields')
    for (let place = 0; place < fields.length; place++) columns[place]!.push(row[fields[place]!])
  }
  return { fields, columns: columns.map(packed) }
}

function rowsOf({ fields, columns }: Table): readonly Row[] {
  if (fields.length === 0) return []
  const values = columns.map(unpacked)
  const { length } = values[0]!
  // One long column beside many empty ones would make far more cells than there are bytes.
  if (values.some((column) => column.length !== length)) throw new RangeError('columns of unequal length')
  return tabulate(length, (index) => {
    const row: Fields = {}
    for (let place = 0; place < fields.length; place++) row[fields[place]!] = values[place]![index]
    return row
  })
}
