import { createHash, createHmac } from 'node:crypto'

const ALGORITHMS = ['md5', 'sha1', 'sha256', 'sha512']
const ENCODINGS = ['hex', 'base64', 'base64url'] as const

/** The forms in which a service stores a token that it must not be able to read, always in the same order. */
export function digestsOf(value: string, key?: string): string[] {
  return ALGORITHMS.flatMap((algorithm) => {
    const digest = (key === undefined ? createHash(algorithm) : createHmac(algorithm, key)).update(value).digest()
    return [...ENCODINGS.map((encoding) => digest.toString(encoding)), `\\x${digest.toString('hex')}`]
  })
}
