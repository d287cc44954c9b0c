/** Finds the secrets of a whole recording, and replaces them wherever they occur. */
import { createHash } from 'node:crypto'
import { isSecretVariable, secretValues, spellingsOf } from '../../../sim/process/secret-variables.ts'
import { succeeded } from '../format/journey.ts'
import { decodeJwt, isSignedWith } from '../format/jwt.ts'
import {
  type Leaf,
  leavesOf,
  mapFixtures,
  mapLeaves,
  mapMessage,
  percentDecoded,
  percentEncoded,
} from '../format/leaves.ts'
import type { Place } from '../format/leaves.ts'
import { escapeBraces, type Filter } from '../format/references.ts'
import {
  type Credential,
  credentialsIn,
  isWellKnownKey,
  mayBeCredential,
  mayNameCredential,
  MIN_TOKEN_LENGTH,
  PASSWORD_NAME,
  standInFor,
} from './credentials.ts'
import type { Draft } from './exchange.ts'
import { isIdentifier, isOpaque, opaqueWordsOf, searchableText } from './opaque.ts'

export type Variables = Readonly<Record<string, string | undefined>>

export interface Secret extends Credential {
  readonly name: string
  /** Undefined for a variable of the environment, and for a token. */
  readonly standIn?: string | undefined
  /** Set for a JSON Web Token. `key` is undefined if no variable holds the key that signed it. */
  readonly token?: { readonly key: Secret | undefined } | undefined
}

interface Spelling {
  readonly text: string
  readonly secret: Secret
  readonly filter?: Filter | undefined
}

/** A secret at a position where a name says that it is one. */
interface NamedSpelling extends Spelling {
  readonly at: number
}

/** Writes the reference to a secret. */
export type Mention = (secret: Secret, filter: Filter | undefined) => string

const PREFIX_LENGTH = 6
const DIGESTS = ['md5', 'sha1', 'sha256', 'sha512']
/** A part of a signed cookie that is at least this long may be the id in a table of sessions. */
const SESSION_ID = /[\w-]{16,}/g
const REPEATED_PASSWORD_NAME = /confirm|repeat|retype|again|passw|^verif(?:y|ication)$/i
/** Passwords such as 123456 also occur as amounts, codes and phone numbers. */
const SHORT_NUMBER = /^\d{1,10}$/

function isWord(value: string): boolean {
  return value.length < PREFIX_LENGTH || /^[a-z]{1,11}$/i.test(value)
}

/** Whether a word is rare enough to stand for its secret wherever it occurs on its own. `root` and `1234` are not. */
function isRareWord(value: string): boolean {
  return value.length >= PREFIX_LENGTH || (mayBeCredential(value) && /\d/.test(value) && /[a-z]/i.test(value))
}

function leavesOfDraft({ fixtures = {}, request }: Draft): (readonly [Leaf, Place])[] {
  return [...leavesOf((map) => mapFixtures(fixtures, map)), ...leavesOf((map) => mapMessage(request, map))]
}

/** Where a word occurs without a letter or digit next to it. The digits of an escape such as `%20` do not count. */
export function positionsOfWord(word: string, text: string): number[] {
  const positions: number[] = []
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + word.length)) {
    const before = text.slice(Math.max(0, at - 3), at).replace(/%[\da-f]{2}$/i, ' ')
    if (!/[a-z\d]/i.test(before.slice(-1) + text.charAt(at + word.length))) positions.push(at)
  }
  return positions
}

function digestsOf(value: string): string[] {
  return DIGESTS.map((algorithm) => createHash(algorithm).update(value).digest('hex'))
}

export class SecretTable {
  /** The hashes in fixtures that must change with the secrets that they were made from. */
  readonly newHashes = new Map<string, string>()
  /** The credentials that a response gave. Outside the journey that has the response, they must stay as they are. */
  readonly issued = new Set<string>()
  private readonly secrets = new Map<string, Secret>()
  private readonly signingKeys: Secret[] = []
  /** By their first characters, longest first. */
  private readonly spellings = new Map<string, Spelling[]>()
  /** The values that first appeared in a response, with their hashes. */
  private readonly created = new Set<string>()
  private readonly seen = new Set<string>()
  private readonly accepted = new Set<string>()
  /** The ids of rows, and the hashes of whole values. They look random, but are no credentials. */
  private readonly explained = new Set<string>()
  /** The fields, columns and routes that mention passwords. */
  private readonly passwordNames = new Set<string>()
  /** The names of variables by their opaque values, such as the id of a provider's price, or by their short secrets. */
  private readonly variableNames = new Map<string, string>()
  /** The short values and words that first appeared in a response. */
  private readonly answeredWords = new Set<string>()
  /** The segments of paths that belong to routes, and are no data. */
  private readonly routeWords = new Set<string>()
  /** The secrets that are replaced only as whole words, because they may also be a part of other words. */
  private readonly words: readonly Secret[] = []
  private readonly counts = new Map<string, number>()

