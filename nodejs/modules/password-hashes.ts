/**
 * Password hashes in plain JavaScript are slow on purpose, and all runs of a test derive the same few, because their
 * salts are seeded. These edits skip only the arithmetic. The checks, callbacks and pauses stay, and so does every trace.
 */
import { createHash } from 'node:crypto'
import { STEP } from './count-steps.ts'
import { DERIVED_KEYS } from './derived-keys.ts'
import { Recent } from './recent.ts'

type Step = (weight: number) => void

interface Expansion {
  readonly tables: readonly Int32Array[]
  readonly steps: number
}

const BCRYPTJS = /[\\/]node_modules[\\/]bcryptjs[\\/]/
const NOBLE_SCRYPT = /[\\/]node_modules[\\/]@noble[\\/]hashes[\\/](?:esm[\\/])?scrypt\.js$/

/** One round of bcrypt's key expansion, in a loop that counts `i` up to `rounds`. */
const BCRYPT_ROUND = /(i = i \+ 1;\s+)(_key\(b, P, S\);\s+_key\(salt, P, S\);)/
const SCRYPT_MIX = 'function BlockMix(input, ii, out, oi, r) {'
const SCRYPT_START = /const \{ N, r, p, dkLen, [\w, ]+\} = scryptInit\(password, salt, opts\);/g
const SCRYPT_END = /return (?=scryptOutput\(\w+, dkLen, B, V, tmp\);)/g
/** The synchronous and the asynchronous one. */
const SCRYPT_FUNCTIONS = 2

const expansions = new Recent<Expansion>()

/** Code that does not look as expected is left alone. Line numbers are preserved. */
export function withRememberedHashes(file: string, source: string): string {
  if (BCRYPTJS.test(file))
    return source.replace(
      BCRYPT_ROUND,
      `$1if (i === 1) ${STEP}.expand([b, salt, rounds], [P, S], function () { for (var n = 0; n < rounds; n++) { $2 } });`,
    )
  if (!NOBLE_SCRYPT.test(file) || !source.includes(SCRYPT_MIX)) return source
  if ([SCRYPT_START, SCRYPT_END].some((pattern) => source.match(pattern)?.length !== SCRYPT_FUNCTIONS)) return source
  // With r = 1, Node refuses a large N that this package accepts.
  return source
    .replace(SCRYPT_MIX, '$& if (r > 1) return;')
    .replaceAll(SCRYPT_START, `$& const petrelKey = r > 1 && ${STEP}.scrypt(password, salt, dkLen, { N, r, p });`)
    .replaceAll('for (let k = 0; k < blockSize32;', 'for (let k = r > 1 ? blockSize32 : 0; k < blockSize32;')
    .replaceAll(SCRYPT_END, 'return petrelKey ? Uint8Array.from(petrelKey) : ')
}

/** The step counter for a file, with what the edits of that file call. */
export function withHashFunctions(file: string, step: Step): Step {
  if (!BCRYPTJS.test(file) && !NOBLE_SCRYPT.test(file)) return step
  let steps = 0
  const counting: Step = (weight) => {
    steps += weight
    step(weight)
  }
  const expand = (inputs: unknown, tables: readonly Int32Array[], compute: () => void): void => {
    const before = steps
    const known = expansions.get(createHash('sha256').update(JSON.stringify(inputs)).digest('hex'), () => {
      compute()
      return { tables: tables.map((table) => Int32Array.from(table)), steps: steps - before }
    })
    for (const [index, table] of tables.entries()) table.set(known.tables[index]!)
    // A loop of hashes must count as endless whether or not they were remembered.
    counting(known.steps - (steps - before))
  }
  const scrypt = (password: unknown, salt: unknown, length: number, cost: object): Buffer =>
    DERIVED_KEYS.scryptSync(password, salt, length, { ...cost, maxmem: Number.MAX_SAFE_INTEGER })
  return Object.assign(counting, { expand, scrypt })
}
