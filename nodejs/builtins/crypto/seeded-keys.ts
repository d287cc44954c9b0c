/**
 * Key generation and randomized signatures with the run's random numbers, because OpenSSL's generator cannot be seeded.
 * The results are valid, and predictable on purpose.
 */
import {
  checkPrimeSync,
  constants,
  createECDH,
  createHash,
  createPrivateKey,
  type KeyObject,
  privateEncrypt,
  publicEncrypt,
} from 'node:crypto'
import { refusal } from '../../host/errors.ts'

export type RandomBytes = (size: number) => Buffer

export interface KeyPairOptions {
  readonly namedCurve?: string
  readonly modulusLength?: number
  readonly publicExponent?: number | Uint8Array
}

export const USE_A_FIXED_KEY = 'Make the key beforehand, and give it to the program in `files` or `env`.'

const CURVES = [
  {
    crv: 'P-256',
    name: 'prime256v1',
    size: 32,
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  },
  {
    crv: 'P-384',
    name: 'secp384r1',
    size: 48,
    order: 0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
  },
  {
    crv: 'P-521',
    name: 'secp521r1',
    size: 66,
    order:
      0x1fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409n,
  },
]
/** The PKCS #8 encoding up to the 32 bytes of the key (RFC 8410). */
const PKCS8_PREFIXES: Readonly<Record<string, string>> = {
  ed25519: '302e020100300506032b657004220420',
  x25519: '302e020100300506032b656e04220420',
}
/** Cached RSA primes. Finding one takes longer than most runs, so they do not depend on the run's seed. */
const primes = new Map<string, bigint>()

/** `type` is as for `generateKeyPair`. `rsaSeed` must differ between the keys of a run. */
export function generatePrivateKey(
  type: string,
  options: KeyPairOptions,
  random: RandomBytes,
  rsaSeed: string,
): KeyObject {
  if (type === 'rsa') return rsaKey(options, rsaSeed)
  const prefix = PKCS8_PREFIXES[type]
  if (prefix !== undefined)
    return createPrivateKey({
      key: Buffer.concat([Buffer.from(prefix, 'hex'), random(32)]),
      format: 'der',
      type: 'pkcs8',
    })
  const curve = curveOf(options.namedCurve ?? type)
  return fromJwk({ kty: 'EC', crv: curve.crv }, randomPoint(curve, random), curve.size)
}

/** Signs with ECDSA. Returns r and s concatenated, as Web Crypto does. */
export function signEcdsa(key: KeyObject, hash: string, data: Uint8Array, random: RandomBytes): Buffer {
  const jwk = key.export({ format: 'jwk' })
  const curve = curveOf(jwk.crv!)
  const { order, size } = curve
  const { d: nonce, x } = randomPoint(curve, random)
  const r = x % order
  const sum = toInteger(digest(hash, data).subarray(0, size)) + r * toInteger(Buffer.from(jwk.d!, 'base64url'))
  return Buffer.concat([toBytes(r, size), toBytes((inverse(nonce, order) * sum) % order, size)])
}

/** RFC 8017, section 9.1.1. */
export function signPss(key: KeyObject, hash: string, data: Uint8Array, salt: Buffer): Buffer {
  const bits = key.asymmetricKeyDetails!.modulusLength!
  const salted = digest(hash, Buffer.alloc(8), digest(hash, data), salt)
  const zeros = Buffer.alloc(Math.ceil((bits - 1) / 8) - salted.length - salt.length - 2)
  const block = mask(hash, salted, Buffer.concat([zeros, Buffer.of(1), salt]))
  const encoded = BigInt.asUintN(bits - 1, toInteger(Buffer.concat([block, salted, Buffer.of(0xbc)])))
  return privateEncrypt({ key, padding: constants.RSA_NO_PADDING }, toBytes(encoded, Math.ceil(bits / 8)))
}

/** RFC 8017, section 7.1.1. */
export function encryptOaep(
  key: KeyObject,
  hash: string,
  data: Uint8Array,
  label: Uint8Array,
  random: RandomBytes,
): Buffer {
  const labelHash = digest(hash, label)
  const seed = random(labelHash.length)
  const zeros = Buffer.alloc(
    Math.ceil(key.asymmetricKeyDetails!.modulusLength! / 8) - data.length - 2 * seed.length - 2,
  )
  const block = mask(hash, seed, Buffer.concat([labelHash, zeros, Buffer.of(1), data]))
  return publicEncrypt(
    { key, padding: constants.RSA_NO_PADDING },
    Buffer.concat([Buffer.of(0), mask(hash, block, seed), block]),
  )
}

