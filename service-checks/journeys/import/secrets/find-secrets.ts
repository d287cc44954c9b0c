/** Applies the policy to a whole recording. docs/reference/journey-files.md has it as a table. */
import type { Variables } from '../../../../sim/process/secret-variables.ts'
import { MIN_FOUND_LENGTH } from '../../../../sim/secrets/value-finder.ts'
import { decodeJwt } from '../../format/jwt.ts'
import { leavesOf, mapMessage } from '../../format/leaves.ts'
import { digestsOf } from '../digests.ts'
import type { Draft } from '../exchange.ts'
import type { Evidence } from './evidence.ts'
import { type Origins, originsOf } from './origins.ts'
import { type Reach, type ReplacedSecret, type Secret, SecretNames } from './secret.ts'
import { type SignedRequest, SigningKeys } from './signing.ts'
import { standInFor, standInForAddress } from './stand-ins.ts'
import { keyVariablesOf, plainValuesOf, variableSecretsOf } from './variables.ts'

/** Stands for a key that the recording did not see. */
export const UNKNOWN_SIGNING_KEY = 'JOURNEY_SIGNING_KEY'
const UNKNOWN_KEY: Secret = { name: UNKNOWN_SIGNING_KEY, value: '', isPassword: false }
/** Signs the tokens that the service never accepted. */
const WRONG_KEY: Secret = { ...UNKNOWN_KEY, name: 'JOURNEY_WRONG_KEY', standIn: 'not the key of the service' }
/** The rows may have a key for each of thousands of users, and each costs a few hashes of every signed body. */
const MAX_STORED_KEYS = 500
/** Passwords such as 123456 also occur as amounts, codes and phone numbers. */
const SHORT_NUMBER = /^\d{1,10}$/
const ONE_WORD = /^[a-z]{1,11}$/i
const WORDS = /^[a-z_-]+\d?$/i
const PLACEHOLDER = /^(?:postgres|password|secret|enabled|disabled|required|default|invalid)$/i

export interface FoundSecrets {
  /** By their values. */
  readonly secrets: ReadonlyMap<string, ReplacedSecret>
  readonly signatures: ReadonlyMap<Draft, SignedRequest>
  /** The hashes in rows that must change with the secrets that they were made from. */
  readonly newHashes: Map<string, string>
  readonly origins: Origins
}

/** The names of tables, fields and routes, and the values of ordinary variables. */
function vocabularyOf({ drafts, rows }: Evidence, environments: readonly Variables[]): string {
  const names = new Set(plainValuesOf(environments))
  for (const { table, row } of rows.rows) for (const name of [table, ...Object.keys(row)]) names.add(name)
  for (const { request, pattern } of drafts) {
    // A framework's pattern describes the end of the path. What comes before it is the prefix of a router.
    const segments = request.path.split('/').filter((segment) => segment !== '')
    const tail = pattern?.split('/').filter((segment) => segment !== '')
    const prefix = segments.slice(0, tail === undefined ? 1 : Math.max(0, segments.length - tail.length))
    const keys = leavesOf((map) => mapMessage(request, map)).flatMap(([, place]) => place.keys)
    for (const name of [...prefix, ...(tail ?? []), ...keys]) names.add(name)
  }
  return [...names].join('\n')
}

function isOrdinary(value: string, vocabulary: string): boolean {
  const isWords = WORDS.test(value) && (value === value.toLowerCase() || ONE_WORD.test(value))
  return PLACEHOLDER.test(value) || (isWords && vocabulary.includes(value))
}

function reachOf({ value, isPassword, standIn }: Secret, vocabulary: string): Reach {
  if (isOrdinary(value, vocabulary) || SHORT_NUMBER.test(value)) return 'where named'
  if (value.length >= MIN_FOUND_LENGTH && !ONE_WORD.test(value)) return 'anywhere'
  const isRare = value.length >= MIN_FOUND_LENGTH || (/\d/.test(value) && /[a-z]/i.test(value))
  // A person's password is often a word that the data has too.
  return isRare && !(isPassword && standIn !== undefined) ? 'as a word' : 'where named'
}

/**
 * A token is signed again, so that its claims can refer to responses and it does not expire during a trial.
 * Undefined if it is better sent as it is, or as its stand-in.
 */