  /** `drafts` are in the order of time. */
  constructor(environments: readonly Variables[], drafts: readonly Draft[]) {
    for (const draft of drafts) this.survey(draft)
    for (const variables of environments) this.addEnvironment(variables)
    for (const draft of drafts) this.scan(draft)
    // A word that the service has refused is made up, as `invalid` is, and may have other uses.
    const isReal = ({ value, standIn }: Secret): boolean => standIn === undefined || this.accepted.has(value)
    this.words = [...this.secrets.values()].filter(
      (secret) => isWord(secret.value) && isRareWord(secret.value) && !secret.isPassword && isReal(secret),
    )
  }

  /** Whether a request with this secret has ever got past authentication. */
  wasAccepted({ value }: Secret): boolean {
    return this.accepted.has(value)
  }

  secretOf(value: string): Secret | undefined {
    return this.secrets.get(value)
  }

  private addEnvironment(variables: Variables): void {
    const nameOf = (variable: string): string => variable.replaceAll(/[^\w.-]/g, '_')
    for (const [value, variable] of secretValues(variables)) {
      // The password in a URL, or one key of a list, is not the value of its variable.
      const name = variables[variable] === value ? nameOf(variable) : this.nextName(nameOf(variable))
      if (!this.secrets.has(value)) this.add({ value, name, isPassword: false })
    }
    for (const [variable, value = ''] of Object.entries(variables)) {
      const name = nameOf(variable)
      if (value !== '' && /secret|key|jwt/i.test(variable)) this.signingKeys.push({ value, name, isPassword: false })
      if (isOpaque(value)) this.variableNames.set(value, name)
      if (!isSecretVariable(variable) || value.length >= PREFIX_LENGTH || this.secrets.has(value)) continue
      if (isRareWord(value)) this.add({ value, name, isPassword: false })
      else this.variableNames.set(value, name)
    }
  }

