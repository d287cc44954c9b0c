import type { PlainData } from '../../../sim/machine/machine.ts'
import { invariant } from '../../../sim/machine/machine.ts'
import { decodePlain, encodePlain } from '../../../sim/encoding/encoding.ts'
import { tabulate } from '../../../sim/machine/lists.ts'
import type { Row } from '../declaration/pipeline.ts'
import { type Column, packed, unpacked } from './columns.ts'

/** A message in a pipeline's queues. */
export type Parcel = Batch | End | Over | Epoch

interface OfSession {
  readonly session: string
  /** The gateway's epoch when the session began. */
  readonly epoch: number
}

interface OfLane extends OfSession {
  /** The stage or source that produced the rows. */
  readonly from: string
  readonly lane: number
}

/**
 * A batch of rows, identified by session, stage, lane and sequence number. Derived batches take their id from it, so
 * reprocessing produces the same ids and can be deduplicated.
 */
export interface Batch extends OfLane {
  readonly kind: 'batch'
  readonly sequence: number
  /** May be empty. A batch that a filter has emptied is still counted. */
  readonly rows: readonly Row[]
}

/** An end marker with the lane's total number of batches. It can arrive before them. */
export interface End extends OfLane {
  readonly kind: 'end'
  readonly batches: number
}

/** Ends a session. The gateway sends it to the stages, and a failing stage sends it to the gateway. */
export interface Over extends OfSession {
  readonly kind: 'over'
  readonly reason: string
}

/** Sent by the gateway to all stateful stages, to discard everything from earlier epochs. */
export interface Epoch {
  readonly kind: 'epoch'
  readonly epoch: number
}

/** Returns an id for a {@link Parcel} that is unique within its queue and epoch. */
export function nameOf(parcel: Parcel): string {
  if (parcel.kind === 'epoch') return `epoch ${parcel.epoch}`
  if (parcel.kind === 'over') return `${parcel.session} over`
  const { session, from, lane } = parcel
  return `${session} ${from} ${lane} ${parcel.kind === 'end' ? 'end' : parcel.sequence}`
}

/** Rows in columnar form, which stores each field name only once. */
type Table = {
  readonly fields: readonly string[]
  readonly columns: readonly Column[]
}

type Fields = Record<string, PlainData>

export function encodeParcel(parcel: Parcel): Uint8Array {
  return encodePlain(parcel.kind === 'batch' ? { ...parcel, rows: tableOf(parcel.rows) } : { ...parcel })
}

/** Throws if the bytes cannot be decoded. */
export function decodeParcel(body: Uint8Array): Parcel {
  const parcel = decodePlain(body) as unknown as Parcel
  return parcel.kind === 'batch' ? { ...parcel, rows: rowsOf(parcel.rows as unknown as Table) } : parcel
}

/** Returns undefined for an invalid parcel, since anyone can publish to a queue. */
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
  // Otherwise one long column and many empty ones could expand a few bytes into a huge number of cells.
  if (values.some((column) => column.length !== length)) throw new RangeError('columns of unequal length')
  return tabulate(length, (index) => {
    const row: Fields = {}
    for (let place = 0; place < fields.length; place++) row[fields[place]!] = values[place]![index]
    return row
  })
}
