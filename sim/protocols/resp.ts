/** The framing of Redis's protocols RESP2 and RESP3. */
import type { Input, Parsing } from './decoder.ts'

/** Makes values of the three forms. `type` is the first character of the value on the wire. */
export interface RespBuilder<Value> {
  line(type: string, text: string): Value
  bulk(type: string, bytes: Uint8Array): Value
  /** The keys and values of a map alternate. */
  aggregate(type: string, items: Value[]): Value
}

/** Keeps the recursion far from the stack's limit. */
const MAX_DEPTH = 128
const TYPE_AND_LENGTH = /^[$!=*~>%|]\d+$/
const BULK_TYPES = '$!='
const PAIRED_TYPES = '%|'
const ATTRIBUTES = '|'

export function* readResp<Value>(input: Input, builder: RespBuilder<Value>, depth = 0): Parsing<Value> {
  const line = yield* input.line()
  const type = line.charAt(0)
  const text = line.slice(1)
  if (!TYPE_AND_LENGTH.test(line)) return builder.line(type, text)
  if (depth > MAX_DEPTH) throw new SyntaxError('too deeply nested')
  if (BULK_TYPES.includes(type)) {
    const bytes = yield* input.bytes(Number(text))
    yield* input.bytes('\r\n'.length)
    return builder.bulk(type, bytes)
  }
  const items: Value[] = []
  const length = Number(text) * (PAIRED_TYPES.includes(type) ? 2 : 1)
  while (items.length < length) items.push(yield* readResp(input, builder, depth + 1))
  // Attributes only annotate the value that follows.
  if (type === ATTRIBUTES) return yield* readResp(input, builder, depth + 1)
  return builder.aggregate(type, items)
}
