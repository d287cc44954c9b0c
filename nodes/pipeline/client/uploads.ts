import type { Millis, PlainData } from '../../../sim/machine/machine.ts'
import { encodeCells } from '../batches/cells.ts'
import type { SendBatch } from '../gateway/messages.ts'

/** Tables to be sent in one session. */
export interface Upload {
  /** The id of the upload's operation in the workload. */
  readonly id: number
  readonly atMs: Millis
  readonly input: PlainData
  readonly batches: readonly ClientBatch[]
}

export type ClientBatch = Pick<SendBatch, 'source' | 'batch' | 'rows'>

/** The rows of a table, as strings in the column order of its source. */
export interface ClientTable {
  readonly source: string
  readonly rows: readonly (readonly string[])[]
}

const NOTHING = new Uint8Array(0)

/** Splits tables into batches deterministically. An empty batch ends each table. */
export function batchesOf(tables: readonly ClientTable[], rowsPerBatch: number): readonly ClientBatch[] {
  return tables.flatMap(({ source, rows }) => {
    const count = Math.ceil(rows.length / rowsPerBatch)
    const full = Array.from({ length: count }, (_, batch): ClientBatch => {
      const some = rows.slice(batch * rowsPerBatch, (batch + 1) * rowsPerBatch)
      return { source, batch, rows: encodeCells(some) }
    })
    return [...full, { source, batch: count, rows: NOTHING }]
  })
}
