/**
 * Go does not preempt goroutines in WebAssembly, so one that never blocks would hang the simulator. Go's compiler puts a
 * single `loop` at the start of a function and routes every backward jump through it. Counting there bounds all loops
 * without decoding any other instruction.
 */

const HEADER_BYTES = 8
const SECTION = { global: 6, export: 7, code: 10 } as const
/** `global.get 0; local.set 1`, which caches the stack pointer, and `block`. Either may precede the loop. */
const PROLOGUE = [
  [0x23, 0, 0x21, 1],
  [0x02, 0x40],
] as const
const LOOP = [0x03, 0x40]
/** `(global (mut i32) (i32.const 0))` */
const FUEL_GLOBAL = [0x7f, 1, 0x41, 0, 0x0b]
const FUEL_EXPORT = [4, ...Buffer.from('fuel'), 3]

/** Adds an exported counter, `fuel`. Each jump decrements it, and the module traps when it reaches zero. */
export function withFuel(bytes: Uint8Array): Uint8Array {
  const module = new Reader(bytes)
  const parts = [module.take(HEADER_BYTES)]
  let fuel: Uint8Array | undefined
  while (module.at < bytes.length) {
    const id = module.integer()
    const section = new Reader(module.take(module.integer()))
    let content = [section.bytes]
    if (id === SECTION.global) {
      const count = section.integer()
      fuel = leb128(count)
      content = [leb128(count + 1), section.rest(), Buffer.from(FUEL_GLOBAL)]
    } else if (id === SECTION.export && fuel !== undefined)
      content = [leb128(section.integer() + 1), section.rest(), Buffer.from(FUEL_EXPORT), fuel]
    else if (id === SECTION.code && fuel !== undefined) content = meteredFunctions(section, fuel)
    const joined = Buffer.concat(content)
    parts.push(leb128(id), leb128(joined.length), joined)
  }
  return Buffer.concat(parts)
}

function meteredFunctions(section: Reader, fuel: Uint8Array): Uint8Array[] {
  // fuel -= 1; if (fuel === 0) unreachable
  const check = Buffer.from([0x23, ...fuel, 0x41, 1, 0x6b, 0x24, ...fuel, 0x23, ...fuel, 0x45, 0x04, 0x40, 0x00, 0x0b])
  const count = section.integer()
  const parts = [leb128(count)]
  for (let index = 0; index < count; index++) {
    const body = new Reader(section.take(section.integer()))
    // Each group of locals is a count and a type.
    for (let left = 2 * body.integer(); left > 0; left--) body.integer()
    for (const instructions of PROLOGUE) body.skip(instructions)
    const { bytes } = body
    if (body.skip(LOOP)) parts.push(leb128(bytes.length + check.length), bytes.subarray(0, body.at), check, body.rest())
    else parts.push(leb128(bytes.length), bytes)
  }
  return parts
}

function leb128(value: number): Uint8Array {
  return Buffer.from(value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...leb128(value >>> 7)])
}

class Reader {
  readonly bytes: Uint8Array
  at = 0

  constructor(bytes: Uint8Array) {
    this.bytes = bytes
  }

  take(length: number): Uint8Array {
    if (this.at + length > this.bytes.length) throw new RangeError('it is truncated')
    return this.bytes.subarray(this.at, (this.at += length))
  }

  rest(): Uint8Array {
    return this.bytes.subarray(this.at)
  }

  integer(): number {
    for (let value = 0, shift = 0; shift < 32 && this.at < this.bytes.length; shift += 7) {
      const byte = this.bytes[this.at++]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value >>> 0
    }
    throw new RangeError('it has a malformed integer')
  }

  skip(expected: readonly number[]): boolean {
    const matches = expected.every((byte, index) => this.bytes[this.at + index] === byte)
    if (matches) this.at += expected.length
    return matches
  }
}