/** RFC 8017, section 7.2.1. */
export function encryptPkcs1(key: KeyObject, data: Uint8Array, random: RandomBytes): Buffer {
  const sizeBytes = Math.ceil(key.asymmetricKeyDetails!.modulusLength! / 8)
  const padding = random(sizeBytes - data.length - 3).map((byte) => byte || 1)
  return publicEncrypt(
    { key, padding: constants.RSA_NO_PADDING },
    Buffer.concat([Buffer.of(0, 2), padding, Buffer.of(0), data]),
  )
}

export function isSeededCurve(name: string | undefined): boolean {
  return CURVES.some((curve) => curve.name === name)
}

function curveOf(wanted: string): (typeof CURVES)[number] {
  const curve = CURVES.find(({ crv, name }) => wanted === crv || wanted === name)
  if (curve === undefined) throw refusal(`generation of ${wanted} keys`, USE_A_FIXED_KEY)
  return curve
}

function randomPoint(
  { name, size, order }: (typeof CURVES)[number],
  random: RandomBytes,
): Record<'d' | 'x' | 'y', bigint> {
  const d = (toInteger(random(size)) % (order - 1n)) + 1n
  const exchange = createECDH(name)
  exchange.setPrivateKey(toBytes(d, size))
  const point = exchange.getPublicKey()
  return { d, x: toInteger(point.subarray(1, 1 + size)), y: toInteger(point.subarray(1 + size)) }
}

function rsaKey({ modulusLength: bits = 0, publicExponent = 65_537 }: KeyPairOptions, seed: string): KeyObject {
  const e = typeof publicExponent === 'number' ? BigInt(publicExponent) : toInteger(publicExponent)
  if (!(bits >= 512 && bits <= 8192) || e < 3n || e % 2n === 0n)
    throw refusal(`generation of an RSA key with ${bits} bits and exponent ${e}`, USE_A_FIXED_KEY)
  const [p, q] = [primeOf('shared', Math.ceil(bits / 2), e), primeOf(seed, Math.floor(bits / 2), e)]
  const d = inverse(e, (p - 1n) * (q - 1n))
  return fromJwk({ kty: 'RSA' }, { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) })
}

function primeOf(seed: string, bits: number, exponent: bigint): bigint {
  const name = `${seed} ${bits} ${exponent}`
  let prime = primes.get(name)
  if (prime === undefined) {
    const start = toInteger(mask('sha256', Buffer.from(name), Buffer.alloc(Math.ceil(bits / 8))))
    // With the top two bits set, the product of two primes has the full length.
    prime = BigInt.asUintN(bits, start) | (3n << BigInt(bits - 2)) | 1n
    while (inverse(exponent, prime - 1n) === 0n || !checkPrimeSync(prime)) prime += 2n
    primes.set(name, prime)
  }
  return prime
}

function fromJwk(fields: object, integers: Readonly<Record<string, bigint>>, size?: number): KeyObject {
  const encoded = Object.entries(integers).map(([name, value]) => [name, toBytes(value, size).toString('base64url')])
  return createPrivateKey({ format: 'jwk', key: { ...fields, ...Object.fromEntries(encoded) } })
}

/** XORs the data with the output of MGF1. */
function mask(hash: string, seed: Uint8Array, data: Uint8Array): Uint8Array {
  let stream = Buffer.alloc(0)
  for (let counter = 0n; stream.length < data.length; counter++)
    stream = Buffer.concat([stream, digest(hash, seed, toBytes(counter, 4))])
  return data.map((byte, index) => byte ^ stream[index]!)
}

function digest(hash: string, ...parts: readonly Uint8Array[]): Buffer {
  return createHash(hash).update(Buffer.concat(parts)).digest()
}

/** The modular inverse, or 0 if there is none. */
function inverse(value: bigint, modulus: bigint): bigint {
  let [a, b, x, y] = [value, modulus, 1n, 0n]
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y]
  return a === 1n ? (x + modulus) % modulus : 0n
}

function toInteger(bytes: Uint8Array): bigint {
  return BigInt(`0x0${Buffer.from(bytes).toString('hex')}`)
}

function toBytes(value: bigint, size = Math.ceil(value.toString(16).length / 2)): Buffer {
  return Buffer.from(value.toString(16).padStart(size * 2, '0'), 'hex')
}
