/** Signatures, encryption and key exchange. Node validates and performs each call, and a random result is then replaced. */
import real, { constants, type KeyObject } from 'node:crypto'
import { isCryptoKey, isKeyObject } from 'node:util/types'
import { reportUnseeded } from '../../host/unseeded.ts'
import type { Later } from '../later.ts'
import { encryptOaep, encryptPkcs1, isSeededCurve, type RandomBytes, signEcdsa, signPss } from './seeded-keys.ts'
import { keyObjectOf, viewOf } from './subtle.ts'

type Data = string | Uint8Array
/** A key in any form that Node accepts. Only an object around it has options. */
type KeyInput = real.SignPrivateKeyInput & { oaepHash?: string; oaepLabel?: Data; encoding?: BufferEncoding }

/** The keys whose signatures use no random numbers, unless RSA has PSS padding. */
const DETERMINISTIC_KEYS = new Set<string | undefined>(['rsa', 'ed25519', 'ed448'])

export function publicKeyFunctions(later: Later, random: RandomBytes): object {
  const sign = (hash: string | null | undefined, data: Uint8Array, key: KeyInput): Buffer => {
    const signature = real.sign(hash, data, key)
    return seededSignature(hash ?? 'sha256', bytesOf(data), key, random) ?? signature
  }
  const createSign = (hash: string, options?: object): object =>
    withSeededSignature(real.createSign(hash, options), hash, random)
  const createECDH = (curve: string): object => {
    const exchange = real.createECDH(curve)
    const generateKeys = (...format: []): Buffer => {
      const coordinateBytes = (real.ECDH.prototype.generateKeys.call(exchange, undefined!).length - 1) / 2
      // One byte less than a coordinate is below the order of the curve.
      exchange.setPrivateKey(random(coordinateBytes - 1))
      return exchange.getPublicKey(...format)
    }
    return Object.assign(exchange, { generateKeys })
  }
  return {
    sign: later.maybe(sign, 'crypto.sign'),
    createSign,
    Sign: createdBy(real.Sign, createSign),
    createECDH,
    ECDH: createdBy(real.ECDH, createECDH),
    publicEncrypt: (key: KeyInput, data: Uint8Array) => publicEncrypt(key, data, random),
  }
}

/** Node's classes can be called with or without `new`. */
function createdBy(original: object, create: (name: string) => object): object {
  return new Proxy(original, {
    apply: (_target, _self, items: [string]) => create(...items),
    construct: (_target, items: [string]) => create(...items),
  })
}

function bytesOf(data: Data, encoding?: BufferEncoding): Uint8Array {
  return typeof data === 'string' ? Buffer.from(data, encoding) : viewOf(data)
}

function keyOf(input: KeyInput, parse: (input: never) => KeyObject): KeyObject {
  const key: unknown = input.key ?? input
  if (isKeyObject(key)) return key
  return isCryptoKey(key) ? keyObjectOf(key) : parse(input as never)
}

function withSeededSignature(signer: real.Sign, hash: string, random: RandomBytes): real.Sign {
  const chunks: Buffer[] = []
  const [update, sign] = [signer.update.bind(signer), signer.sign.bind(signer)]
  return Object.assign(signer, {
    update: (data: string, encoding: BufferEncoding) => {
      update(data, encoding)
      chunks.push(Buffer.from(bytesOf(data, encoding)))
      return signer
    },
    sign: (key: KeyInput, encoding?: BufferEncoding | 'buffer') => {
      const unseeded = sign(key)
      const signature = seededSignature(hash, Buffer.concat(chunks), key, random) ?? unseeded
      return encoding && encoding !== 'buffer' ? signature.toString(encoding) : signature
    },
  })
}

/** Undefined if Node's signature is to be used. */
function seededSignature(hash: string, data: Uint8Array, input: KeyInput, random: RandomBytes): Buffer | undefined {
  const key = keyOf(input, real.createPrivateKey)
  const { asymmetricKeyType: type } = key
  const { namedCurve, modulusLength = 0 } = key.asymmetricKeyDetails ?? {}
  if (isSeededCurve(namedCurve)) {
    const signature = signEcdsa(key, hash, data, random)
    return input.dsaEncoding === 'ieee-p1363' ? signature : inDer(signature)
  }
  if (type === 'rsa' && input.padding === constants.RSA_PKCS1_PSS_PADDING) {
    const { saltLength = constants.RSA_PSS_SALTLEN_MAX_SIGN } = input
    const digestBytes = real.createHash(hash).digest().length
    const maxSaltBytes = Math.ceil((modulusLength - 1) / 8) - digestBytes - 2
    const impliedBytes = saltLength === constants.RSA_PSS_SALTLEN_DIGEST ? digestBytes : maxSaltBytes
    return signPss(key, hash, data, random(saltLength >= 0 ? saltLength : impliedBytes))
  }
  if (!DETERMINISTIC_KEYS.has(type)) reportUnseeded(`a signature with ${namedCurve ?? type}`)
  return undefined
}

/** Encodes the two halves of an ECDSA signature as a sequence of two integers (RFC 3279, section 2.2.3). */
function inDer(signature: Buffer): Buffer {
  const [integerTag, sequenceTag, oneLengthByte, highBit] = [0x02, 0x30, 0x81, 0x80]
  const half = signature.length / 2
  const content = [signature.subarray(0, half), signature.subarray(half)].flatMap((padded) => {
    const digits = [...padded.subarray(padded.findIndex((byte) => byte !== 0))]
    const positive = digits[0]! >= highBit ? [0, ...digits] : digits
    return [integerTag, positive.length, ...positive]
  })
  const length = content.length >= highBit ? [oneLengthByte, content.length] : [content.length]
  return Buffer.from([sequenceTag, ...length, ...content])
}

function publicEncrypt(input: KeyInput, data: Uint8Array, random: RandomBytes): Buffer {
  const encrypted = real.publicEncrypt(input, data)
  const { padding, oaepHash = 'sha1', oaepLabel = '', encoding } = input
  if (padding === constants.RSA_NO_PADDING) return encrypted
  const key = keyOf(input, real.createPublicKey)
  if (padding === constants.RSA_PKCS1_PADDING) return encryptPkcs1(key, bytesOf(data, encoding), random)
  return encryptOaep(key, oaepHash, bytesOf(data, encoding), bytesOf(oaepLabel, encoding), random)
}
