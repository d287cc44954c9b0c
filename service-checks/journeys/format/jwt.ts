/** JSON Web Tokens with the algorithms whose signatures are deterministic, as everything in a simulation must be. */
import { createHmac, sign } from 'node:crypto'
import type { KeyEncoding, Row, TokenRecipe } from './journey.ts'
import { parseJson } from './leaves.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export const JWT = /eyJ[\w-]+\.[\w-]+\.[\w-]*/g
export const JWT_ALGORITHM = /^(?:(HS|RS)(256|384|512)|EdDSA|Ed25519)$/

/** The prefix that Standard Webhooks puts before a key in base64. */
const KEY_PREFIX = /^whsec_/

export function keyBytes(key: string, encoding: KeyEncoding | undefined): Buffer {
  return encoding === undefined ? Buffer.from(key) : Buffer.from(key.replace(KEY_PREFIX, ''), encoding)
}

export function decodeJwt(token: string): Pick<TokenRecipe, 'header' | 'claims'> | undefined {
  const parts = token.split('.')
  if (parts.length !== 3) return undefined
  const [header, claims] = parts.slice(0, 2).map((part) => parseJson(Buffer.from(part, 'base64url').toString()))
  return isRecord(header) && isRecord(claims) && JWT_ALGORITHM.test(String(header['alg']))
    ? { header, claims }
    : undefined
}

/** Undefined if the algorithm needs a private key, and this is none. */
function signatureOf(header: Row, content: string, key: string, encoding?: KeyEncoding): string | undefined {
  const [, family, bits] = JWT_ALGORITHM.exec(String(header['alg']))!
  if (family === 'HS') return createHmac(`sha${bits}`, keyBytes(key, encoding)).update(content).digest('base64url')
  // Variables often hold a PEM file with escaped line breaks, or in base64.
  const pem = [key.replaceAll('\\n', '\n'), Buffer.from(key, 'base64').toString()].find((text) =>
    text.includes('PRIVATE KEY-----'),
  )
  try {
    return pem && sign(family === 'RS' ? `sha${bits}` : null, Buffer.from(content), pem).toString('base64url')
  } catch {
    return undefined
  }
}

/** A key that does not suit the algorithm gives a token without a signature, which a service refuses. */
export function signJwt(header: Row, claims: Row, key: string, encoding?: KeyEncoding): string {
  const content = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${content}.${signatureOf(header, content, key, encoding) ?? ''}`
}

export function isSignedWith(token: string, header: Row, key: string, encoding?: KeyEncoding): boolean {
  const end = token.lastIndexOf('.')
  return signatureOf(header, token.slice(0, end), key, encoding) === token.slice(end + 1)
}
