/** JSON Web Tokens with the algorithms whose signatures are deterministic, as everything in a simulation must be. */
import { createHmac, sign } from 'node:crypto'
import type { Row, TokenRecipe } from './journey.ts'
import { isObject, parseJson } from './leaves.ts'

export const JWT = /eyJ[\w-]+\.[\w-]+\.[\w-]*/g
export const JWT_ALGORITHM = /^(HS|RS)(256|384|512)$/

export function decodeJwt(token: string): Omit<TokenRecipe, 'key'> | undefined {
  const parts = token.split('.')
  if (parts.length !== 3) return undefined
  const [header, claims] = parts.slice(0, 2).map((part) => parseJson(Buffer.from(part, 'base64url').toString()))
  return isObject(header) && isObject(claims) && JWT_ALGORITHM.test(String(header['alg']))
    ? { header, claims }
    : undefined
}

/** Undefined if the algorithm needs a private key, and this is none. */
function signatureOf(header: Row, content: string, key: string): string | undefined {
  const [, family, bits] = JWT_ALGORITHM.exec(String(header['alg']))!
  if (family === 'HS') return createHmac(`sha${bits}`, key).update(content).digest('base64url')
  // Variables often hold a PEM file with escaped line breaks, or in base64.
  const pem = [key.replaceAll('\\n', '\n'), Buffer.from(key, 'base64').toString()].find((text) =>
    text.includes('PRIVATE KEY-----'),
  )
  try {
    return pem && sign(`sha${bits}`, Buffer.from(content), pem).toString('base64url')
  } catch {
    return undefined
  }
}

/** A key that does not suit the algorithm gives a token without a signature, which a service refuses. */
export function signJwt(header: Row, claims: Row, key: string): string {
  const content = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${content}.${signatureOf(header, content, key) ?? ''}`
}

export function isSignedWith(token: string, header: Row, key: string): boolean {
  const end = token.lastIndexOf('.')
  return signatureOf(header, token.slice(0, end), key) === token.slice(end + 1)
}
