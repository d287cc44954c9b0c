import { asciiCase, Decoder, textOf } from './decoder.ts'
import { readResp, type RespBuilder } from './resp.ts'

/** Bulk strings are bytes. Sets are arrays, and maps are arrays of alternating keys and values. */
export type RedisValue =
  | Uint8Array
  | string
  | number
  | boolean
  | null
  | { readonly error: string }
  | readonly RedisValue[]

export interface RedisMessage {
  readonly value: RedisValue
  /** The name of a client's command, in upper case. */
  readonly command?: string | undefined
  /** True for a RESP3 push, which is not a reply. */
  readonly isPush?: boolean | undefined
}

const PUSH = '>'.charCodeAt(0)

/** Decodes RESP2 and RESP3. Inline commands are not supported, because any line of text would be one. */
export function redisDecoder(): Decoder<RedisMessage> {
  return new Decoder<RedisMessage>(function* (input, from) {
    const isPush = input.unread[0] === PUSH
    const value = yield* readResp(input, PLAIN_VALUES)
    if (from === 'server') return { value, isPush }
    const name: unknown = Array.isArray(value) ? value[0] : undefined
    if (!ArrayBuffer.isView(name)) throw new SyntaxError('invalid command')
    return { value, command: asciiCase(textOf(name as Uint8Array), 'upper') }
  })
}

const PLAIN_VALUES: RespBuilder<RedisValue> = {
  line(type, text) {
    if (type === '+' || type === '(' || type === ',') return text
    if (type === '-') return { error: text }
    if (type === ':') return Number.isSafeInteger(Number(text)) ? Number(text) : text
    if (type === '#') return text === 't'
    if (['_', '$-1', '*-1'].includes(type + text)) return null
    throw new SyntaxError('invalid value')
  },
  bulk(type, bytes) {
    if (type === '!') return { error: textOf(bytes) }
    // A verbatim string starts with its format, such as "txt:".
    return type === '=' ? bytes.subarray(4) : bytes
  },
  aggregate: (_type, items) => items,
}
