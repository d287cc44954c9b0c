/** Recognises credentials by where they are and by how they look. A false alarm costs only a stand-in. */
import { createHash } from 'node:crypto'
import { isSecretName } from '../../../reports/activity/secrets.ts'
import { JWT } from '../format/jwt.ts'
import { type Leaf, percentDecoded, type Place } from '../format/leaves.ts'

export interface Credential {
  readonly value: string
  readonly isPassword: boolean
}

/** `at` is its position in the value that holds it. */
export interface FoundCredential extends Credential {
  readonly at: number
}

export const PASSWORD_NAME = /pass(?:word|wd|phrase)|pwd|(?:^|[-_])(?:pass|pin|pw)$/i
/** These names also hold harmless data, so their values must be long and have a digit. */
const POSSIBLE_SECRET_NAME = /(?:key|sid|session|csrf|xsrf|sig|otp|bearer)$/i
/** A shorter value of a field such as `token` may be a symbol, such as that of a currency. */
export const MIN_TOKEN_LENGTH = 8
/** These names hold nothing but credentials, so a short value is one too. */
const CERTAIN_NAME =
  /(?:secret|jwt|session[-_]?id|(?:api|access|auth|private|secret|subscription)[-_]?key|(?:access|refresh|api|auth)[-_]?token)$/i
/** Anything shorter is a flag, a count or a row's number. */
const MIN_SHORT_LENGTH = 4
/** These say that there is no credential, or are a scheme without one. */
const NO_CREDENTIAL = /^(?:true|false|null|none|undefined|bearer|token|basic|apikey)\s*$/i
const MIN_POSSIBLE_SECRET_LENGTH = 12
/** A longer run of random characters is a file. */
const MAX_RANDOM_LENGTH = 200

const TIME = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:|$)/
const PASSWORD_HASH = /^\$[\w-]+\$.{20,}|^(?:pbkdf2|scrypt)\W|^[\da-f]{32,}(?:[:.$][\da-f]+)?$/i
const KEY_PREFIX =
  '(?:[spr]k_(?:live|test)_|whsec_|sk-|gh[pousr]_|github_pat_|glpat-|xox[abprs]-|AKIA|ASIA|AIza|SG\\.|npm_)'
