/**
 * Decides by their origin which credentials may be real. Those are the ones that a client outside the suite has brought
 * with it, and those in rows that were there beforehand. What the suite has made up is test data. A token of the service may
 * be valid elsewhere too, so a journey holds a reference or a stand-in for it.
 */
import { isSecretName } from '../../../../sim/secrets/policy.ts'
import type { Fixtures } from '../../format/journey.ts'
import { leavesOf, mapMessage, percentDecoded } from '../../format/leaves.ts'
import { digestsOf } from '../digests.ts'
import type { Draft } from '../exchange.ts'
import { cellsOf, distinctRows, type TableRow } from '../rows.ts'
import { addressesIn } from './addresses.ts'
import { findCarriedTokens, secretPartsOf } from './carried-tokens.ts'
import { type Credential, credentialsAt } from './credentials.ts'
import type { Evidence } from './evidence.ts'
import { fieldOf, type FieldRules } from './field-rules.ts'
import { opaqueWordsOf } from './opaque.ts'

export interface Origins {
  /** By their values. */
  readonly toReplace: ReadonlyMap<string, Credential['kind']>
  /** The credentials of requests, each with the statuses that it got. */
  readonly sent: ReadonlyMap<string, readonly number[]>
  /** The credentials of requests that a response or a mail gave first. */
  readonly issued: ReadonlySet<string>
  /** The tokens, or their secret parts, that one test got and another sent, each with the field that had it. */
  readonly carried: ReadonlyMap<string, string>
  /** The rows that may be real, because the suite has not written them. */
  readonly foreignRows: readonly TableRow[]
  /** The credentials in rows, replaced or not. */
  readonly stored: readonly string[]
  /** The values of the fields that the user keeps. */
  readonly kept: ReadonlySet<string>
  /** The columns that the user masks, but whose type has no stand-ins. */
  readonly unmaskable: readonly string[]
}

/** The id of a session, which a cookie has together with its signature. */
const SESSION_ID = /[\w-]{16,}/g
/** A shorter value is in a response by coincidence. */
const MIN_ISSUED_LENGTH = 6

/** A row that has a salt and nothing that is named as a hash has the hash under another name, such as `token`. */
function hasUnnamedHash({ row }: TableRow): boolean {
  return Boolean(row['salt']) && !Object.keys(row).some((column) => /hash|passw/i.test(column))
}

function isAlwaysReplaced({ kind }: Credential): boolean {
  return kind === 'provider key' || kind === 'masked'
}

class Survey {
  readonly certain = new Map<string, Credential['kind']>()
  /** Those that stay if the source has them. */
  readonly suspected = new Map<string, Credential['kind']>()
  readonly sent = new Map<string, number[]>()
  readonly issued = new Set<string>()
  readonly stored = new Set<string>()
  readonly kept = new Set<string>()
  readonly unmaskable = new Set<string>()
  readonly foreignRows: TableRow[] = []
  /** The values that first appeared in a response. */
  private readonly answered = new Set<string>()
  /** The words that rows have under ordinary names too, as a schema has `string`. */
  private readonly storedWords = new Set<string>()
  private readonly rules: FieldRules

  constructor(rules: FieldRules) {
    this.rules = rules
  }

  private note(credential: Credential, mayBeReal: boolean): void {
    const { value, kind, isKept } = credential
    if (isKept) this.kept.add(value)
    else if (isAlwaysReplaced(credential)) this.certain.set(value, this.certain.get(value) ?? kind)
    else if (mayBeReal && !this.answered.has(value)) this.suspected.set(value, this.suspected.get(value) ?? kind)
  }

  private addForeignRow(row: TableRow): void {
    this.foreignRows.push(row)
    for (const [leaf, place] of cellsOf(row)) {
      if (typeof leaf !== 'string') continue
      if (/^[a-z]{1,20}$/i.test(leaf) && !isSecretName(place.name)) this.storedWords.add(leaf)
      const isLeftAlone = place.columnType === 'other' || this.rules.at(place) !== undefined
      for (const address of isLeftAlone ? [] : addressesIn(leaf)) this.suspected.set(address, 'address')
    }
  }

  addRows(rows: readonly TableRow[], mayBeReal: boolean): void {
    for (const row of mayBeReal ? rows : []) this.addForeignRow(row)
    for (const row of rows)
      for (const [leaf, place] of cellsOf(row)) {
        if (place.columnType === 'other' && this.rules.at(place) === 'mask') this.unmaskable.add(fieldOf(place))
        for (const credential of credentialsAt(leaf, place, this.rules)) {
          this.stored.add(credential.value)
          this.note(credential, mayBeReal && !this.storedWords.has(credential.value) && !hasUnnamedHash(row))
        }
      }
  }

  addRequest({ request, values, isFromSuite }: Draft): void {
    for (const [leaf, place] of leavesOf((map) => mapMessage(request, map)))
      for (const credential of credentialsAt(leaf, place, this.rules)) {
        const { value } = credential
        if (this.answered.has(value)) this.issued.add(value)
        if (!this.sent.has(value)) this.sent.set(value, [])
        this.sent.get(value)!.push(request.status)
        this.note(credential, !isFromSuite)
      }
    for (const value of values.values()) {
      const text = String(value)
      const parts = [...(percentDecoded(text).match(SESSION_ID) ?? []), ...opaqueWordsOf(text)]
      for (const form of [text, ...parts])
        if (form.length >= MIN_ISSUED_LENGTH && !this.sent.has(form) && !this.suspected.has(form))
          this.answered.add(form)
    }
  }
}

export function originsOf(evidence: Evidence): Origins {
  const { drafts, rows, initialRows, rules, source, keys } = evidence
  const survey = new Survey(rules)
  const initial = distinctRows(initialRows)
  // A first fixture is read only when the service first uses its database, which may be after a login.
  const isLate = (fixtures: Fixtures): boolean => drafts.some((draft) => draft.fixtures === fixtures)
  survey.addRows(distinctRows(initialRows.filter((fixtures) => !isLate(fixtures))), true)
  for (const draft of drafts) {
    if (draft.fixtures !== undefined && initialRows.includes(draft.fixtures))
      survey.addRows(distinctRows([draft.fixtures]), true)
    survey.addRequest(draft)
  }
  // Without a suite, whoever wrote the later rows may have used real credentials too.
  const initialSet = new Set(initial.map(({ row }) => row))
  const later = rows.rows.filter(({ row }) => !initialSet.has(row))
  survey.addRows(later, !drafts.some(({ isFromSuite }) => isFromSuite))

  const { certain, suspected, sent, issued, stored, kept, unmaskable, foreignRows } = survey
  // The hash of a token that a request has is no credential, and it changes only together with that token.
  for (const token of suspected.size === 0 ? [] : sent.keys())
    for (const key of [undefined, ...keys]) for (const digest of digestsOf(token, key)) suspected.delete(digest)
  for (const value of source?.having([...suspected.keys()]) ?? []) suspected.delete(value)
  const toReplace = new Map([...suspected, ...certain].filter(([value]) => !kept.has(value)))
  const carried = new Map<string, string>()
  for (const [token, field] of findCarriedTokens(evidence, issued))
    for (const part of secretPartsOf(token, evidence)) if (!kept.has(token)) carried.set(part, field)
  return { toReplace, sent, issued, carried, foreignRows, stored: [...stored], kept, unmaskable: [...unmaskable] }
}
