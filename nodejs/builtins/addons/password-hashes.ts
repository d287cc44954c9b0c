import type crypto from 'node:crypto'
import { intercept } from '../../host/intercept.ts'
import type { AddonAdapter, AddonHost } from './adapter.ts'
import { bridge } from './bridge.ts'

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'
const BCRYPT_BASE64 = `./${BASE64.slice(0, -2)}`

/**
 * Adapters for password hashing packages. bcrypt and argon2 draw their salts in JavaScript, which is seeded. The Rust
 * packages would use real randomness, so they are passed a seeded salt.
 */
export const PASSWORD_HASHES: readonly AddonAdapter[] = [
  {
    matches: /\/node_modules\/bcrypt\/.*\.node$/,
    create: (host, path) =>
      bridge(host, path, { name: 'bcrypt', functions: /^(?:gen_salt|encrypt|compare|get_rounds)/, remembers: true }),
  },
  {
    matches: /\/node_modules\/argon2\/.*\.node$/,
    create: (host, path) => bridge(host, path, { name: 'argon2', functions: /^hash$/, remembers: true }),
  },
  {
    matches: /\/@node-rs\/argon2.*\.node$/,
    binaryPackage: '@node-rs/argon2-linux-x64-gnu',
    create(host, path) {
      const functions = /^(?:hash|hashRaw|verify|parseOptions)(?:Sync)?$/
      const addon = bridge(host, path, { name: '@node-rs/argon2', functions, remembers: true })
      for (const name of ['hash', 'hashSync', 'hashRaw', 'hashRawSync'])
        intercept(addon, name, (real, _self, [password, given]) => {
          const options = given as { readonly salt?: unknown } | undefined
          return real(password, { ...options, salt: options?.salt ?? saltOf(host) })
        })
      return addon
    },
  },
  {
    matches: /\/@node-rs\/bcrypt.*\.node$/,
    binaryPackage: '@node-rs/bcrypt-linux-x64-gnu',
    create(host, path) {
      const functions = /^(?:genSalt|hash|verify|parseOptions)(?:Sync)?$/
      const addon = bridge(host, path, { name: '@node-rs/bcrypt', functions, remembers: true })
      for (const name of ['hash', 'hashSync'])
        intercept(addon, name, (real, _self, [password, cost, salt, ...more]) =>
          real(password, cost, salt ?? saltOf(host), ...more),
        )
      const seeded = (salt: unknown): string => {
        const digits = Array.from(
          saltOf(host).toString('base64').slice(0, 22),
          (one) => BCRYPT_BASE64[BASE64.indexOf(one)],
        )
        return String(salt).replace(/[^$]{22}/, digits.join(''))
      }
      intercept(addon, 'genSaltSync', (real, _self, items) => seeded(real(...items)))
      intercept(addon, 'genSalt', (real, _self, items) => (real(...items) as Promise<string>).then(seeded))
      return addon
    },
  },
]

function saltOf(host: AddonHost): Buffer {
  return (host.builtin('crypto') as typeof crypto).randomBytes(16)
}
