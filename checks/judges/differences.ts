import { listed } from './finding.ts'
import { identity } from './identity.ts'
import { valuesOf } from '../history.ts'
import { inWords, samePlain } from '../plain.ts'

const MAX_LISTED = 3

/**
 * Describes the first few differences between two collections, maps, objects or single values, such as `only T1 has 4,
 * 5` or `"x" is 1 in T1 and 2 in T2`.
 *
 * @param names the labels of the two values.
 */
export function differences(left: unknown, right: unknown, names: readonly [string, string]): readonly string[] {
  const [leftValues, rightValues] = [valuesOf(left), valuesOf(right)]
  if (leftValues !== undefined && rightValues !== undefined) return ofCollections(leftValues, rightValues, names)
  const [leftFields, rightFields] = [fieldsOf(left), fieldsOf(right)]
  if (leftFields !== undefined && rightFields !== undefined) return ofFields(leftFields, rightFields, names)
  return [`${names[0]} has ${inWords(left)} and ${names[1]} has ${inWords(right)}`]
}

interface Field {
  readonly name: unknown
  readonly value: unknown
}

function fieldsOf(content: unknown): ReadonlyMap<unknown, Field> | undefined {
  if (typeof content !== 'object' || content === null || ArrayBuffer.isView(content)) return undefined
  const pairs: readonly (readonly [unknown, unknown])[] =
    content instanceof Map ? [...content] : Object.entries(content)
  return new Map(pairs.map(([name, value]) => [identity(name), { name, value }]))
}

function ofCollections(
  left: readonly unknown[],
  right: readonly unknown[],
  names: readonly [string, string],
): readonly string[] {
  const only = [beyond(left, right), beyond(right, left)]
  const phrases = only.flatMap((values, side) =>
    values.length === 0 ? [] : [`only ${names[side === 0 ? 0 : 1]} has ${listed(values)}`],
  )
  return phrases.length > 0 ? phrases : [`${names[0]} and ${names[1]} have the same values in another order`]
}

/** The multiset difference `values − others`. */
function beyond(values: readonly unknown[], others: readonly unknown[]): readonly unknown[] {
  const counts = new Map<unknown, number>()
  for (const other of others) counts.set(identity(other), (counts.get(identity(other)) ?? 0) + 1)
  return values.filter((value) => {
    const count = counts.get(identity(value)) ?? 0
    counts.set(identity(value), count - 1)
    return count <= 0
  })
}

function ofFields(
  left: ReadonlyMap<unknown, Field>,
  right: ReadonlyMap<unknown, Field>,
  [leftName, rightName]: readonly [string, string],
): readonly string[] {
  const phrases: string[] = []
  for (const [key, { name, value }] of left) {
    const other = right.get(key)
    if (other === undefined) phrases.push(`only ${leftName} has ${inWords(name)}`)
    else if (!samePlain(value, other.value)) {
      phrases.push(`${inWords(name)} is ${inWords(value)} in ${leftName} and ${inWords(other.value)} in ${rightName}`)
    }
  }
  for (const [key, { name }] of right) if (!left.has(key)) phrases.push(`only ${rightName} has ${inWords(name)}`)
  const more = phrases.length - MAX_LISTED
  return more > 0 ? [...phrases.slice(0, MAX_LISTED), `there are ${more} more differences`] : phrases
}
