/** RESP values that keep their exact types, so that a reply can be edited and sent on. Texts have one character for each byte. */
import { Decoder } from '../../../../sim/protocols/decoder.ts'
import { readResp, type RespBuilder } from '../../../../sim/protocols/resp.ts'

export interface Value {
  readonly type: string
  /** The rest of the first line, or the contents of a bulk string. */
  readonly text: string
  readonly isBulk?: boolean
  readonly items?: readonly Value[]
}

export const bulk = (text: string): Value => ({ type: '$', text, isBulk: true })
export const integer = (value: number): Value => ({ type: ':', text: String(value) })
export const failure = (text: string): Value => ({ type: '-', text })
export const list = (items: readonly Value[]): Value => ({ type: '*', text: '', items })
export const OK: Value = { type: '+', text: 'OK' }

export function isNull({ type, text, isBulk }: Value): boolean {
  return type === '_' || (text === '-1' && isBulk !== true && (type === '$' || type === '*'))
}

export function textsOf({ items = [] }: Value): string[] {
  return items.map(({ text }) => text)
}

export function asBytes(text: string): string {
  return Buffer.from(text).toString('latin1')
}

export function encode({ type, text, isBulk, items }: Value): string {
  if (items !== undefined) return `${type}${items.length / (type === '%' ? 2 : 1)}\r\n${items.map(encode).join('')}`
  return isBulk === true ? `${type}${text.length}\r\n${text}\r\n` : `${type}${text}\r\n`
}

export function valueDecoder(): Decoder<Value> {
  return new Decoder<Value>((input) => readResp(input, EXACT_VALUES))
}

const EXACT_VALUES: RespBuilder<Value> = {
  line: (type, text) => ({ type, text: asBytes(text) }),
  bulk: (type, bytes) => ({ type, text: Buffer.from(bytes).toString('latin1'), isBulk: true }),
  aggregate: (type, items) => ({ type, text: '', items }),
}
