/** Pairs the values of a trial with the corresponding values of its twins. */
import { keysPath, responsePath } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import type { Changes, TrialResult } from '../data/trial.ts'
import { decoded, forEachLeaf, isTree } from '../data/values.ts'

/** One value of a trial. `twins` has undefined for a twin whose data has another shape there. */
export interface AlignedLeaf {
  readonly path: string
  readonly text: string
  readonly twins: readonly (string | undefined)[]
  /** Whether it is in the state after the follow-up of the trial. */
  readonly isLater: boolean
}

export interface Alignment {
  readonly leaves: readonly AlignedLeaf[]
  /** The paths of the objects whose keys differ in a twin. */
  readonly maps: readonly string[]
}

/** Bounds the quadratic search for similar items. Longer lists are paired by position. */
const MAX_SEARCHED_ITEMS = 200

export function align(spec: Pick<Spec, 'operations'>, base: TrialResult, twins: readonly TrialResult[]): Alignment {
  const leaves: AlignedLeaf[] = []
  const maps: string[] = []
  const walk = (given: unknown, givenOthers: readonly unknown[], path: string, isLater: boolean): void => {
    const value = decoded(given)
    const others = givenOthers.map((other) => (other === undefined ? undefined : decoded(other)))
    if (value === null) return
    if (!isTree(value)) {
      const texts = others.map((other) =>
        other === undefined || other === null || isTree(other) ? undefined : String(other),
      )
      leaves.push({ path, text: String(value), twins: texts, isLater })
    } else if (Array.isArray(value)) {
      const paired = others.map((other) => (Array.isArray(other) ? pairItems(value, other) : []))
      for (const [index, item] of value.entries())
        walk(
          item,
          paired.map((items) => items[index]),
          path,
          isLater,
        )
    } else if (others.some((other) => hasOtherKeys(value, other))) {
      maps.push(path)
      const entries = Object.entries(value)
      const paired = others.map((other) => (isTree(other) ? pairItems(entries, Object.entries(other)) : []))
      for (const [index, [key, item]] of entries.entries()) {
        walk(
          key,
          paired.map((pairs) => pairs[index]?.[0]),
          keysPath(path),
          isLater,
        )
        walk(
          item,
          paired.map((pairs) => pairs[index]?.[1]),
          path,
          isLater,
        )
      }
    } else {
      for (const [key, item] of Object.entries(value))
        walk(
          item,
          others.map((other) => (isTree(other) ? other[key] : undefined)),
          `${path}.${key}`,
          isLater,
        )
    }
  }
  const walkState = (pick: (result: TrialResult) => Changes | undefined, isLater: boolean): void => {
    for (const [table, { added }] of Object.entries(pick(base)?.tables ?? {}))
      walk(
        added,
        twins.map((twin) => pick(twin)?.tables[table]?.added),
        table,
        isLater,
      )
  }
  walkState(({ changes }) => changes, false)
  walkState(({ later }) => later?.changes, true)
  for (const [index, { operation, body, outcome }] of base.calls.entries()) {
    const bodies = twins.map(({ calls }) => (calls[index]?.outcome === outcome ? calls[index].body : undefined))
    walk(body, bodies, responsePath(spec.operations[operation]!.name), false)
  }
  return { leaves, maps }
}

/** With as many keys but other ones, the keys are values. With fewer or more, the twin took another course. */
function hasOtherKeys(value: Readonly<Record<string, unknown>>, other: unknown): boolean {
  const keys = Object.keys(value)
  return isTree(other) && Object.keys(other).length === keys.length && keys.some((key) => !Object.hasOwn(other, key))
}

/** Orders `others` like `items`, by the leaves that they share and then by position. */
function pairItems<Item>(items: readonly unknown[], others: readonly Item[]): readonly (Item | undefined)[] {
  if (items.length > MAX_SEARCHED_ITEMS) return items.length === others.length ? others : []
  const theirLeaves = others.map((other) => new Set(leavesOf(other)))
  const pairs = items.flatMap((item, index) => {
    const own = leavesOf(item)
    return theirLeaves.map((leaves, otherIndex) => {
      const shared = own.filter((leaf) => leaves.has(leaf)).length
      return { index, otherIndex, shared, distance: Math.abs(index - otherIndex) }
    })
  })
  pairs.sort((a, b) => b.shared - a.shared || a.distance - b.distance)
  const paired: (Item | undefined)[] = items.map(() => undefined)
  const [taken, theirsTaken] = [new Set<number>(), new Set<number>()]
  for (const { index, otherIndex } of pairs) {
    if (taken.has(index) || theirsTaken.has(otherIndex)) continue
    taken.add(index)
    theirsTaken.add(otherIndex)
    paired[index] = others[otherIndex]
  }
  return paired
}

function leavesOf(value: unknown): string[] {
  const leaves: string[] = []
  forEachLeaf(value, '', (leaf, path) => leaves.push(JSON.stringify([path, leaf])))
  return leaves
}
