/** Finds the credentials in one value of a request or a row. Whether they are replaced depends on their origin. */
import {
  isSecretName,
  markedCredentialsIn,
  meaningOf,
  type Mention,
  namedValuesIn,
  providerKeysIn,
  withoutScheme,
} from '../../../../sim/secrets/policy.ts'
import { JWT } from '../../format/jwt.ts'
import { type Leaf, parseJson, percentDecoded } from '../../format/leaves.ts'
import type { CellPlace } from '../rows.ts'
import { FieldRules } from './field-rules.ts'
import { looksRandom } from './opaque.ts'

export interface Credential extends Mention {
  readonly kind: 'password' | 'token' | 'provider key' | 'masked' | 'address'
  /** True if the user has chosen to keep its field. */
  readonly isKept: boolean
}

type Kind = Credential['kind']

/** A shorter value of a field such as `token` may be a symbol, such as that of a currency. */
const MIN_TOKEN_LENGTH = 8
/** A shorter cookie is a preference, and a shorter segment of a path is a part of its route. */
const MIN_GENERATED_LENGTH = 12
/** Anything shorter is a flag, a count or a row's number. */
const MIN_LENGTH = 4
/** These say that there is no credential, or are a scheme without one. */
const NO_CREDENTIAL = /^(?:true|false|null|none|undefined|bearer|token|basic|apikey)\s*$/i
const TIME = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:|$)/
/** A client sends a credential under these names, but also other things. */
const CLIENT_NAME = /(?:(?<!idempotency[-_]?)key|session|csrf|xsrf|sig|bearer)$/i
/** In such a table, one of these columns is what a client presents. */
const CREDENTIAL_COLUMN = /(?:session|token)s?\.(?:_?id|value|key)$|(?:key|secret|credential)s?\.(?:key|value)$/i
/** A hash that names its algorithm. */
export const NAMED_HASH = /^\$[\w-]+\$.{20,}|^(?:pbkdf2|scrypt|sha\d+)\w*[$:].{20,}/i
/** The bytes of a hash, perhaps with its salt: at least 16 in hexadecimal, or 20 in base64. No password looks so. */
export const BARE_HASH = /^(?:\\x|0x)?[\da-f]{32,}$|^[\w+/-]{27}=$|^[\w+/=.:$-]{40,}$/i
/** A string of JSON, with the colon that makes it a name. */
const JSON_STRING = /"([^"\\]*(?:\\.[^"\\]*)*)"(\s*:)?/g
const LIST_ITEM = /"([^"\\]*(?:\\.[^"\\]*)*)"|[^{},"]+/g

const NO_RULES = new FieldRules()

/** Whether a value is long enough to be a credential, if something else says that it is one. */
export function mayBeCredential(value: string): boolean {
  return value.length >= MIN_LENGTH && !NO_CREDENTIAL.test(value) && !TIME.test(value)
}

/** The seeds of an application have names such as `password` in schemas, forms and translations too. */
function kindInRow(value: string, { name, keys }: CellPlace): Kind | undefined {
  const meaning = meaningOf(name)
  if (meaning === undefined) return CREDENTIAL_COLUMN.test(keys.join('.')) && looksRandom(value) ? 'token' : undefined
  const isHash = NAMED_HASH.test(value) || (meaning.isPassword && (BARE_HASH.test(value) || /hash/i.test(name)))
  const isPlausible = meaning.isCertain || /\d/.test(value) || looksRandom(value)
  if (isHash || !isPlausible || /\s/.test(value)) return undefined
  return meaning.isPassword ? 'password' : 'token'
}

function kindInRequest(value: string, { name, part }: CellPlace): Kind | undefined {
  const meaning = meaningOf(name)
  if (part === 'key') return 'token'
  const isGenerated = looksRandom(value) || (value.length >= MIN_GENERATED_LENGTH && /\d/.test(value))
  // The previous segment of a path is no reliable name: /auth/register has no secret.
  if (part === 'path') return meaning !== undefined && isGenerated ? 'token' : undefined
  if (meaning === undefined && part === 'cookie') return isGenerated ? 'token' : undefined
  if (meaning === undefined) return CLIENT_NAME.test(name) && looksRandom(value) ? 'token' : undefined
  if (meaning.isPassword) return 'password'
  const isCertain = meaning.isCertain || part === 'header' || part === 'cookie'
  return isCertain || value.length >= MIN_TOKEN_LENGTH || /^\d+$/.test(value) ? 'token' : undefined
}

/** The whole value, if its place says that it is a credential. */
function byPlace(text: string, place: CellPlace, rules: FieldRules): Credential[] {
  const choice = rules.at(place)
  if (choice === 'mask') return text === '' ? [] : [{ value: text, at: 0, kind: 'masked', isKept: false }]
  const { scheme, value } = withoutScheme(text)
  const name = place.name.replace(/\]$/, '').replace(/.*\[/, '')
  const isCount = place.columnType === 'number' && meaningOf(name)?.isPassword !== true
  if (!mayBeCredential(value) || isCount) return []
  const kind = (place.part === 'row' ? kindInRow : kindInRequest)(value, { ...place, name })
  return kind === undefined ? [] : [{ value, at: scheme.length, kind, isKept: choice === 'keep' }]
}

function placeWithin(place: CellPlace, name: string): CellPlace {
  return { part: place.part === 'row' ? 'row' : 'text', name, keys: [...place.keys, name] }
}

function shifted(credentials: readonly Credential[], by: number): Credential[] {
  return credentials.map((credential) => ({ ...credential, at: credential.at + by }))
}

/** A stand-in for all of a JSON text or an array would not be of its type. Undefined for any other text. */
function inStructure(text: string, place: CellPlace, rules: FieldRules): Credential[] | undefined {
  if (place.columnType === 'list')
    return [...text.matchAll(LIST_ITEM)].flatMap(({ 0: item, 1: quoted, index }) =>
      shifted(
        credentialsAt(quoted ?? item, { ...place, columnType: undefined }, rules),
        quoted === undefined ? index : index + 1,
      ),
    )
  if (place.columnType !== 'json' && !(/^\s*[{[]/.test(text) && parseJson(text) !== undefined)) return undefined
  let inner: CellPlace = { ...place, columnType: undefined }
  return [...text.matchAll(JSON_STRING)].flatMap(({ 1: content, 2: colon, index }) => {
    if (colon === undefined) return shifted(credentialsAt(content!, inner, rules), index + 1)
    inner = placeWithin(place, content!)
    return []
  })
}

function inText(text: string, place: CellPlace, rules: FieldRules): Credential[] {
  const isKept = rules.at(place) === 'keep'
  const as = (kind: Kind, mentions: readonly Mention[]): Credential[] =>
    mentions.map(({ value, at }) => ({ value, at, kind, isKept }))
  const tokens = Array.from(text.matchAll(JWT), ({ 0: value, index: at }) => ({ value, at }))
  // Prose has "Bearer" before ordinary words.
  const marked = markedCredentialsIn(text).filter(
    ({ value, at }) => text[at - 1] === ':' || !/^[a-z]+\.?$/i.test(value),
  )
  const isWanted = (name: string): boolean => rules.hasMasks || isSecretName(name) || CLIENT_NAME.test(name)
  const named = namedValuesIn(text, isWanted).flatMap(({ name, value, at }) =>
    shifted(byPlace(value, placeWithin(place, name), rules), at),
  )
  return [...as('provider key', providerKeysIn(text)), ...as('token', [...tokens, ...marked]), ...named]
}

/** The positions in a segment of a path are those of its decoded text. */
export function credentialsAt(leaf: Leaf, place: CellPlace, rules: FieldRules = NO_RULES): Credential[] {
  if (place.columnType === 'other') return []
  if (typeof leaf === 'number')
    return byPlace(String(leaf), place.part === 'row' ? { ...place, columnType: 'number' } : place, rules)
  const text = place.part === 'path' ? percentDecoded(leaf) : leaf
  return inStructure(text, place, rules) ?? [...inText(text, place, rules), ...byPlace(text, place, rules)]
}
