import { integerOf, textOf } from '../../sim/protocols/decoder.ts'
import { plural } from '../text/words.ts'
import { MAX_PAYLOAD_BYTES } from './exchange.ts'

const MAX_DEPTH = 8
const PREFIX_BYTES = 5

/** The messages of a gRPC body. There is no schema, so fields are shown by number: `{1: "order-7", 2: 30}`. */
export function grpcText(body: Uint8Array): string {
  const messages: string[] = []
  for (let start = 0, end = 0; start < Math.min(body.length, MAX_PAYLOAD_BYTES); start = end) {
    end = start + PREFIX_BYTES + integerOf(body.subarray(start + 1, start + PREFIX_BYTES))
    const isCompressed = body[start] !== 0
    messages.push(valueText(body.subarray(start + PREFIX_BYTES, end), isCompressed ? MAX_DEPTH : 0))
  }
  return messages.join(' ')
}

function valueText(bytes: Uint8Array, depth: number): string {
  const size = `<${plural(bytes.length, 'byte')}>`
  if (depth >= MAX_DEPTH || bytes.length > MAX_PAYLOAD_BYTES) return size
  const text = textOf(bytes)
  const isText = !/[\p{Cc}\ufffd]/u.test(text)
  if (isText && depth > 0) return JSON.stringify(text)
  try {
    return `{${fieldsOf(bytes, depth).join(', ')}}`
  } catch {
    return isText ? text : size
  }
}

function fieldsOf(bytes: Uint8Array, depth: number): readonly string[] {
  let offset = 0
  const take = (count: number): Uint8Array => {
    if (count < 0 || offset + count > bytes.length) throw new RangeError('truncated')
    return bytes.subarray(offset, (offset += count))
  }
  const varint = (): bigint => {
    let value = 0n
    for (let shift = 0n, byte = 128; byte > 127 && shift < 70n; shift += 7n)
      value |= BigInt((byte = take(1)[0]!) & 127) << shift
    return BigInt.asIntN(64, value)
  }
  const view = (count: number): DataView => new DataView(Uint8Array.from(take(count)).buffer)
  const readers: Readonly<Record<number, () => unknown>> = {
    0: varint,
    1: () => view(8).getFloat64(0, true),
    2: () => valueText(take(Number(varint())), depth + 1),
    5: () => view(4).getFloat32(0, true),
  }
  const fields: string[] = []
  while (offset < bytes.length) {
    const tag = Number(varint())
    const read = readers[tag & 7]
    if (tag < 8 || read === undefined) throw new RangeError('not a field')
    fields.push(`${tag >>> 3}: ${String(read())}`)
  }
  return fields
}
