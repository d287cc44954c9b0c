/** Learns a database's password from its driver, since only the test may know it, as with Testcontainers. */
import crypto from 'node:crypto'
import { inputsHashedBy } from '../hashed-inputs.ts'
import { intercept } from '../native.ts'

type Bytes = string | ArrayBuffer | Uint8Array

const SCRAM_SALT = /,s=([\w+/=]+),i=\d/

/** By the salt that a server has sent, in base64. A user keeps its salt, so a driver may derive its key only once. */
const scramPasswords = new Map<string, string | undefined>()

function bufferOf(bytes: Bytes): Buffer {
  return Buffer.from(bytes as Uint8Array)
}

function noteDerivation(password: Bytes | undefined, salt: Bytes | undefined): void {
  if (scramPasswords.size === 0 || password === undefined || salt === undefined) return
  const key = bufferOf(salt).toString('base64')
  if (scramPasswords.has(key)) scramPasswords.set(key, bufferOf(password).toString())
}

/** In SCRAM, a driver derives a key from the password and the server's salt. Any other salt is the application's own. */
export function watchKeyDerivations(): void {
  for (const name of ['pbkdf2', 'pbkdf2Sync'])
    intercept(crypto, name, (proceed, [password, salt]) => {
      const result = proceed()
      noteDerivation(password, salt)
      return result
    })
  const subtle: object = Object.getPrototypeOf(crypto.webcrypto.subtle)
  const passwords = new WeakMap<object, Bytes>()
  intercept(subtle, 'importKey', (proceed, [, data, algorithm]) => {
    if (scramPasswords.size === 0 || (algorithm?.name ?? algorithm) !== 'PBKDF2') return proceed()
    return (proceed() as Promise<object>).then((key) => {
      passwords.set(key, data)
      return key
    })
  })
  intercept(subtle, 'deriveBits', (proceed, [algorithm, key]) => {
    noteDerivation(passwords.get(key), algorithm?.salt)
    return proceed()
  })
}

/** Call this with what a server sends during a login. If it is a challenge, the result gives the password afterwards. */
export function scramPasswordAfter(bytes: Buffer): (() => string | undefined) | undefined {
  const salt = SCRAM_SALT.exec(bytes.toString('latin1'))?.[1]
  if (salt === undefined) return undefined
  scramPasswords.set(salt, scramPasswords.get(salt))
  return () => scramPasswords.get(salt)
}

/** Every answer to MySQL's greeting begins with a hash of the password alone. An empty password is not hashed. */
export function passwordHashedBy(handleGreeting: () => void): string | undefined {
  return inputsHashedBy(handleGreeting)[0]?.toString()
}
