/**
 * Makes scrypt and PBKDF2 cheap for the salts that trials have drawn. Their results do not say their cost, so any other
 * salt keeps it: a stored hash must still match.
 */
import crypto from 'node:crypto'
import { type Arguments, intercept } from '../native.ts'
import { isInTrial } from '../state.ts'
import { callOrRecall, type Proceed, toBytes } from './remembered.ts'

/**
 * The sizes of random values that count as salts. A shorter value could equal a stored salt by chance, and a longer one
 * is a pool for many callers.
 */
const MIN_SALT_BYTES = 8
const MAX_SALT_BYTES = 128
const SPELLINGS = ['latin1', 'hex', 'base64', 'base64url'] as const
const CHEAPEST_SCRYPT = { N: 2, r: 1, p: 1 }

const trialSalts = new Set<string>()

function noteRandomBytes(value: unknown): unknown {
  const bytes = toBytes(value)
  if (bytes !== undefined && bytes.length >= MIN_SALT_BYTES && bytes.length <= MAX_SALT_BYTES)
    for (const spelling of SPELLINGS) trialSalts.add(bytes.toString(spelling))
  return value
}

function isTrialSalt(salt: unknown): boolean {
  return trialSalts.size > 0 && trialSalts.has(toBytes(salt)?.toString('latin1') ?? String(salt))
}

/**
 * Forgets the salts that trials have drawn. Call this at the end of a check, when the rows with those salts are gone.
 */
export function forgetTrialSalts(): void {
  trialSalts.clear()
}

export function shortenKeyDerivations(): void {
  intercept(crypto, 'randomBytes', (proceed, [size, callback]) => {
    if (!isInTrial()) return proceed()
    if (typeof callback !== 'function') return noteRandomBytes(proceed())
    return proceed([size, (error: unknown, bytes: unknown) => callback(error, noteRandomBytes(bytes))])
  })
  intercept(Object.getPrototypeOf(crypto.webcrypto), 'getRandomValues', (proceed) =>
    isInTrial() ? noteRandomBytes(proceed()) : proceed(),
  )
  for (const name of ['pbkdf2', 'pbkdf2Sync'])
    intercept(crypto, name, (proceed, parameters) => {
      const [password, salt, _iterations, ...rest] = parameters
      return isTrialSalt(salt) ? proceed([password, salt, 1, ...rest]) : callOrRecall(name, proceed, parameters)
    })
  for (const name of ['scrypt', 'scryptSync'])
    intercept(crypto, name, (proceed, parameters) => {
      const [password, salt, length] = parameters
      if (!isTrialSalt(salt)) return callOrRecall(name, proceed, parameters)
      return proceed([password, salt, length, CHEAPEST_SCRYPT, parameters.at(-1)])
    })
  for (const name of ['deriveBits', 'deriveKey'])
    intercept(Object.getPrototypeOf(crypto.webcrypto.subtle), name, (proceed, [algorithm, ...rest]) =>
      isTrialSalt(algorithm?.salt) ? proceed([{ ...algorithm, iterations: 1 }, ...rest]) : proceed(),
    )
}

export function runNobleScrypt(name: string, proceed: Proceed, parameters: Arguments): unknown {
  const [password, salt, options] = parameters
  if (!isTrialSalt(salt)) return callOrRecall(name, proceed, parameters)
  return proceed([password, salt, { ...options, ...CHEAPEST_SCRYPT }])
}
