import fs from 'node:fs'
import { inspect, types } from 'node:util'
import { abortError } from '../../host/errors.ts'
import { posixPathOf } from '../../modules/file-urls.ts'

export type PathLike = string | URL | Uint8Array
export type Data = string | ArrayBufferView
/** A time as `utimes` takes it: seconds, or a date. */
export type Time = number | string | Date

export interface FileOptions {
  readonly encoding?: BufferEncoding | 'buffer' | null
  readonly flag?: string | number
  readonly mode?: number
  /** Whether to complete only when the data is durable. */
  readonly flush?: boolean
  readonly signal?: AbortSignal
}

/** The buffer range and file position of a read or write. */
export interface Piece {
  readonly buffer: ArrayBufferView
  readonly offset: number
  readonly length: number
  readonly position: number | null
}

// An invalid argument is passed to Node's own function, which throws its usual error. With the empty path and a descriptor
// that no file has, such a call can have no other effect.
const { accessSync, chmodSync, openSync, readFileSync, readSync, writeFileSync, writeSync } = fs
const NO_PATH = ''
const NO_FILE = 2_147_483_647

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = fs.constants
const FLAGS = /^(?:r|rs|sr|r\+|rs\+|sr\+|wx?|xw|wx?\+|xw\+|a[sx]?|[sx]a|a[sx]?\+|[sx]a\+)$/

export function codedError(code: string, message: string, Class: ErrorConstructor = Error): Error {
  const toString = (): string => `${Class.name} [${code}]: ${message}`
  return Object.defineProperty(Object.assign(new Class(message), { code }), 'toString', { value: toString })
}

export function invalidType(name: string, expected: string, value: unknown): Error {
  const received =
    value === null || value === undefined
      ? String(value)
      : typeof value === 'object'
        ? `an instance of ${value.constructor?.name}`
        : typeof value === 'function'
          ? `function ${value.name}`
          : `type ${typeof value} (${inspect(value)})`
  const message = `The "${name}" ${name.includes('.') ? 'property' : 'argument'} must be ${expected}. Received ${received}`
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError as ErrorConstructor)
}

