/** Remembers the results of slow, pure functions, and gives them to trials. The tests always get the real call. */
import { createHash } from 'node:crypto'
import { types } from 'node:util'
import { type Arguments, isThenable, setImmediate } from '../native.ts'
import { isInTrial, state } from '../state.ts'

export type Proceed = (parameters?: Arguments) => unknown

interface Remembered {
  readonly value: unknown
  readonly isPromised: boolean
}

/** The most results that are remembered. Trials repeat only recent requests, which hash a few passwords each. */
const MAX_REMEMBERED = 2000

const results = new Map<string, Remembered>()

export function toBytes(value: unknown): Buffer | undefined {
  if (types.isArrayBuffer(value)) return Buffer.from(value)
  return ArrayBuffer.isView(value) ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : undefined
}

/**
 * Hashes the name and the parameters of a call. Returns undefined if a parameter has contents that cannot be read, as a
 * key object has.
 */
function identifyCall(name: string, parameters: Arguments): string | undefined {
  let isReadable = true
  const text = JSON.stringify([name, parameters], (_key, value: unknown) => {
    const bytes = toBytes(value)
    if (bytes !== undefined) return { hex: bytes.toString('hex') }
    const isData = /Object|Array|String|Number|Boolean|Null|Undefined/.test(Object.prototype.toString.call(value))
    if (isData && !types.isKeyObject(value)) return value
    isReadable = false
    return undefined
  })
  return isReadable ? createHash('sha256').update(text).digest('base64') : undefined
}

/** Copies a result that consists of bytes, because a caller may wipe the key that it was given. */
function copyResult(value: unknown): unknown {
  return types.isUint8Array(value) ? Uint8Array.prototype.slice.call(value) : value
}

/**
 * Makes a call, or gives a trial its remembered result. Supports functions that return their result, promise it, or
 * pass it to their last parameter.
 */
export function callOrRecall(name: string, proceed: Proceed, parameters: Arguments): unknown {
  const callback = typeof parameters.at(-1) === 'function' ? parameters.at(-1) : undefined
  const inputs = callback === undefined ? parameters : parameters.slice(0, -1)
  const key = identifyCall(name, [inputs, callback === undefined])
  if (key === undefined) return proceed(parameters)

  const known = isInTrial() ? results.get(key) : undefined
  if (known !== undefined) {
    const value = copyResult(known.value)
    // Other requests can run during a real hash, so they must be able to here.
    if (callback !== undefined) return void setImmediate(callback, null, value)
    return known.isPromised ? new state.realm.Promise((resolve) => setImmediate(resolve, value)) : value
  }

  const remember = (value: unknown, isPromised: boolean): unknown => {
    results.set(key, { value: copyResult(value), isPromised })
    if (results.size > MAX_REMEMBERED) results.delete(results.keys().next().value!)
    return value
  }
  if (callback !== undefined)
    return proceed([
      ...inputs,
      (error: unknown, value: unknown) => callback(error, error ? value : remember(value, false)),
    ])
  const result = proceed(parameters)
  return isThenable(result) ? result.then((value) => remember(value, true)) : remember(result, false)
}
