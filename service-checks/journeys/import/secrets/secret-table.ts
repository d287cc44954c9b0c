/** Replaces the secrets of a recording wherever they occur. */
import { spellingsOf } from '../../../../sim/process/secret-variables.ts'
import { isSecretName } from '../../../../sim/secrets/policy.ts'
import { type Found, replaceFound, ValueFinder } from '../../../../sim/secrets/value-finder.ts'
import { type Leaf, percentDecoded } from '../../format/leaves.ts'
import { escapeBraces, type Filter, filtered } from '../../format/references.ts'
import type { CellPlace } from '../rows.ts'
import { credentialsAt } from './credentials.ts'
import { FieldRules } from './field-rules.ts'
import type { ReplacedSecret, Secret } from './secret.ts'

/** A secret, and the filter that gives the form in which a text has it. */
interface Spelling {
  readonly secret: Secret
  readonly filter?: Filter | undefined
}

/** Writes what stands for a secret. */
export type Mention = (secret: Secret, filter: Filter | undefined) => Leaf

const FILTERS: readonly Filter[] = ['url', 'base64', 'base64url', 'json']
const REPEATED_PASSWORD_NAME = /confirm|repeat|retype|again|passw|^verif(?:y|ication)$/i
/** The digits of an escape such as `%20` are no part of the word after it. */
const WORD = /%[\dA-F]{2}|[A-Za-z\d]+/g

export function wordsIn(text: string): { word: string; at: number }[] {
  return Array.from(text.matchAll(WORD), ({ 0: word, index: at }) => ({ word, at }))
}

export class SecretTable {
  private readonly secrets: ReadonlyMap<string, ReplacedSecret>
  private readonly rules: FieldRules
  private readonly finder = new ValueFinder<Spelling>()
  private readonly hasWords: boolean

  /** `secrets` are by their values. */
  constructor(secrets: ReadonlyMap<string, ReplacedSecret> = new Map(), rules: FieldRules = new FieldRules()) {
    this.secrets = secrets
    this.rules = rules
    this.hasWords = [...secrets.values()].some(({ reach }) => reach === 'as a word')
    const distinctive = [...secrets.values()].filter(({ reach }) => reach === 'anywhere')
    for (const secret of distinctive) this.finder.add(secret.value, { secret })
    for (const secret of distinctive) {
      for (const filter of FILTERS) this.finder.add(String(filtered(secret.value, filter)), { secret, filter })
      for (const text of spellingsOf(secret.value)) this.finder.add(text, { secret })
    }
  }

  secretOf(value: string): Secret | undefined {
    return this.secrets.get(value)
  }

  /** The secrets that count only because of the place or the words around them. */
  private namedIn(leaf: Leaf, text: string, place: CellPlace): Found<Spelling>[] {
    const found = (value: string, at: number, fits: (secret: ReplacedSecret) => boolean): Found<Spelling>[] => {
      const secret = this.secrets.get(value)
      return secret !== undefined && fits(secret) ? [{ at, length: value.length, label: { secret } }] : []
    }
    const credentials = credentialsAt(leaf, place, this.rules).flatMap(({ value, at, kind, isKept }) =>
      // A test's password may equal a short variable by coincidence.
      found(
        value,
        at,
        ({ standIn, isPassword }) =>
          !isKept && (standIn !== undefined || kind === 'masked' || isPassword === (kind === 'password')),
      ),
    )
    const isRepetition = place.part !== 'path' && REPEATED_PASSWORD_NAME.test(place.name)
    const whole = found(text, 0, ({ isPassword }) =>
      isPassword ? isRepetition : place.part === 'row' && isSecretName(place.name),
    )
    const words = (this.hasWords ? wordsIn(text) : []).flatMap(({ word, at }) =>
      found(word, at, ({ reach }) => reach === 'as a word'),
    )
    return [...credentials, ...whole, ...words]
  }

  /** The value as a journey file has it: with something else for its secrets, and with its braces escaped. */
  conceal(leaf: Leaf, place: CellPlace, mention: Mention): Leaf {
    const isLeftAlone = this.secrets.size === 0 || place.columnType === 'other' || this.rules.at(place) === 'keep'
    if (isLeftAlone) return typeof leaf === 'number' ? leaf : escapeBraces(leaf)
    const text = String(leaf)
    const decoded = place.part === 'path' ? percentDecoded(text) : text
    const named = this.namedIn(leaf, decoded, place)
    const found = [...this.finder.find(text), ...(decoded === text ? named : [])]
    const whole = [...found, ...named].find(({ length }) => length === decoded.length)?.label
    if (typeof leaf === 'number') return whole === undefined ? leaf : mention(whole.secret, 'number')
    if (decoded !== text && whole?.secret.value === decoded) return mention(whole.secret, undefined)
    return replaceFound(text, found, ({ secret, filter }) => String(mention(secret, filter)), escapeBraces)
  }

  /** Overwrites the secrets in text that cannot hold references, such as a file name. */
  blank(text: string): string {
    return replaceFound(text, this.finder.find(text), ({ secret: { value, standIn } }, part) =>
      part === value && standIn !== undefined ? standIn : 'x'.repeat(part.length),
    )
  }

  blankBytes(encoded: string, encoding: 'hex' | 'base64'): string {
    const bytes = Buffer.from(encoded, encoding).toString('latin1')
    const blanked = this.blank(bytes)
    return blanked === bytes ? encoded : Buffer.from(blanked, 'latin1').toString(encoding)
  }
}
