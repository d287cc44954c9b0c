import real from 'node:crypto'
import { promisify } from 'node:util'
import { isTypedArray } from 'node:util/types'
import type { Random } from '../../../sim/machine/machine.ts'
import { refusal } from '../../host/errors.ts'
import type { Later } from '../later.ts'
import { DERIVED_KEYS } from '../../modules/derived-keys.ts'
import { publicKeyFunctions } from './public-key.ts'
import { generatePrivateKey, type KeyPairOptions, USE_A_FIXED_KEY } from './seeded-keys.ts'
import { type NewPrivateKey, subtleOf } from './subtle.ts'

type Bytes = ArrayBufferView | ArrayBuffer

/** Functions that run in the thread pool and have a `Sync` counterpart. */
const THREADED = ['argon2', 'checkPrime', 'hkdf', 'pbkdf2', 'scrypt'].filter((name) => name in real)
/** Functions that run in the thread pool only when they are given a callback. */
const OPTIONALLY_THREADED = ['decapsulate', 'diffieHellman', 'verify'].filter((name) => name in real)
/** Functions that use OpenSSL's random generator, which cannot be seeded. */
const UNSEEDED = ['createDiffieHellman', 'encapsulate', 'generatePrime', 'generatePrimeSync']

const MAX_VALUES_BYTES = 65_536
/** Node's limit for `randomInt`. */
const MAX_INT_RANGE = 2 ** 48 - 1

function isIntegerArray(buffer: unknown): boolean {
  return isTypedArray(buffer) && !buffer[Symbol.toStringTag].startsWith('Float')
}

/**
 * `node:crypto` with seeded randomness. Hashes, ciphers and imported keys use Node's implementation. Unusual arguments go
 * to Node's own function first, which throws the usual errors. If it accepts them, its random result is overwritten.
 */
export function cryptoOf(random: Random, later: Later): object {
  const fill = <Buffer extends Bytes>(buffer: Buffer, offset = 0, size = buffer.byteLength - offset): Buffer => {
    const [memory, start] = ArrayBuffer.isView(buffer) ? [buffer.buffer, buffer.byteOffset] : [buffer, 0]
    const bytes = new Uint8Array(memory as ArrayBuffer, start + offset, size)
    for (let index = 0; index < bytes.length; index++) bytes[index] = random.integer(0, 255)
    return buffer
  }
  const randomFillSync = (buffer: Uint8Array, offset = 0, size?: number): Bytes => {
    real.randomFillSync(buffer, offset, size)
    const toBytes = (elements: number): number => Math.trunc(elements * (buffer.BYTES_PER_ELEMENT ?? 1))
    return fill(buffer, toBytes(offset), size === undefined ? undefined : toBytes(size))
  }
  const randomBytes = later.maybe((size: number) => {
    const isUsual = Number.isInteger(size) && size >= 0 && size <= MAX_VALUES_BYTES
    return fill(isUsual ? Buffer.alloc(size) : real.randomBytes(size))
  }, 'crypto.randomBytes')
  const randomInt = (min: number, max?: unknown, done?: unknown): unknown => {
    if (typeof max !== 'number') return randomInt(0, min, max)
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || max <= min || max - min > MAX_INT_RANGE)
      real.randomInt(min, max)
    const value = random.integer(min, max - 1)
    if (typeof done !== 'function') return value
    later.complete('crypto.randomInt', () => done(undefined, value))
    return undefined
  }
  const uuid = (version: 4 | 7): string => {
    const bytes = fill(Buffer.alloc(16))
    if (version === 7) bytes.writeUIntBE(Math.floor(later.program.ctx.wallClock), 0, 6)
    bytes[6] = (bytes[6]! & 15) | (version << 4)
    bytes[8] = (bytes[8]! & 63) | 128
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')
  }
  const randomUUID = (): string => uuid(4)
  const draw = (size: number): Buffer => fill(Buffer.alloc(size))
  const newPrivateKey: NewPrivateKey = (type, options) => {
    const { self, kernel } = later.program.ctx
    return generatePrivateKey(type, options, draw, `${self} ${kernel.incarnation} ${later.program.family.keyCount++}`)
  }
  const webcrypto = {
    getRandomValues: (buffer: Uint8Array<ArrayBuffer>) => {
      const isUsual = isIntegerArray(buffer) && buffer.byteLength <= MAX_VALUES_BYTES
      return fill(isUsual ? buffer : real.webcrypto.getRandomValues(buffer))
    },
    randomUUID,
    subtle: subtleOf(later, draw, newPrivateKey),
  }
  const blocking = { ...real, ...DERIVED_KEYS }
  return {
    ...blocking,
    ...Object.fromEntries(
      THREADED.map((name) => [name, later.callback(Reflect.get(blocking, `${name}Sync`), `crypto.${name}`)]),
    ),
    ...Object.fromEntries(
      OPTIONALLY_THREADED.map((name) => [name, later.maybe(Reflect.get(real, name), `crypto.${name}`)]),
    ),
    ...Object.fromEntries(
      UNSEEDED.map((name) => [
        name,
        () => {
          throw refusal(`crypto.${name}`, USE_A_FIXED_KEY)
        },
      ]),
    ),
    ...keyGenerators(later, draw, newPrivateKey),
    ...publicKeyFunctions(later, draw),
    randomBytes,
    pseudoRandomBytes: randomBytes,
    prng: randomBytes,
    rng: randomBytes,
    randomFillSync,
    randomFill: later.callback(randomFillSync, 'crypto.randomFill'),
    randomInt,
    randomUUID,
    ...('randomUUIDv7' in real && { randomUUIDv7: () => uuid(7) }),
    getRandomValues: webcrypto.getRandomValues,
    webcrypto,
    subtle: webcrypto.subtle,
  }
}

type Encodings = Partial<
  Record<'publicKeyEncoding' | 'privateKeyEncoding', real.PrivateKeyExportOptions<'pkcs8'> & { format: 'pem' }>
>

function keyGenerators(later: Later, draw: (size: number) => Buffer, newPrivateKey: NewPrivateKey): object {
  const generateKeySync = (...items: Parameters<typeof real.generateKeySync>): real.KeyObject =>
    real.createSecretKey(draw(real.generateKeySync(...items).symmetricKeySize!))
  const generateKeyPairSync = (type: string, options: KeyPairOptions & Encodings = {}): object => {
    const privateKey = newPrivateKey(type, options)
    const publicKey = real.createPublicKey(privateKey)
    return {
      publicKey: options.publicKeyEncoding ? publicKey.export(options.publicKeyEncoding) : publicKey,
      privateKey: options.privateKeyEncoding ? privateKey.export(options.privateKeyEncoding) : privateKey,
    }
  }
  const generate = later.callback(generateKeyPairSync, 'crypto.generateKeyPair') as (...items: unknown[]) => void
  const generateKeyPair = (...items: unknown[]): void => {
    const done = items.pop() as (...results: unknown[]) => void
    generate(...items, (error: unknown, pair: object = {}) => done(error, ...Object.values(pair)))
  }
  return {
    generateKeySync,
    generateKey: later.callback(generateKeySync, 'crypto.generateKey'),
    generateKeyPairSync,
    generateKeyPair: Object.assign(generateKeyPair, { [promisify.custom]: promisify(generate) }),
  }
}
