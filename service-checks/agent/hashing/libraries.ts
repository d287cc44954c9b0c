/** Makes the password libraries quick in trials. A hash of bcrypt or argon2 names its cost, so a cheap one is valid too. */
import { type Arguments, intercept } from '../native.ts'
import { isInTrial } from '../state.ts'
import { runNobleScrypt } from './key-derivations.ts'
import { callOrRecall, type Proceed } from './remembered.ts'

type Shortcut = (name: string, proceed: Proceed, parameters: Arguments) => unknown

const MIN_BCRYPT_ROUNDS = 4
/** The lowest argon2 costs that all versions of both argon2 libraries accept. */
const CHEAPEST_ARGON2 = { memoryCost: 2048, timeCost: 2, parallelism: 1 }

/**
 * True once the application has read the cost of a hash. An application that reads the cost of a hash would take
 * another path for a cheap one.
 */
let isCostRead = false

function mayLowerCost(): boolean {
  return isInTrial() && !isCostRead
}

const readCost: Shortcut = (_name, proceed) => {
  isCostRead = true
  return proceed()
}

const drawBcryptSalt: Shortcut = (_name, proceed, [rounds = MIN_BCRYPT_ROUNDS, ...rest]) =>
  mayLowerCost() && typeof rounds === 'number' ? proceed([MIN_BCRYPT_ROUNDS, ...rest]) : proceed()

const hashWithBcrypt: Shortcut = (name, proceed, parameters) => {
  const [password, cost, ...rest] = parameters
  if (typeof cost === 'string') return callOrRecall(name, proceed, parameters)
  const drawsSalt = typeof cost === 'number' && rest.every((one) => typeof one === 'function')
  return mayLowerCost() && drawsSalt ? proceed([password, MIN_BCRYPT_ROUNDS, ...rest]) : proceed()
}

const hashWithArgon2: Shortcut = (name, proceed, parameters) => {
  const [password, options, ...rest] = parameters
  if (options?.salt) return callOrRecall(name, proceed, parameters)
  return mayLowerCost() ? proceed([password, { ...options, ...CHEAPEST_ARGON2 }, ...rest]) : proceed()
}

const COMPARISONS = { compare: callOrRecall, compareSync: callOrRecall, verify: callOrRecall, verifySync: callOrRecall }
const COST_READERS = { getRounds: readCost, needsRehash: readCost, parseOptions: readCost }

const SHORTCUTS = {
  bcrypt: {
    ...COMPARISONS,
    ...COST_READERS,
    genSalt: drawBcryptSalt,
    genSaltSync: drawBcryptSalt,
    hash: hashWithBcrypt,
    hashSync: hashWithBcrypt,
  },
  argon2: { ...COMPARISONS, ...COST_READERS, hash: hashWithArgon2, hashSync: hashWithArgon2 },
  'noble scrypt': { scrypt: runNobleScrypt, scryptAsync: runNobleScrypt },
} satisfies Record<string, Record<string, Shortcut>>

export type HashingLibrary = keyof typeof SHORTCUTS

/** Replaces the functions of a password library. */
export function watchHashing(library: HashingLibrary, exports: { readonly default?: object }): void {
  for (const functions of new Set([exports, exports.default ?? exports]))
    for (const [name, shortcut] of Object.entries(SHORTCUTS[library])) {
      const { writable, set } = Object.getOwnPropertyDescriptor(functions, name) ?? {}
      if (writable === true || set !== undefined)
        intercept(functions, name, (proceed, parameters) => shortcut(`${library} ${name}`, proceed, parameters))
    }
}
