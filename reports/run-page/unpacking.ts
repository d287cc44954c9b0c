import type { RunPageData } from './data.ts'

/* This file runs in the browser: the source of its function is embedded in the page. */

/** The decoded columns. */
export type Columns = { readonly [name: string]: Int32Array | Float64Array }

export interface UnpackedRun {
  readonly data: RunPageData
  readonly texts: readonly string[]
  readonly columns: Columns
}

/** Decodes the output of `pack`. */
export async function unpack(text: string): Promise<UnpackedRun> {
  const letters = atob(text)
  const small = new Uint8Array(letters.length)
  for (let at = 0; at < letters.length; at++) small[at] = letters.charCodeAt(at)
  const stream = new Blob([small]).stream().pipeThrough(new DecompressionStream('deflate-raw'))
  const buffer = await new Response(stream).arrayBuffer()
  const length = new DataView(buffer).getUint32(0, true)
  const head = JSON.parse(new TextDecoder().decode(new Uint8Array(buffer, 4, length)))
  const columns: { [name: string]: unknown } = {}
  let place = 8 * Math.ceil((4 + length) / 8)
  for (const [name, rows] of head.columns) {
    const isWide = name === 'at'
    columns[name] = isWide ? new Float64Array(buffer, place, rows) : new Int32Array(buffer, place, rows)
    place += (isWide ? 8 : 4) * rows
  }
  return { data: head.data, texts: head.texts, columns: columns as Columns }
}
