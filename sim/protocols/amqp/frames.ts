import { Decoder, type Input, integerOf, type Parsing } from '../decoder.ts'
import { FIELD_TYPES, type MethodFields, METHODS, type Properties, PROPERTY_TYPES } from './methods.ts'
import { encodeValue, plainTable, Reader, withLength } from './values.ts'
import { concatBytes } from '../../encoding/bytes.ts'

export interface AmqpContent {
  readonly properties: Properties
  readonly body: Uint8Array
}

/** A method with its content, if it has any. */
export interface AmqpMessage {
  readonly channel: number
  /** A key of `METHODS`, `protocol-header`, `heartbeat`, or the numbers of an unknown method. */
  readonly name: string
  readonly fields: MethodFields
  readonly content?: AmqpContent
}

/** A method whose content is still arriving. Frames of other channels may come in between. */
interface Unfinished {
  readonly method: AmqpMessage
  readonly parts: Uint8Array[]
  properties?: Properties
  missingBytes: number
}

const FRAME = { method: 1, header: 2, body: 3, heartbeat: 8 } as const
const FRAME_END = 0xce
const FRAME_OVERHEAD_BYTES = 8
const BASIC_CLASS = 60
const FIRST_PROPERTY_FLAG = 0x8000
const WITH_CONTENT = new Set(['basic.publish', 'basic.return', 'basic.deliver', 'basic.get-ok'])
const NAMES = new Map(Object.entries(METHODS).map(([name, { id }]) => [id, name]))
const NO_FIELDS = {} as MethodFields

/** RabbitMQ's default. */
export const MAX_FRAME_BYTES = 131_072
/** "AMQP", then the version. */
export const PROTOCOL_HEADER: Uint8Array = Uint8Array.of(65, 77, 81, 80, 0, 0, 9, 1)

/** Decodes AMQP 0-9-1. */
export function amqpDecoder(): Decoder<AmqpMessage> {
  const unfinished = { client: new Map<number, Unfinished>(), server: new Map<number, Unfinished>() }
  return new Decoder<AmqpMessage>(function* (input, from) {
    if (from === 'client' && input.offset === 0) {
      const header = yield* input.bytes(PROTOCOL_HEADER.length)
      if (header.some((byte, index) => byte !== PROTOCOL_HEADER[index])) throw new SyntaxError('not AMQP 0-9-1')
      return { channel: 0, name: 'protocol-header', fields: NO_FIELDS }
    }
    for (;;) {
      const message = yield* readFrame(input, unfinished[from])
      if (message !== undefined) return message
    }
  })
}

function* readFrame(input: Input, unfinished: Map<number, Unfinished>): Parsing<AmqpMessage | undefined> {
  const head = new Reader(yield* input.bytes(FRAME_OVERHEAD_BYTES - 1))
  const [type, channel, length] = [head.integer(1), head.integer(2), head.integer(4)]
  if (length > MAX_FRAME_BYTES) throw new RangeError('frame too large')
  const payload = yield* input.bytes(length)
  if (integerOf(yield* input.bytes(1)) !== FRAME_END) throw new SyntaxError('invalid frame end')
  if (type === FRAME.heartbeat) return { channel, name: 'heartbeat', fields: NO_FIELDS }
  const open = unfinished.get(channel)
  const expected = open === undefined ? FRAME.method : open.properties === undefined ? FRAME.header : FRAME.body
  if (type !== expected) throw new SyntaxError('unexpected frame')
  if (open === undefined) {
    const method = readMethod(channel, new Reader(payload))
    if (!WITH_CONTENT.has(method.name)) return method
    unfinished.set(channel, { method, parts: [], missingBytes: 0 })
    return undefined
  }
  if (open.properties === undefined) {
    open.missingBytes = integerOf(payload.subarray(4, 12))
    open.properties = decodeProperties(payload.subarray(12))
  } else {
    open.missingBytes -= length
    open.parts.push(payload)
  }
  if (open.missingBytes < 0) throw new RangeError('body too long')
  if (open.missingBytes > 0) return undefined
  unfinished.delete(channel)
  return { ...open.method, content: { properties: open.properties, body: concatBytes(open.parts) } }
}

function readMethod(channel: number, reader: Reader): AmqpMessage {
  const id = reader.integer(4)
  const name = NAMES.get(id) ?? `method ${id >>> 16}.${id & 0xffff}`
  // No method has more than one run of bits, and they share one byte.
  let bits: number | undefined
  const entries = (METHODS[name]?.fields ?? []).map((field) => {
    const type = FIELD_TYPES[field]
    if (type !== 'bit') return [field, reader.value(type)]
    bits = bits === undefined ? reader.integer(1) : bits >> 1
    return [field, (bits & 1) === 1]
  })
  return { channel, name, fields: Object.fromEntries(entries) as MethodFields }
}

export function decodeProperties(bytes: Uint8Array): Properties {
  const reader = new Reader(bytes)
  const flags = reader.integer(2)
  const present = Object.entries(PROPERTY_TYPES).filter((_, index) => (flags & (FIRST_PROPERTY_FLAG >> index)) !== 0)
  return Object.fromEntries(present.map(([name, type]) => [name, reader.value(type)]))
}

export function encodeProperties(properties: Properties): Uint8Array {
  let flags = 0
  const parts = Object.entries(PROPERTY_TYPES).flatMap(([name, type], index) => {
    const value = properties[name as keyof Properties]
    if (value === undefined) return []
    flags |= FIRST_PROPERTY_FLAG >> index
    return [encodeValue(type, value)]
  })
  return concatBytes([encodeValue(2, flags), ...parts])
}

/** Properties as JSON values. */
export function plainProperties({ headers, ...others }: Properties): Record<string, unknown> {
  return { ...others, headers: headers === undefined ? {} : plainTable(headers) }
}

export function encodeMethod(channel: number, name: string, values: Partial<MethodFields> = {}): Uint8Array {
  const { id, fields } = METHODS[name]!
  const flags = fields.filter((field) => FIELD_TYPES[field] === 'bit')
  const bits = flags.reduce((sum, flag, index) => sum | (Number(values[flag] === true) << index), 0)
  const parts = fields.flatMap((field) => {
    const type = FIELD_TYPES[field]
    if (type !== 'bit') return [encodeValue(type, values[field])]
    return field === flags[0] ? [encodeValue(1, bits)] : []
  })
  return frame(FRAME.method, channel, [encodeValue(4, id), ...parts])
}

export function encodeContent(channel: number, { properties, body }: AmqpContent, frameBytes: number): Uint8Array {
  const header = [encodeValue(4, BASIC_CLASS << 16), encodeValue(8, body.length), encodeProperties(properties)]
  const frames = [frame(FRAME.header, channel, header)]
  const step = frameBytes - FRAME_OVERHEAD_BYTES
  for (let at = 0; at < body.length; at += step) frames.push(frame(FRAME.body, channel, [body.subarray(at, at + step)]))
  return concatBytes(frames)
}

export function encodeHeartbeat(): Uint8Array {
  return frame(FRAME.heartbeat, 0, [])
}

function frame(type: number, channel: number, parts: readonly Uint8Array[]): Uint8Array {
  return concatBytes([Uint8Array.of(type), encodeValue(2, channel), withLength(4, parts), Uint8Array.of(FRAME_END)])
}
