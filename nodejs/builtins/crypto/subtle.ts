import real, { createHash, createPublicKey, type KeyObject, type webcrypto } from 'node:crypto'
import { adopt } from '../../host/realm/adopt.ts'
import { reportUnseeded } from '../../host/unseeded.ts'
import type { Later } from '../later.ts'
import { refused } from '../refused.ts'
import { callSubtle } from './blocking-subtle.ts'
import { encryptOaep, type KeyPairOptions, type RandomBytes, signEcdsa, signPss } from './seeded-keys.ts'

type Key = webcrypto.CryptoKey
type Bytes = ArrayBufferView | ArrayBuffer
type Named = string | { readonly name: string }
type Algorithm = Named & KeyPairOptions & { readonly hash: Named; readonly saltLength: number; readonly label?: Bytes }
export type NewPrivateKey = (type: string, options: KeyPairOptions) => KeyObject

const DIGESTS = new Set(['SHA-1', 'SHA-256', 'SHA-384', 'SHA-512'])
const DETERMINISTIC = [
  'decrypt',
  'deriveBits',
  'deriveKey',
  'exportKey',
  'getPublicKey',
  'importKey',
  'unwrapKey',
  'verify',
]

/** `crypto.subtle`. Node validates and performs each call; a result that is random is then replaced by a seeded one. */
export function subtleOf(later: Later, random: RandomBytes, newPrivateKey: NewPrivateKey): object {
  const oaep = ({ label }: Algorithm, key: Key, data: Bytes): ArrayBuffer =>
    copyOf(encryptOaep(keyObjectOf(key), hashOf(key), viewOf(data), viewOf(label ?? Buffer.alloc(0)), random))
  const methods: Readonly<Record<string, (...items: never[]) => unknown>> = {
    ...Object.fromEntries(DETERMINISTIC.map((name) => [name, (...items: unknown[]) => callSubtle(name, ...items)])),
    digest: (algorithm: Named, data: Bytes) =>
      DIGESTS.has(nameOf(algorithm)) && ArrayBuffer.isView(data)
        ? copyOf(createHash(nameOf(algorithm)).update(viewOf(data)).digest())
        : callSubtle('digest', algorithm, data),
    sign: (algorithm: Algorithm, key: Key, data: Bytes) => {
      const signature = callSubtle('sign', algorithm, key, data)
      if (key.algorithm.name === 'ECDSA')
        return copyOf(signEcdsa(keyObjectOf(key), nameOf(algorithm.hash), viewOf(data), random))
      if (key.algorithm.name.startsWith('ML-DSA')) reportUnseeded(`a signature with ${key.algorithm.name}`)
      if (key.algorithm.name !== 'RSA-PSS') return signature
      return copyOf(signPss(keyObjectOf(key), hashOf(key), viewOf(data), random(algorithm.saltLength)))
    },
    encrypt: (algorithm: Algorithm, key: Key, data: Bytes) => {
      const encrypted = callSubtle('encrypt', algorithm, key, data)
      return key.algorithm.name === 'RSA-OAEP' ? oaep(algorithm, key, data) : encrypted
    },
    wrapKey: (format: string, key: Key, wrappingKey: Key, algorithm: Algorithm) => {
      const wrapped = callSubtle('wrapKey', format, key, wrappingKey, algorithm)
      if (wrappingKey.algorithm.name !== 'RSA-OAEP') return wrapped
      const exported = callSubtle<Bytes>('exportKey', format, key)
      return oaep(algorithm, wrappingKey, format === 'jwk' ? Buffer.from(JSON.stringify(exported)) : exported)
    },
    generateKey: (algorithm: Algorithm, ...items: unknown[]) => {
      const isRsa = nameOf(algorithm).startsWith('RSA')
      const cheap =
        isRsa && algorithm.modulusLength! > 512 ? { ...(algorithm as object), modulusLength: 512 } : algorithm
      const model = callSubtle<Key | webcrypto.CryptoKeyPair>('generateKey', cheap, ...items)
      const like = (key: Key, format: string, data: Buffer): Key =>
        callSubtle('importKey', format, data, key.algorithm, key.extractable, key.usages)
      if (!('privateKey' in model)) return like(model, 'raw', random(keyObjectOf(model).symmetricKeySize!))
      const key = newPrivateKey(isRsa ? 'rsa' : nameOf(algorithm).toLowerCase(), algorithm)
      return {
        publicKey: like(model.publicKey, 'spki', createPublicKey(key).export({ type: 'spki', format: 'der' })),
        privateKey: like(model.privateKey, 'pkcs8', key.export({ type: 'pkcs8', format: 'der' })),
      }
    },
  }
  const prototype = Object.getPrototypeOf(real.subtle) as object
  const subtle = Object.create(prototype) as Record<string, unknown>
  for (const name of Object.keys(prototype)) {
    const method = methods[name] ?? refused(`crypto.subtle.${name}`, 'Petrel does not simulate it yet.')
    subtle[name] = async (...items: never[]): Promise<unknown> => {
      const result = method(...items)
      const settlesAtOnce = later.program.spec.isTab === true && !isSlowInChromium(name, items[0])
      if (!settlesAtOnce) await new Promise<void>((resolve) => later.complete(`crypto.subtle.${name}`, resolve))
      return adopt(result)
    }
  }
  return subtle
}

/** Chromium gives only these calls to another thread. It settles the others within the task, whatever their size. */
function isSlowInChromium(method: string, algorithm: Named | undefined): boolean {
  if (method === 'generateKey') return nameOf(algorithm).startsWith('RSA')
  return method.startsWith('derive') && nameOf(algorithm) === 'PBKDF2'
}

/** Converts a key to a `KeyObject`, suppressing Node 26's warning about non-extractable keys. */
export function keyObjectOf(key: Key): KeyObject {
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return real.KeyObject.from(key)
  } finally {
    process.emitWarning = emitWarning
  }
}

function nameOf(algorithm: Named | undefined): string {
  return String(typeof algorithm === 'string' ? algorithm : algorithm?.name).toUpperCase()
}

function hashOf({ algorithm }: Key): string {
  return (algorithm as webcrypto.RsaHashedKeyAlgorithm).hash.name
}

export function viewOf(data: Bytes): Uint8Array {
  return ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : new Uint8Array(data)
}

function copyOf(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer
}
