/**
 * Plain data as JSON text, so that nodes share no objects and reports can show it. What JSON lacks becomes an object
 * with one key that starts with `$`. The user's own keys of that form get a second `$`.
 */
import { isAnyArrayBuffer, isDate, isMap, isSet, isUint8Array } from 'node:util/types'
import { running } from '../nodejs/host/current.ts'
import { codedError } from '../nodejs/host/errors.ts'

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** Signals a value that has no encoding. Its path grows while the stack unwinds. */
class NotPlain {
  path = ''
  readonly kind: string

  constructor(kind: string) {
    this.kind = kind
  }
}

/** Encodes a message or a stored value. For anything but plain data, the running node fails even if it catches the error. */
export function encodeData(value: unknown, subject: string): string {
  const text = tryEncode(value, false)
  if (typeof text === 'string') return text
  const error = describe(text, subject, 'Encode it as your production code does, for example with JSON.stringify.')
  running?.unsupported(error)
  throw error
}

/** Encodes the result of `read`. The order of keys and of the entries of maps and sets does not affect the text. */
export function encodeValue(value: unknown): string {
  const text = tryEncode(value, true)
  if (typeof text === 'string') return text
  throw describe(text, 'The result of read', 'Return plain data, for example from its toJSON().')
}

/** Returns undefined for anything but plain data. */
export function encodeIfPlain(value: unknown): string | undefined {
  const text = tryEncode(value, false)
  return typeof text === 'string' ? text : undefined
}

export function decodeData(text: string): unknown {
  const json = JSON.parse(text) as Json
  return text.includes('"$') ? fromJson(json) : json
}

function describe({ path, kind }: NotPlain, subject: string, advice: string): Error {
  return codedError('ERR_PETREL_NOT_PLAIN', `${subject}${path && ` at ${path}`} is ${kind}. ${advice}`, TypeError)
}

function tryEncode(value: unknown, isCanonical: boolean): string | NotPlain {
  try {
    return new Encoder(isCanonical).encode(value)
  } catch (error) {
    if (error instanceof NotPlain) return error
    throw error
  }
}

class Encoder {
  private readonly isCanonical: boolean
  private readonly ancestors: object[] = []

  constructor(isCanonical: boolean) {
    this.isCanonical = isCanonical
  }

  encode(value: unknown): string {
    if (value === undefined) return '{"$undefined":true}'
    if (typeof value === 'bigint') return `{"$bigint":"${value}"}`
    if (typeof value === 'number' && !Number.isFinite(value)) return `{"$number":"${value}"}`
    if (typeof value === 'function' || typeof value === 'symbol') throw new NotPlain(`a ${typeof value}`)
    if (typeof value !== 'object' || value === null) return JSON.stringify(value)
    if (this.ancestors.includes(value)) throw new NotPlain('circular')
    this.ancestors.push(value)
    const text = this.encodeObject(value)
    this.ancestors.pop()
    return text
  }

  private encodeObject(value: object): string {
    if (Array.isArray(value)) return `[${this.encodeItems(value).join()}]`
    if (isUint8Array(value)) return `{"$bytes":"${Buffer.from(value).toString('base64')}"}`
    const prototype = Object.getPrototypeOf(value) as object | null
    if (prototype === null || Object.getPrototypeOf(prototype) === null) return this.encodeFields(value)
    if (isAnyArrayBuffer(value)) return `{"$buffer":"${Buffer.from(value).toString('base64')}"}`
    if (isDate(value)) return `{"$date":"${value.toJSON()}"}`
    if (isSet(value)) return `{"$set":[${this.join(this.encodeItems(value))}]}`
    if (isMap(value)) return `{"$map":[${this.join(this.encodeItems(value))}]}`
    throw new NotPlain(`an instance of ${value.constructor?.name || 'a class'}`)
  }

  private encodeFields(value: object): string {
    const fields: string[] = []
    for (const [key, item] of Object.entries(value)) {
      // A replica that received the object as JSON lacks such a field, and is no different for that.
      if (this.isCanonical && item === undefined) continue
      const escaped = key.startsWith('$') ? `$${key}` : key
      fields.push(`${JSON.stringify(escaped)}:${this.encodeMember(item, key)}`)
    }
    return `{${this.join(fields)}}`
  }

  private encodeItems(items: Iterable<unknown>): string[] {
    return Array.from(items, (item, index) => this.encodeMember(item, index))
  }

  private encodeMember(item: unknown, key: string | number): string {
    try {
      return this.encode(item)
    } catch (error) {
      if (error instanceof NotPlain) error.path = (typeof key === 'number' ? `[${key}]` : `.${key}`) + error.path
      throw error
    }
  }

  private join(unordered: string[]): string {
    return (this.isCanonical ? unordered.sort() : unordered).join()
  }
}

const bytesOf = (base64: Json): Uint8Array => new Uint8Array(Buffer.from(base64 as string, 'base64'))

const DECODERS = new Map<string | undefined, (content: Json) => unknown>([
  ['$undefined', () => undefined],
  ['$bigint', (digits) => BigInt(digits as string)],
  ['$number', Number],
  ['$bytes', bytesOf],
  ['$buffer', (base64) => bytesOf(base64).buffer],
  ['$date', (text) => new Date(text as string)],
  ['$set', (items) => new Set(fromJson(items) as unknown[])],
  ['$map', (entries) => new Map(fromJson(entries) as [unknown, unknown][])],
])

function fromJson(json: Json): unknown {
  if (typeof json !== 'object' || json === null) return json
  if (Array.isArray(json)) return json.map(fromJson)
  const entries = Object.entries(json)
  const decode = DECODERS.get(entries[0]?.[0])
  if (decode !== undefined) return decode(entries[0]![1])
  return Object.fromEntries(entries.map(([key, item]) => [key.replace(/^\$/, ''), fromJson(item)]))
}
