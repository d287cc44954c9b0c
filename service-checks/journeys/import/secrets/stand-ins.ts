/** Makes values that validation and a column's type treat like the originals. */
import { createHash } from 'node:crypto'
import { PROVIDER_PREFIX } from '../../../../sim/secrets/policy.ts'
import { IS_UUID, looksRandom } from './opaque.ts'

/** They lack the characters that base32 lacks, and those that are easily confused. */
const ALPHABETS = [
  [/\p{Ll}|\p{Lo}/u, 'abcdefghijkmnpqrstuvwxyz'],
  [/\p{Lu}/u, 'ABCDEFGHJKLMNPQRSTUVWXYZ'],
  [/\d/, '234567'],
] as const
/** Says which kind of key, or of bytes, follows. A signature alone makes a JSON Web Token a credential. */
const FIXED_START = new RegExp(
  `^(?:${PROVIDER_PREFIX.source}|\\\\x|0x(?=[\\dA-Fa-f]+$)|eyJ[\\w-]+\\.[\\w-]+\\.(?=.)|[a-z]{1,8}:(?=.{4}))`,
)
/** Such as `api_` and `pat-eu-`. */
const WORDS_AT_START = /^(?:(?:[a-z]{1,8}|[A-Z]{1,8})[_-])+/
/** Escapes and the frame of a PEM file stay, like all punctuation. */
const ESCAPE_OR_CHARACTER = /(%[\dA-Fa-f]{2}|\\u[\dA-Fa-f]{4}|\\.|-----[A-Z ]+-----)|[\p{L}\p{N}]/gu
/** The positions of the version and the variant. */
const FIXED_IN_UUID = new Set([14, 19])

type Pick = (alphabet: string, at: number) => string

function pickerFor(name: string, length: number): Pick {
  const bytes = createHash('shake256', { outputLength: length }).update(name).digest()
  return (alphabet, at) => alphabet[bytes[at]! % alphabet.length]!
}

/** It has the same length and the same kinds of characters, which is all that it tells about the password. */
function forPassword(password: string, pick: Pick): string {
  const used = [...ALPHABETS, [/[^\p{L}\d]/u, '!@'] as const].filter(([kind]) => kind.test(password))
  const alphabets = used.length === 0 ? [ALPHABETS[0][1]] : used.map(([, alphabet]) => alphabet)
  return Array.from({ length: password.length }, (_, at) => pick(alphabets[at % alphabets.length]!, at)).join('')
}

function forToken(token: string, pick: Pick): string {
  const words = WORDS_AT_START.exec(token)?.[0] ?? ''
  const isUuid = IS_UUID.test(token)
  const start = isUuid ? '' : (FIXED_START.exec(token)?.[0] ?? (looksRandom(token.slice(words.length)) ? words : ''))
  const rest = token.slice(start.length)
  const isHexadecimal = /^(?:[\da-f-]{8,}|[\dA-F-]{8,})$/.test(rest) && /[a-f]/i.test(rest)
  const hexadecimal = /[A-F]/.test(rest) ? '0123456789ABCDEF' : '0123456789abcdef'
  const replaced = rest.replaceAll(ESCAPE_OR_CHARACTER, (character, escape: string | undefined, at: number) => {
    if (escape !== undefined || (isUuid && FIXED_IN_UUID.has(at))) return character
    // A number must not grow out of the range of its column.
    if (at === 0 && /^\d{5,}$/.test(token)) return '1'
    return pick(isHexadecimal ? hexadecimal : (ALPHABETS.find(([kind]) => kind.test(character)) ?? ALPHABETS[0])[1], at)
  })
  return start + replaced
}

/** Short values have few stand-ins, so there may be no unused one. */
const MAX_TRIES = 50

/** It depends on the name and on the form of the value only. `taken` keeps the values of a unique column apart. */
export function standInFor(value: string, isPassword: boolean, name: string, taken: Set<string>): string {
  const make = isPassword && !/^(?:\\x|\d+$)/.test(value) ? forPassword : forToken
  let standIn = value
  for (let tries = 0; tries < MAX_TRIES && (standIn === value || taken.has(standIn)); tries++)
    standIn = make(value, pickerFor(`${name} ${tries}`, value.length))
  taken.add(standIn)
  return standIn
}

/** The domain stays, because a service may check it. Addresses are often stored in lower case, so the new name is too. */
export function standInForAddress(address: string, name: string, taken: Set<string>): string {
  const at = address.indexOf('@')
  const domain = address.slice(at)
  for (let tries = 0; ; tries++) {
    // A short name has few stand-ins, so it grows until one is unused.
    const length = at + Math.floor(tries / MAX_TRIES)
    const standIn = forPassword('a'.repeat(length), pickerFor(`${name} ${tries}`, length)) + domain
    if (standIn === address || taken.has(standIn)) continue
    taken.add(standIn)
    return standIn
  }
}

/** The algorithm and its parameters stay, and so does the last character of each part, which may hold padding bits. */
export function standInForHash(hash: string, name: string): string {
  const pick = pickerFor(name, hash.length)
  return hash.replaceAll(/(?<=^|[$:x])[\w+/.-]{15,}(?=[\w+/.-])/g, (part, start: number) => {
    const hexadecimal = /[A-F]/.test(part) ? '0123456789ABCDEF' : '0123456789abcdef'
    const alphabet = /^[\da-f]+$/i.test(part) ? hexadecimal : ALPHABETS[0][1]
    return Array.from(part, (character, at) => (character === '.' ? character : pick(alphabet, start + at))).join('')
  })
}