  private survey(draft: Draft): void {
    // A framework's pattern describes the end of the path. What comes before it is the prefix of a router.
    const segments = draft.request.path.split('/').filter((segment) => segment !== '')
    const tail = draft.pattern?.split('/').filter((segment) => segment !== '')
    const prefix = segments.slice(0, tail === undefined ? 1 : Math.max(0, segments.length - tail.length))
    for (const word of [...prefix, ...(tail ?? [])]) this.routeWords.add(word)
    for (const [leaf, place] of leavesOfDraft(draft)) {
      const text = String(leaf)
      if (place.part === 'row' && isIdentifier(place)) for (const word of opaqueWordsOf(text)) this.explained.add(word)
      if (place.part !== 'row') for (const digest of digestsOf(text)) this.explained.add(digest)
      for (const name of place.part === 'path' ? [text] : place.keys)
        if (PASSWORD_NAME.test(name) && /^[a-z_[\]-]+\d?]?$/i.test(name) && !isOpaque(name))
          this.passwordNames.add(name)
    }
  }

  /** Any other secret also occurs by coincidence, so it is replaced only where it is named as one. */
  private isDistinctive({ value, name, isPassword }: Secret): boolean {
    if (isWord(value)) return false
    if (!isPassword && !PASSWORD_NAME.test(name)) return true
    return !SHORT_NUMBER.test(value) && ![...this.passwordNames].some((field) => field.includes(value))
  }

  private scan(draft: Draft): void {
    const { request, values } = draft
    for (const [leaf, place] of leavesOfDraft(draft)) {
      this.seen.add(String(leaf))
      const credentials = credentialsIn(leaf, place)
      for (const { value, isPassword } of credentials) {
        this.note({ value, isPassword })
        if (place.part !== 'row' && succeeded(request)) this.accepted.add(value)
      }
      const rest = credentials.reduce((text, { value }) => text.replace(value, ' '), searchableText(leaf, place))
      this.noteOpaqueWords(rest)
      for (const key of place.part === 'row' ? [] : place.keys) this.noteOpaqueWords(key)
    }
    for (const { filename = '' } of request.multipart ?? []) this.noteOpaqueWords(filename)
    for (const value of values.values()) {
      if (typeof value !== 'string' || this.seen.has(value)) continue
      if (isWord(value)) {
        this.answeredWords.add(value)
        continue
      }
      this.seen.add(value)
      const parts = [...(percentDecoded(value).match(SESSION_ID) ?? []), ...opaqueWordsOf(value)]
      const forms = [value, ...parts, ...digestsOf(value)]
      for (const form of forms) if (!this.secrets.has(form)) this.created.add(form)
    }
  }

  private noteOpaqueWords(text: string): void {
    for (const value of opaqueWordsOf(this.replace(text, [], String, () => ' ')))
      if (!this.explained.has(value) && !this.created.has(value)) this.note({ value, isPassword: false })
  }

  private note(credential: Credential): void {
    const { value, isPassword } = credential
    if (this.secrets.has(value)) return
    const jwt = decodeJwt(value)
    const key = jwt && this.signingKeys.find((one) => isSignedWith(value, jwt.header, one.value))
    if (this.created.has(value) && key === undefined && !isWellKnownKey(value)) return void this.issued.add(value)
    if (!isPassword && value.length < MIN_TOKEN_LENGTH && this.answeredWords.has(value))
      return void this.issued.add(value)
    if (jwt !== undefined) {
      this.add({ ...credential, name: this.nextName('JOURNEY_TOKEN'), token: { key } })
      // The file holds the claims.
      for (const [leaf, place] of leavesOf((map) => mapLeaves(jwt.claims, 'json', map)))
        if (!/^(?:sub|jti)$/.test(place.name)) this.noteOpaqueWords(searchableText(leaf, place))
      return
    }
    // Two processes can have different values under one name.
    const variable = this.variableNames.get(value)
    const isFree = variable !== undefined && ![...this.secrets.values()].some(({ name }) => name === variable)
    const name = isFree && !isPassword ? variable : this.nextName(isPassword ? 'JOURNEY_PASSWORD' : 'JOURNEY_SECRET')
    const standIn = standInFor(credential, name)
    this.add({ ...credential, name, standIn })
    const replacements = digestsOf(standIn)
    for (const [index, digest] of digestsOf(value).entries()) this.newHashes.set(digest, replacements[index]!)
  }

  private nextName(prefix: string): string {
    this.counts.set(prefix, (this.counts.get(prefix) ?? 0) + 1)
    return `${prefix}_${this.counts.get(prefix)}`
  }

  private add(secret: Secret): void {
    const { value } = secret
    this.secrets.set(value, secret)
    if (!this.isDistinctive(secret)) return
    const spellings: Spelling[] = [
      { text: value, secret },
      { text: percentEncoded(value), secret, filter: 'url' },
      { text: Buffer.from(value).toString('base64'), secret, filter: 'base64' },
      ...[...spellingsOf(value), Buffer.from(value).toString('base64url')].map((text) => ({ text, secret })),
    ]
    for (const spelling of spellings.filter(({ text }) => text.length >= PREFIX_LENGTH)) {
      const prefix = spelling.text.slice(0, PREFIX_LENGTH)
      const others = this.spellings.get(prefix) ?? []
      if (others.some(({ text }) => text === spelling.text)) continue
      this.spellings.set(
        prefix,
        [...others, spelling].sort((a, b) => b.text.length - a.text.length),
      )
    }
  }

  /** The value as a journey file has it: with references for its secrets, and with its braces escaped. */
  conceal(leaf: Leaf, place: Place, mention: Mention): Leaf {
    const text = String(leaf)
    const newHash = place.part === 'row' ? this.newHashes.get(text) : undefined
    if (newHash !== undefined) return newHash
    const isRepetition = place.part !== 'path' && REPEATED_PASSWORD_NAME.test(place.name)
    const isStored =
      place.part === 'row' && mayNameCredential(place.name) && this.secrets.get(text)?.isPassword === false
    const isRoute = place.part === 'path' && this.routeWords.has(text)
    const named = [
      ...credentialsIn(leaf, place),
      ...(isRepetition || isStored ? [{ value: text, at: 0 }] : []),
      ...this.words.flatMap(({ value }) => (isRoute ? [] : positionsOfWord(value, text).map((at) => ({ value, at })))),
    ]
    const own = named.flatMap(({ value, at }): NamedSpelling[] => {
      const secret = this.secrets.get(value)
      return secret === undefined ? [] : [{ text: value, secret, at }]
    })
    if (typeof leaf === 'number') {
      const secret = this.secrets.get(text)
      return secret !== undefined && (own.length > 0 || this.isDistinctive(secret)) ? mention(secret, 'number') : leaf
    }
    const whole = place.part === 'path' ? own.find((one) => one.text === percentDecoded(text)) : undefined
    if (whole !== undefined) return mention(whole.secret, undefined)
    return this.replace(text, own, escapeBraces, ({ secret, filter }) => mention(secret, filter))
  }

  /** Overwrites the secrets in text that cannot hold references, such as a key, a file name or binary data. */
  blank(text: string): string {
    return this.replace(text, [], String, ({ text: found, secret: { value, standIn } }) =>
      found === value && standIn !== undefined ? standIn : 'x'.repeat(found.length),
    )
  }

  private replace(
    text: string,
    named: readonly NamedSpelling[],
    plain: (text: string) => string,
    replacement: (spelling: Spelling) => string,
  ): string {
    let result = ''
    let copied = 0
    for (let at = 0; at < text.length; at++) {
      const isHere = (spelling: Spelling): boolean => text.startsWith(spelling.text, at)
      const found =
        this.spellings.get(text.slice(at, at + PREFIX_LENGTH))?.find(isHere) ??
        named.find((spelling) => spelling.at === at && isHere(spelling))
      if (found === undefined) continue
      result += plain(text.slice(copied, at)) + replacement(found)
      copied = at + found.text.length
      at = copied - 1
    }
    return result + plain(text.slice(copied))
  }
}
