/** The password hashes in rows from before a recording may be of real people, and could be cracked. */
import { meaningOf } from '../../../../sim/secrets/policy.ts'
import { leavesOf, mapMessage } from '../../format/leaves.ts'
import { digestsOf } from '../digests.ts'
import type { Draft } from '../exchange.ts'
import { cellsOf, type TableRow } from '../rows.ts'
import { BARE_HASH, credentialsAt, NAMED_HASH } from './credentials.ts'
import type { FoundSecrets } from './find-secrets.ts'
import type { Evidence } from './evidence.ts'
import { FEW_HASHES, type PasswordHasher } from './password-hashes.ts'
import { type ReplacedSecret, SecretNames } from './secret.ts'
import { standInFor, standInForHash } from './stand-ins.ts'

/** A request that sends a password. */
interface Login {
  readonly passwords: readonly string[]
  /** The hashes of the users that it names. */
  readonly hashes: ReadonlySet<string>
  /** A hash of one of its passwords contains one of these: a key that the service has derived, or a plain digest. */
  readonly keys: readonly string[]
}

const HASH_COLUMN = /^(?:hash|password_?digest)$/i
/** A shorter value, such as an id or a flag, is in a row by coincidence. */
const MIN_NAME_LENGTH = 3
/** A hash may contain a shorter key by coincidence. */
const MIN_KEY_BYTES = 16

/**
 * Replaces each such hash, unless it is known to reveal nothing: Git has it, or the journeys or Git have its password.
 * The hash of a replaced password becomes that of its stand-in, if a library can compute it.
 */
export async function concealForeignHashes(
  evidence: Evidence,
  found: FoundSecrets,
  hashers: readonly PasswordHasher[],
): Promise<FoundSecrets> {
  const secrets = new Map(found.secrets)
  const newHashes = new Map(found.newHashes)
  const all = new Set(found.origins.foreignRows.flatMap((row) => hashesOf(row, evidence)))
  const unchanged = [...all].filter((hash) => !secrets.has(hash) && !newHashes.has(hash))
  if (unchanged.length === 0) return found
  const logins = evidence.drafts.flatMap((draft) => loginOf(draft, evidence) ?? [])
  const variables = logins.flatMap(({ passwords }) => passwords).filter((one) => isVariable(secrets.get(one)))
  const committed = evidence.source?.having([...new Set(variables), ...unchanged]) ?? new Set()
  const isPublic = (password: string): boolean => !secrets.has(password) || committed.has(password)
  const names = new SecretNames()
  for (const hash of unchanged.filter((one) => !committed.has(one))) {
    const hasher = hashers.find((one) => one.recognises(hash))
    const passwords = await findPasswords(hash, logins, hasher, all.size <= FEW_HASHES)
    if (passwords.length > 0 && passwords.every(isPublic)) continue
    if (passwords.length > 0 && hasher !== undefined) {
      const password = withStandIn(secrets.get(passwords[0]!)!)
      secrets.set(password.value, password)
      newHashes.set(hash, await hasher.rehash(hash, password.standIn!))
    } else {
      const name = names.next('JOURNEY_HASH')
      secrets.set(hash, {
        name,
        value: hash,
        isPassword: false,
        standIn: standInForHash(hash, name),
        reach: 'anywhere',
      })
    }
  }
  return { ...found, secrets, newHashes }
}

function isVariable(secret: ReplacedSecret | undefined): boolean {
  return secret !== undefined && secret.standIn === undefined
}

/** A variable also gets another name, because a check would otherwise send the value that its environment has. */
function withStandIn(password: ReplacedSecret): ReplacedSecret {
  if (!isVariable(password)) return password
  const name = `JOURNEY_PASSWORD_${password.name}`
  return { ...password, name, isPassword: true, standIn: standInFor(password.value, true, name, new Set()) }
}

function hashesOf(row: TableRow, { rules }: Evidence): string[] {
  return cellsOf(row).flatMap(([leaf, place]) => {
    const isNamed = meaningOf(place.name)?.isPassword === true
    const text = String(leaf)
    const isHash =
      isNamed || HASH_COLUMN.test(place.name) ? NAMED_HASH.test(text) || isBareHash(text, isNamed, row) : false
    return isHash && rules.at(place) !== 'keep' ? [text] : []
  })
}

/** A column called `hash` also holds the digests of files, which have no salt. */
function isBareHash(text: string, isNamedAsPassword: boolean, { row }: TableRow): boolean {
  return BARE_HASH.test(text) && (isNamedAsPassword || Boolean(row['salt']))
}

function loginOf({ request, derivedKeys = [] }: Draft, evidence: Evidence): Login | undefined {
  const { rows } = evidence
  const leaves = leavesOf((map) => mapMessage(request, map))
  const credentials = leaves.flatMap(([leaf, place]) => credentialsAt(leaf, place))
  const passwords = credentials.filter(({ kind }) => kind === 'password').map(({ value }) => value)
  if (passwords.length === 0) return undefined
  const texts = leaves.map(([leaf]) => String(leaf)).filter((text) => text.length >= MIN_NAME_LENGTH)
  const named = texts.flatMap((text) => [...rows.rowsWith(text), ...rows.rowsWith(text.toLowerCase())])
  // Some schemas keep the hash in a table of accounts, which refers to the user.
  const referring = named.flatMap(({ table, row }) =>
    rows.rowsWith(String(row['id'])).filter((other) => other.table !== table),
  )
  const hashes = new Set([...named, ...referring].flatMap((row) => hashesOf(row, evidence)))
  const digests = [undefined, ...evidence.keys].flatMap((key) => passwords.flatMap((one) => digestsOf(one, key)))
  return { passwords, hashes, keys: [...derivedKeys.flatMap(spellingsOf), ...digests] }
}

/** Returns the forms in which a hash may contain a key. */
function spellingsOf(hexadecimal: string): string[] {
  const key = Buffer.from(hexadecimal, 'hex')
  if (key.length < MIN_KEY_BYTES) return []
  const base64 = key.toString('base64').replace(/=+$/, '')
  return [hexadecimal, hexadecimal.toUpperCase(), base64, key.toString('base64url')]
}

/** Returns the password of a hash if a login has sent it. Without a library, these are all passwords of that login. */
async function findPasswords(
  hash: string,
  logins: readonly Login[],
  hasher: PasswordHasher | undefined,
  triesAll: boolean,
): Promise<readonly string[]> {
  if (hasher === undefined) return logins.find(({ keys }) => keys.some((key) => hash.includes(key)))?.passwords ?? []
  const tried = triesAll ? logins : logins.filter(({ hashes }) => hashes.has(hash))
  for (const password of new Set(tried.flatMap(({ passwords }) => passwords)))
    if (await hasher.matches(hash, password)) return [password]
  return []
}
