/** Compares the values of replicas, and says how they differ in a way that tells one bug from another. */
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Json } from '../data.ts'
import { NEWCOMER } from '../layout.ts'
import { type ActionRecord, describeAction } from '../run/actions.ts'
import type { Finding } from './finding.ts'
import { isRecord } from '../../sim/machine/records.ts'

export interface Reading {
  readonly node: NodeId
  readonly role: string
  /** The result of `read`, encoded so that equal values have equal texts. */
  readonly text: string
}

interface Difference {
  readonly path: readonly string[]
  readonly left: Json | undefined
  readonly right: Json | undefined
}

/** The form of the results of `draw.unique()`. */
const UNIQUE = /v\d+(?:\.\d+)?/g
/** The summary has one excerpt of each side. The report has the whole values. */
const EXCERPT_LENGTH = 70

export function areEqual(readings: readonly Reading[]): boolean {
  return readings.every(({ text }) => text === readings[0]!.text)
}

export function findDivergence(all: readonly Reading[], actions: readonly ActionRecord[]): Finding | undefined {
  if (areEqual(all)) return undefined
  const established = all.filter(({ node }) => node !== NEWCOMER)
  const isOnlyNewcomer = areEqual(established)
  const readings = isOnlyNewcomer ? all : established
  const first = readings[0]!
  const other = readings.find(({ text }) => text !== first.text)!
  const difference = findDifference(JSON.parse(first.text) as Json, JSON.parse(other.text) as Json, [])
  const [left, right] = excerptsOf(difference)
  const place = difference.path.length === 0 ? '' : `at ${difference.path.join('.')}, `
  const summary = `${place}${first.node} has ${left} and ${other.node} has ${right}`
  const nodes = [first.node, other.node]
  if (isOnlyNewcomer) {
    const because = ['Only the newcomer differs. If the system does not admit new replicas, set newcomer: false.']
    return { shape: 'the newcomer differs', summary, nodes, because }
  }
  const differing = new Set(JSON.stringify(difference).match(UNIQUE))
  const suspects = actions.filter(({ uniques }) => uniques.some((value) => differing.has(value)))
  return { summary, nodes, ...(blameAction(readings, suspects) ?? { shape: shapeOf(difference) }) }
}

/** Finds an action whose unique value the replicas have a different number of times, preferably more than once. */
function blameAction(
  readings: readonly Reading[],
  actions: readonly ActionRecord[],
): Omit<Finding, 'summary'> | undefined {
  const found = readings.map(({ text }) => text.match(UNIQUE) ?? [])
  const uneven = actions
    .flatMap((action) =>
      action.uniques.map((subject) => {
        const counts = found.map((values) => values.filter((value) => value === subject).length)
        return { action, subject, counts, min: Math.min(...counts), max: Math.max(...counts) }
      }),
    )
    .filter(({ min, max }) => min !== max)
  const blamed = uneven.find(({ min }) => min > 0) ?? uneven.at(-1)
  if (blamed === undefined) return undefined
  const { action, subject, counts, min, max } = blamed
  const namesWith = (count: number): string =>
    readings
      .filter((_, index) => counts[index] === count)
      .map(({ node }) => node)
      .join(', ')
  const origin = `${subject}, from ${describeAction(action)} on ${action.node},`
  if (min > 0) {
    const because = [`${origin} occurs ${max} times on ${namesWith(max)}, but ${min} on ${namesWith(min)}.`]
    return { shape: `a value of ${action.action} is repeated`, subject, because }
  }
  // An edit that never reached the server is another bug than one that the server did not pass on.
  const holders = new Set(readings.filter((_, index) => counts[index]! > 0).map(({ role }) => role))
  const hasSpread = [...holders].some((role) => role !== action.role)
  const because = [`${origin} is on ${namesWith(max)} but not on ${namesWith(0)}.`]
  return { shape: `a value of ${action.action} is missing ${hasSpread ? 'downstream' : 'upstream'}`, subject, because }
}

function shapeOf({ path, left, right }: Difference): string {
  const lettersOf = (value: Json | undefined): string => [...(JSON.stringify(value) ?? '')].sort().join('')
  const isSequence = typeof left === 'string' || Array.isArray(left)
  const kind = isSequence && lettersOf(left) === lettersOf(right) ? 'another order' : 'another value'
  return `${kind} in ${path[0]?.replaceAll(/\d+/g, '') ?? 'the whole'}`
}

/** Descends through objects to the first field that differs. Lists are shown whole, since their items may have moved. */
function findDifference(left: Json | undefined, right: Json | undefined, path: readonly string[]): Difference {
  if (!isRecord(left) || !isRecord(right)) return { path, left, right }
  const [leftFields, rightFields] = [new Map(Object.entries(left)), new Map(Object.entries(right))]
  const keys = [...leftFields.keys(), ...rightFields.keys()]
  const key = keys.find((one) => JSON.stringify(leftFields.get(one)) !== JSON.stringify(rightFields.get(one)))!
  if (key.startsWith('$')) return { path, left, right }
  return findDifference(leftFields.get(key), rightFields.get(key), [...path, key])
}

/** Both sides, from shortly before the first character in which they differ. */
function excerptsOf({ left, right }: Difference): readonly string[] {
  const texts = [left, right].map((value) => JSON.stringify(value) ?? 'nothing')
  let same = 0
  while (same < texts[0]!.length && texts[0]![same] === texts[1]![same]) same++
  const from = same < EXCERPT_LENGTH * 0.75 ? 0 : same - EXCERPT_LENGTH / 2
  const to = from + EXCERPT_LENGTH
  return texts.map((text) => `${from > 0 ? '...' : ''}${text.slice(from, to)}${text.length > to ? '...' : ''}`)
}
