import { randomBytes, scrypt, type ScryptOptions, timingSafeEqual } from 'node:crypto'

/** 32 MiB and about a tenth of a second for each guess. */
const COST = { N: 2 ** 15, r: 8, p: 1 }
const SALT_BYTES = 16
const HASH_BYTES = 32
/** The memory limit for scrypt. It leaves room to verify hashes made with a higher cost. */
const MAX_MEMORY_BYTES = 256 * 1024 * 1024

export const MIN_PASSWORD_LENGTH = 8
const MAX_LENGTH = 1_024

/** Returns why a new password is unacceptable, or undefined. */
export function passwordProblem(password: string): string | undefined {
  const { length } = [...password]
  return length < MIN_PASSWORD_LENGTH || length > MAX_LENGTH
    ? `a password must have ${MIN_PASSWORD_LENGTH} to ${MAX_LENGTH} characters`
    : undefined
}

/** Returns the hash to store, as `scrypt$N$r$p$salt$hash`. */
export async function hashPassword(password: string): Promise<string> {
  const salt = randomBytes(SALT_BYTES)
  return formatHash(salt, await derive(password, salt, COST))
}

function formatHash(salt: Buffer, hash: Buffer): string {
  const { N, r, p } = COST
  return ['scrypt', N, r, p, salt.toString('base64url'), hash.toString('base64url')].join('$')
}

/** A random hash that no password matches. */
const DUMMY_HASH = formatHash(randomBytes(SALT_BYTES), randomBytes(HASH_BYTES))

/**
 * Verifies a password. Takes equally long without a stored hash, so that timing does not reveal which accounts exist.
 */
export async function isPassword(password: string, stored: string = DUMMY_HASH): Promise<boolean> {
  const [method, N, r, p, salt = '', hash = ''] = stored.split('$')
  if (method !== 'scrypt') throw new Error('the stored password hash has an unknown format')
  const expected = Buffer.from(hash, 'base64url')
  const cost = { N: Number(N), r: Number(r), p: Number(p) }
  const found = await derive(password, Buffer.from(salt, 'base64url'), cost)
  return expected.length === found.length && timingSafeEqual(expected, found)
}

/** Normalizes the password first, because keyboards may encode the same letters differently. */
function derive(password: string, salt: Buffer, cost: ScryptOptions): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(password.normalize('NFC'), salt, HASH_BYTES, { ...cost, maxmem: MAX_MEMORY_BYTES }, (error, hash) =>
      error === null ? resolve(hash) : reject(error),
    )
  })
}
