/** Finds the tokens that the service gave to one test, and that the journey of another test would hold as they are. */
import { decodeJwt } from '../../format/jwt.ts'
import { leavesOf, mapMessage, percentDecoded } from '../../format/leaves.ts'
import { digestsOf } from '../digests.ts'
import type { Draft } from '../exchange.ts'
import { credentialsAt } from './credentials.ts'
import { fieldOf } from './field-rules.ts'
import { looksRandom, opaqueWordsOf } from './opaque.ts'
import type { Evidence } from './evidence.ts'

const LONG_WORD = /[\w+/-]{8,}/g

/** Returns the field of each such token. A token that a response of the same journey gave becomes a reference instead. */
export function findCarriedTokens({ groups, rules, rows }: Evidence, issued: ReadonlySet<string>): Map<string, string> {
  const fields = new Map<string, string>()
  for (const group of groups) {
    const rowsWith = rows.within(group[0]!.fixtures)
    const received = new Set<string>()
    for (const { request, values } of group) {
      for (const [leaf, place] of leavesOf((map) => mapMessage(request, map)))
        for (const { value, kind, isKept } of credentialsAt(leaf, place, rules)) {
          const isGenerated = kind === 'token' && issued.has(value) && looksRandom(value)
          const becomesReference = received.has(value) && rowsWith(value).length === 0
          if (isGenerated && !isKept && !becomesReference) fields.set(value, fieldOf(place))
        }
      for (const value of formsOf(values)) received.add(value)
    }
  }
  return fields
}

function formsOf(values: Draft['values']): string[] {
  return [...values.values()].map(String).flatMap((text) => [text, ...opaqueWordsOf(text)])
}

/**
 * The parts of a token to replace. If a row has only a part, such as the secret of `ID|SECRET`, the rest must still fit
 * it. A stored id with its signature stays: no stand-in would be accepted, and it is valid only with that row of the tests.
 */
export function secretPartsOf(token: string, { rows, keys }: Evidence): string[] {
  const isStored = (value: string): boolean => {
    const forms = [value, ...[undefined, ...keys].flatMap((key) => digestsOf(value, key))]
    return forms.some((form) => rows.rowsWith(form).length > 0)
  }
  if (decodeJwt(token) !== undefined || isStored(token)) return [token]
  const words = percentDecoded(token).match(LONG_WORD) ?? []
  if (!words.some(isStored)) return [token]
  return words.every(isStored) ? words : []
}
