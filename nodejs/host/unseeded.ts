/** Reports the few calls that get real random numbers, because they happen inside OpenSSL or Node and have no seeded version. */
import crypto from 'node:crypto'
import { running } from './current.ts'
import { intercept } from './intercept.ts'

export function reportUnseeded(what: string): void {
  running?.notice('stated limit', `got real random numbers for ${what}, so runs with the same seed can differ.`)
}

/** Watches the classes that programs share with Node, and the functions that only an inline client can reach. */
export function watchUnseededCalls(): void {
  const watch = (owner: object, name: string, what: string, isRandom = (_options: unknown): boolean => true): void =>
    intercept(owner, name, (real, self, items) => {
      if (isRandom(items[0])) reportUnseeded(what)
      return Reflect.apply(real, self, items)
    })
  for (const { prototype } of [crypto.DiffieHellman, crypto.DiffieHellmanGroup])
    watch(prototype, 'generateKeys', 'a Diffie-Hellman key')
  for (const name of ['encapsulate', 'generatePrimeSync']) watch(crypto, name, `crypto.${name}`)
  watch(URL, 'createObjectURL', 'URL.createObjectURL')
  // The class of private keys is not exported.
  const privateKeys = Object.getPrototypeOf(crypto.generateKeyPairSync('ed25519').privateKey) as object
  watch(privateKeys, 'export', 'the salt of an encrypted private key', (options) => Boolean(Object(options).cipher))
}
