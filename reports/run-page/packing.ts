import { deflateSync } from 'fflate'
import type { PackedRun, RunColumns, RunPageData } from './data.ts'

/** The JSON header that precedes the columns. */
interface Head {
  readonly data: RunPageData
  readonly texts: readonly string[]
  readonly columns: readonly (readonly [name: keyof RunColumns, length: number])[]
}

/** The time column needs more than 32 bits. */
const WIDE = 'at'
/** Maximum compression takes seconds above this size. */
const LARGE_BYTES = 4_000_000
/** Divisible by 3, so that the pieces of base64 fit together. */
const BASE64_BYTES = 3 * 8192

/**
 * Packs the page's data as the header length, the JSON header and the columns. The result is compressed and
 * base64-encoded, so no string in it can be interpreted as HTML.
 */
export function* pack({ data, texts, columns }: PackedRun): Generator<string> {
  const lists = Object.entries(columns) as [keyof RunColumns, readonly number[]][]
  const head: Head = { data, texts, columns: lists.map(([name, list]) => [name, list.length]) }
  const json = new TextEncoder().encode(JSON.stringify(head))
  const start = 8 * Math.ceil((4 + json.length) / 8)
  const size = lists.reduce((sum, [name, list]) => sum + (name === WIDE ? 8 : 4) * list.length, start)
  const bytes = new Uint8Array(size)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, json.length, true)
  bytes.set(json, 4)
  let place = start
  for (const [name, list] of lists) {
    for (const value of list) {
      if (name === WIDE) view.setFloat64(place, value, true)
      else view.setInt32(place, value, true)
      place += name === WIDE ? 8 : 4
    }
  }
  const small = deflateSync(bytes, { level: size > LARGE_BYTES ? 1 : 6 })
  for (let from = 0; from < small.length; from += BASE64_BYTES) {
    yield btoa(String.fromCharCode(...small.subarray(from, from + BASE64_BYTES)))
  }
}