export function checkedInteger(value: unknown, name: string, min: number, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value)
  if (Number.isInteger(value) && value >= min && value <= max) return value
  const range = Number.isInteger(value) ? `>= ${min} && <= ${max}` : 'an integer'
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${value}`
  throw codedError('ERR_OUT_OF_RANGE', message, RangeError as ErrorConstructor)
}

export function checkedDescriptor(descriptor: unknown): number {
  return checkedInteger(descriptor, 'fd', 0, NO_FILE)
}

/** The length for `truncate`. */
export function checkedLength(length: unknown = 0): number {
  return Math.max(0, checkedInteger(length, 'len', Number.MIN_SAFE_INTEGER))
}

/** Validates that `options` is an object and that each of `flags` is a boolean, if present. */
export function checkedOptions<Options extends object>(
  options: Options,
  ...flags: (keyof Options & string)[]
): Options {
  if (typeof options !== 'object' || options === null) throw invalidType('options', 'of type object', options)
  for (const flag of flags)
    if (options[flag] !== undefined && typeof options[flag] !== 'boolean')
      throw invalidType(`options.${flag}`, 'of type boolean', options[flag])
  return options
}

/** Validates a path argument and converts it to the string that error messages show. */
export function named(path: PathLike): string {
  const isUrl = Boolean((path as URL | null)?.href) && Boolean((path as URL).protocol)
  const name = types.isUint8Array(path) ? Buffer.from(path).toString() : isUrl ? posixPathOf(path) : (path as string)
  if (typeof name !== 'string' || name.includes('\0')) accessSync(name)
  return name
}

/** Converts open flags such as `wx+` to a bit mask. */
export function flagBits(given: string | number | null | undefined, usual: string): number {
  const flags = given ?? usual
  if (typeof flags === 'number') return flags
  if (typeof flags !== 'string' || !FLAGS.test(flags)) openSync(NO_PATH, flags)
  const access = flags.includes('+') ? O_RDWR : flags.includes('r') ? 0 : O_WRONLY
  const made = flags.includes('w') ? O_CREAT | O_TRUNC : flags.includes('a') ? O_CREAT | O_APPEND : 0
  return access | made | (flags.includes('x') ? O_EXCL : 0) | (flags.includes('s') ? O_SYNC : 0)
}

/** The options of `readFile`, `readdir` and similar functions, which may be just an encoding. */
export function optionsOf(options: unknown): FileOptions {
  if (options === undefined || options === null || typeof options === 'function') return {}
  const all = (typeof options === 'string' ? { encoding: options } : options) as FileOptions
  const { encoding, signal, flush } = all
  const isKnown = !encoding || encoding === 'buffer' || Buffer.isEncoding(encoding)
  if (typeof all !== 'object' || !isKnown) readFileSync(NO_PATH, options as BufferEncoding)
  if (signal !== undefined && !('aborted' in Object(signal)))
    throw invalidType('options.signal', 'an instance of AbortSignal', signal)
  return flush === null ? all : checkedOptions(all, 'flush')
}

export function throwIfAborted({ signal }: FileOptions): void {
  if (signal?.aborted === true) throw abortError(signal)
}

/** Parses `(buffer, offset, length, position)`, `(buffer, options)` or a single options object. */
export function pieceOf(items: readonly unknown[], call: 'readSync' | 'writeSync'): Piece {
  const [first, second, third, fourth] = items
  const isAllInOne =
    call === 'readSync' && items.length < 2 && !ArrayBuffer.isView(first) && typeof (first ?? null) === 'object'
  const isNamed = typeof second === 'object' && second !== null
  const given = isAllInOne ? (first ?? {}) : isNamed ? second : { offset: second, length: third, position: fourth }
  const options = given as Partial<Piece>
  const { buffer = Buffer.alloc(16_384) } = isAllInOne ? options : { buffer: (first ?? null) as ArrayBufferView }
  const offset = options.offset ?? 0
  const length = options.length ?? buffer?.byteLength - offset
  const position = positionOf(options.position)
  const isWithin = Number.isInteger(offset) && offset >= 0 && length >= 0 && offset + length <= buffer?.byteLength
  const isPlaced = call === 'writeSync' || position !== null || Number(options.position ?? -1) === -1
  if (!ArrayBuffer.isView(buffer) || !isWithin || !isPlaced)
    Reflect.apply(call === 'readSync' ? readSync : writeSync, undefined, [
      NO_FILE,
      buffer,
      offset,
      length,
      options.position,
    ])
  return { buffer, offset, length, position }
}

/** Null stands for the descriptor's own position. */
export function positionOf(position: unknown): number | null {
  const value = typeof position === 'bigint' ? Number(position) : (position as number)
  return Number.isSafeInteger(value) && value >= 0 ? value : null
}

export function checkedBuffers(buffers: readonly ArrayBufferView[]): readonly Uint8Array[] {
  if (!Array.isArray(buffers) || !buffers.every((buffer) => ArrayBuffer.isView(buffer)))
    throw invalidType('buffers', 'an ArrayBufferView[]', buffers)
  return buffers.map((buffer) => dataOf(buffer))
}

/** The bytes to write. A buffer is not copied: as in Node, changing it before the write changes what is written. */
export function dataOf(data: Data, encoding?: FileOptions['encoding']): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, (encoding || 'utf8') as BufferEncoding)
  if (!ArrayBuffer.isView(data)) writeFileSync(NO_PATH, data)
  return new Uint8Array(data.buffer as ArrayBuffer, data.byteOffset, data.byteLength)
}

/** A file name in the encoding that the caller asked for. */
export function encodedName(name: string, { encoding }: FileOptions): Buffer | string {
  return encoding === 'buffer' ? Buffer.from(name) : encoding ? Buffer.from(name).toString(encoding) : name
}

/** Permissions as `chmod` takes them: a number, or its octal digits. */
export function modeOf(mode: number | string): number {
  const value = typeof mode === 'string' && /^[0-7]+$/.test(mode) ? Number.parseInt(mode, 8) : (mode as number)
  if (typeof value !== 'number' || value !== value >>> 0) chmodSync(NO_PATH, mode)
  return value & 0o7777
}

/** Converts the ids given to `chown`. An id of -1 means no change. */
export function ownerOf(uid: number, gid: number): { uid?: number; gid?: number } {
  const ids = Object.entries({ uid, gid })
  return Object.fromEntries(ids.filter(([name, id]) => checkedInteger(id, name, -1, 0xffff_ffff) >= 0))
}

export function timesOf(accessed: Time, modified: Time, nowMs: number): { accessedMs: number; modifiedMs: number } {
  return { accessedMs: timeMs(accessed, nowMs), modifiedMs: timeMs(modified, nowMs) }
}

export function timeMs(time: Time, nowMs: number): number {
  if (typeof time === 'number' && time < 0 && time > -Infinity) return nowMs
  if (types.isDate(time)) return time.getTime()
  if (Number.isFinite(typeof time === 'string' ? Number(time) : time)) return Number(time) * 1000
  throw invalidType('time', 'an instance of Date or an Time in seconds', time)
}