const WELL_KNOWN_KEY = new RegExp(`\\b${KEY_PREFIX}[\\w.-]{12,}`, 'g')
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[^-]+-----END [A-Z ]{0,20}PRIVATE KEY-----/g
const AFTER_MARKER = /(?:\bBearer |:\/\/[^\s/:@"]{0,99}:(?=[^\s/@"]{1,200}@))([^\s@"',;]{6,})/dg
/** A name and a value inside text: JSON, GraphQL, a URL or XML. */
const NAMED_VALUE = /\b([\w-]{2,40})(?:["']?\s{0,9}[:=]\s{0,9}(?:"([^"\n]+)"|'([^'\n]+)')|=([^\s&"',;]+)|>([^<\n]+)<)/dg

/** Whether the value has the form of a provider's key. A response that shows one has probably not created it. */
export function isWellKnownKey(value: string): boolean {
  return [WELL_KNOWN_KEY, PRIVATE_KEY].some((pattern) => value.search(pattern) >= 0)
}

export function looksRandom(value: string): boolean {
  if (value.length < 24 || value.length > MAX_RANDOM_LENGTH) return false
  const longestRun = Math.max(...value.split(/[-_/]/).map(({ length }) => length))
  const isMixed = /^[\w+/=-]+$/.test(value) && [/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(value))
  return (isMixed && longestRun >= 12) || /^[\da-f]{32,}$/.test(value)
}

/** Whether a value is long enough to be a credential, if something else says that it is one. */
export function mayBeCredential(value: string): boolean {
  return value.length >= MIN_SHORT_LENGTH && !NO_CREDENTIAL.test(value)
}

export function mayNameCredential(name: string): boolean {
  return isSecretName(name) || POSSIBLE_SECRET_NAME.test(name)
}

function byName(name: string, value: string, at: number, part: Place['part']): FoundCredential[] {
  if (value === '' || TIME.test(value)) return []
  const isToken = isSecretName(name) && !/pass(?:word|wd|phrase)(?:[-_]?hash)?$/i.test(name)
  if (PASSWORD_NAME.test(name) && !isToken) {
    const isOtherData = part === 'row' && (PASSWORD_HASH.test(value) || /^\d{1,3}$/.test(value))
    return isOtherData ? [] : [{ value, at, isPassword: true }]
  }
  const isPossible = POSSIBLE_SECRET_NAME.test(name) && value.length >= MIN_POSSIBLE_SECRET_LENGTH && /\d/.test(value)
  const token = value.replace(/^(?:Bearer|Token|JWT|Basic|ApiKey) +/i, '')
  const isCertain =
    CERTAIN_NAME.test(name) || (part === 'header' && isToken) || (part === 'cookie' && mayNameCredential(name))
  const isCredential =
    (isToken && token.length >= MIN_TOKEN_LENGTH) || (isCertain && mayBeCredential(token)) || isPossible
  return isCredential ? [{ value: token, at: at + value.length - token.length, isPassword: false }] : []
}

/** The last group that has matched, or else the whole match. */
function capturedBy(match: RegExpExecArray): { value: string; at: number } {
  const group = match.reduce((last, text, index) => (text === undefined ? last : index), 0)
  return { value: match[group]!, at: group === 0 ? match.index : match.indices![group]![0] }
}

export function credentialsIn(leaf: Leaf, { part, name }: Place): FoundCredential[] {
  const value = part === 'path' ? percentDecoded(String(leaf)) : String(leaf)
  const isRow = part === 'row'
  // The previous segment of a path is no reliable name: /auth/register has no secret.
  const isNamed = part !== 'path' || (/\d/.test(value) && value.length >= MIN_POSSIBLE_SECRET_LENGTH)
  const named = isNamed ? byName(name.replace(/\]$/, '').replace(/.*\[/, ''), value, 0, part) : []
  if (typeof leaf === 'number') return isRow && value.length > 8 ? [] : named
  const isSession = part === 'key' ? mayBeCredential(value) : part === 'cookie' && value.length >= MIN_TOKEN_LENGTH
  const isRandom = !isRow && looksRandom(value)
  const tokens = [
    ...[JWT, WELL_KNOWN_KEY, PRIVATE_KEY, AFTER_MARKER].flatMap((pattern) =>
      Array.from(value.matchAll(pattern), capturedBy),
    ),
    ...(isSession || isRandom ? [{ value, at: 0 }] : []),
  ]
  const embedded = [...value.matchAll(NAMED_VALUE)].flatMap((match) => {
    const { value: inner, at } = capturedBy(match)
    return byName(match[1]!, inner, at, isRow ? 'row' : 'text')
  })
  return [...named, ...tokens.map((token) => ({ ...token, isPassword: false })), ...embedded]
}

const ALPHABETS = [
  [/[a-z]/, 'abcdefghijkmnpqrstuvwxyz'],
  [/[A-Z]/, 'ABCDEFGHJKLMNPQRSTUVWXYZ'],
  [/\d/, '123456789'],
  [/[^a-z\d]/i, '!@'],
] as const

/** A value that validation treats alike. It depends on the name, the length and the kinds of characters only. */
export function standInFor({ value, isPassword }: Credential, name: string): string {
  const bytes = createHash('shake256', { outputLength: value.length }).update(name).digest()
  const pick = (alphabet: string, at: number): string => alphabet[bytes[at]! % alphabet.length]!
  if (isPassword) {
    const used = ALPHABETS.filter(([kind]) => kind.test(value))
    return Array.from(bytes, (_, at) => pick(used[at % used.length]![1], at)).join('')
  }
  const isUuid = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(value)
  const hexadecimal = /^\d+$/.test(value) ? '123456789' : '0123456789abcdef'
  return value.replaceAll(/%[\da-f]{2}|[^\s!-/:-@[-`{-~]/gi, (character, at: number) => {
    const isUuidVersion = isUuid && (at === 14 || at === 19)
    return character.length > 1 || isUuidVersion ? character : pick(hexadecimal, at)
  })
}
