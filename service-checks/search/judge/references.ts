/** Compares states up to the renaming of new ids: each id must connect the same rows in both. */
import type { Difference } from '../../results/operation-results.ts'
import { minus } from '../data/lists.ts'
import type { Masked } from './masker.ts'

/** A new or changed row, with only the columns that are compared. */
export interface ComparedRow {
  readonly table: string
  readonly key: readonly string[]
  readonly text: string
  readonly names: Masked['names']
}

interface Mention {
  readonly table: string
  readonly column: string
  readonly isKey: boolean
  readonly row: string
}

/**
 * For each new id, the places that mention it. A random value counts only if it is the key of a row: others, such as the
 * id of a process, are equal or not depending on the replica.
 */
function mentionsByName(rows: readonly ComparedRow[]): readonly (readonly Mention[])[] {
  const all = rows.flatMap(({ table, key, text, names }) =>
    names.map(({ column, name, isUnique }) => {
      const isKey = key.includes(column)
      return { name, isIdentity: isUnique || (isKey && key.length === 1), mention: { table, column, isKey, row: text } }
    }),
  )
  return [...Map.groupBy(all, ({ name }) => name).values()]
    .filter((group) => group.some(({ isIdentity }) => isIdentity))
    .map((group) => group.map(({ mention }) => mention))
}

function signatureOf(mentions: readonly Mention[]): string {
  return JSON.stringify(mentions.map((mention) => JSON.stringify(mention)).sort())
}

/** Call this for states whose masked rows are equal. Returns a column whose id refers to another row than it should. */
export function referenceDifferences(actual: readonly ComparedRow[], serial: readonly ComparedRow[]): Difference[] {
  const [ours, theirs] = [mentionsByName(actual), mentionsByName(serial)]
  const wrong = minus(ours, theirs, signatureOf).sort((a, b) => b.length - a.length)[0]
  if (wrong === undefined) return []
  const expected = minus(theirs, ours, signatureOf)
  const isExpectedWith = (one: Mention, other: Mention): boolean =>
    expected.some((mentions) => minus([one, other], mentions).length === 0)
  const target = wrong.find(({ isKey }) => isKey) ?? wrong[0]!
  const others = wrong.filter((mention) => mention !== target)
  const stray = others.find((mention) => !isExpectedWith(mention, target)) ?? others[0] ?? target
  const rightGroup = expected.find((mentions) => minus([stray], mentions).length === 0)
  const rightTarget = rightGroup?.find(({ isKey }) => isKey) ?? rightGroup?.[0]
  return [{ table: stray.table, column: stray.column, now: target.row, serial: rightTarget?.row, isReference: true }]
}
