/**
 * The hashes of the package scrypt-kdf, which Medusa uses, are the header of a file that the scrypt utility has
 * encrypted. They hold a signature instead of the derived key.
 */
import { createHmac, scryptSync } from 'node:crypto'
import type { PasswordHasher } from '../../service-checks/journeys/import/secrets/password-hashes.ts'

/** This matches 96 bytes in base64 that begin with "scrypt". */
const HASH = /^c2NyeXB0[A-Za-z\d+/]{120}$/
const OFFSETS = { logCost: 7, blockSize: 8, parallelization: 12, salt: 16, checksum: 48, signature: 64 }
const KEY_BYTES = 64
const MAX_MEMORY_BYTES = 2 ** 29

/** Returns the hash of a password with the parameters and the salt of `hash`, or undefined if those are invalid. */
function hashLike(hash: string, password: string): string | undefined {
  const header = Buffer.from(hash, 'base64').subarray(0, OFFSETS.signature)
  const options = {
    cost: 2 ** header[OFFSETS.logCost]!,
    blockSize: header.readUInt32BE(OFFSETS.blockSize),
    parallelization: header.readUInt32BE(OFFSETS.parallelization),
    maxmem: MAX_MEMORY_BYTES,
  }
  try {
    const key = scryptSync(password, header.subarray(OFFSETS.salt, OFFSETS.checksum), KEY_BYTES, options)
    const signer = createHmac('sha256', key.subarray(KEY_BYTES / 2))
    return Buffer.concat([header, signer.update(header).digest()]).toString('base64')
  } catch {
    return undefined
  }
}

export const SCRYPT_FILE_HASHER: PasswordHasher = {
  recognises: (hash) => HASH.test(hash),
  matches: async (hash, password) => hashLike(hash, password) === hash,
  rehash: async (hash, password) => hashLike(hash, password)!,
}