function tokenSecretOf(
  token: string,
  origins: Origins,
  keys: SigningKeys,
  secrets: ReadonlyMap<string, Secret>,
): Pick<Secret, 'standIn' | 'signedWith'> | undefined {
  const jwt = decodeJwt(token)
  if (jwt === undefined || origins.kept.has(token)) return undefined
  const signedWith = keys.keyOfToken(token, jwt.header)
  if (signedWith !== undefined) return { signedWith }
  // Only these statuses suggest another key. With any other, the token has got past authentication.
  const isRefused = origins.sent.get(token)!.every((status) => status === 401 || status === 403)
  const claims = JSON.stringify(jwt.claims)
  const holdsSecret = [...secrets.keys()].some((value) => value.length >= MIN_FOUND_LENGTH && claims.includes(value))
  if (origins.toReplace.has(token) || origins.carried.has(token) || holdsSecret)
    return { signedWith: { secret: isRefused ? WRONG_KEY : UNKNOWN_KEY } }
  return isRefused || origins.issued.has(token) ? undefined : { signedWith: { secret: UNKNOWN_KEY }, standIn: token }
}

export function findSecrets(evidence: Evidence, environments: readonly Variables[]): FoundSecrets {
  const { drafts, rows, rules, source } = evidence
  const origins = originsOf(evidence)
  const vocabulary = vocabularyOf(evidence, environments)
  const secrets = new Map<string, ReplacedSecret>()
  const add = (secret: Secret): void =>
    void secrets.set(secret.value, { ...secret, reach: reachOf(secret, vocabulary) })
  const variables = variableSecretsOf(environments, rules)
  for (const secret of variables) if (!(secret.isOfDatabase && isOrdinary(secret.value, vocabulary))) add(secret)

  const names = new SecretNames()
  const standIns = new Set<string>()
  const addStandIn = (value: string): void => {
    if (origins.toReplace.get(value) === 'address') {
      const name = names.next('JOURNEY_ADDRESS')
      return add({ name, value, isPassword: false, standIn: standInForAddress(value, name, standIns) })
    }
    const isPassword = origins.toReplace.get(value) === 'password'
    const name = names.next(isPassword ? 'JOURNEY_PASSWORD' : 'JOURNEY_SECRET')
    add({ name, value, isPassword, standIn: standInFor(value, isPassword, name, standIns) })
  }
  const tokens = new Set(
    [...origins.sent.keys()].filter((value) => decodeJwt(value) !== undefined && !secrets.has(value)),
  )
  // Those of requests come first, so that their names do not depend on the rows.
  for (const value of new Set([...origins.sent.keys(), ...origins.toReplace.keys()]))
    if (origins.toReplace.has(value) && !secrets.has(value) && !tokens.has(value)) addStandIn(value)

  const storedKeys = origins.stored.slice(0, MAX_STORED_KEYS)
  const known = [...keyVariablesOf(environments), ...storedKeys.flatMap((value) => secrets.get(value) ?? [])]
  const keys = new SigningKeys(
    known,
    storedKeys.filter((value) => !secrets.has(value)),
    source,
    names,
  )
  for (const token of tokens) {
    // A row that has the hash of a token accepts no other.
    const isHashed = digestsOf(token).some((digest) => rows.rowsWith(digest).length > 0)
    const signed = isHashed ? undefined : tokenSecretOf(token, origins, keys, secrets)
    if (signed !== undefined) add({ name: names.next('JOURNEY_TOKEN'), value: token, isPassword: false, ...signed })
    else if (origins.toReplace.has(token) || origins.carried.has(token)) addStandIn(token)
  }

  // The session of an earlier test is sent again, but the check may have another key, or a stand-in for its id.
  for (const cookie of new Set(drafts.flatMap(({ request }) => Object.values(request.cookies ?? {})))) {
    const signature = secrets.has(cookie) || origins.kept.has(cookie) ? undefined : keys.signatureOfCookie(cookie)
    if (signature !== undefined) add({ name: names.next('JOURNEY_SIGNATURE'), isPassword: false, ...signature })
  }

  // A cookie whose signature is computed again is worthless without the key.
  for (const value of origins.carried.keys())
    if (!secrets.has(value) && keys.signatureOfCookie(value) === undefined) addStandIn(value)

  const newHashes = new Map<string, string>()
  for (const { value, standIn = value } of secrets.values())
    for (const key of standIn !== value && (origins.sent.has(value) || origins.carried.has(value))
      ? [undefined, ...evidence.keys]
      : []) {
      const replacements = digestsOf(standIn, key)
      for (const [index, digest] of digestsOf(value, key).entries())
        if (rows.rowsWith(digest).length > 0) newHashes.set(digest, replacements[index]!)
    }
  const signatures = drafts.flatMap((draft) => {
    const signed = keys.signatureOf(draft)
    return signed === undefined ? [] : [[draft, signed] as const]
  })
  return { secrets, signatures: new Map(signatures), newHashes, origins }
}
