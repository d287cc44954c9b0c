/** Replaces the generated parts of values, as far as twin runs have shown them to be generated. */
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { type Instant, timeOf } from '../data/instants.ts'
import { EARLIER_IDS, ID_RANGES, type Origin } from '../data/masks.ts'
import { coveredBy, keysPath, namedBy } from '../data/paths.ts'
import type { Rules } from '../data/spec.ts'
import type { Changes } from '../data/trial.ts'
import { decoded, forEachLeaf, isTree, type Leaf, QUANTITY, tokensOf } from '../data/values.ts'

export const NEW = '<new>'
export const TIME = '<time>'
export const REPLICA = '<replica>'

/** A row or a response with its generated parts replaced, and what those parts were. */
export interface Masked {
  readonly value: unknown
  /** `value` as JSON. */
  readonly text: string
  /** The times, sorted by column and then by value. */
  readonly instants: readonly (Instant & { readonly column: string })[]
  /** The same times, in the order in which `text` shows them. */
  readonly shownInstants: Masked['instants']
  /** The ids and random values. One that `isUnique` stands for a single row wherever it appears. */
  readonly names: readonly {
    readonly column: string
    readonly name: string
    readonly isUnique: boolean
    readonly isRandom: boolean
  }[]
  /** The columns with a value that no twin run has explained. */
  readonly unexplained: readonly string[]
  /** The masked items of each list as JSON, in the order that `value` has lost. */
  readonly lists: readonly { readonly column: string; readonly items: readonly string[] }[]
}

type Opaque = Extract<Origin, { kind: 'opaque' }>

/** The origins of one path. */
interface PathOrigins {
  /** The values that never varied, and those that did. */
  readonly data: ReadonlySet<string>
  readonly varying: ReadonlySet<string>
  readonly firstIds: readonly number[]
  readonly opaque: readonly Opaque[]
  readonly replicas: readonly string[]
  readonly hasTimes: boolean
  readonly isMap: boolean
}

/** The parts that one call of `Masker.mask` has found so far. */
interface Found {
  readonly instants: Masked['instants'][number][]
  readonly names: Masked['names'][number][]
  readonly unexplained: string[]
  readonly lists: Masked['lists'][number][]
}

/** Where a value is. `column` stops growing inside a list, which is compared as a whole. */
interface Position {
  readonly path: string
  readonly column: string
  readonly isInList: boolean
}

function summarize(origins: readonly Origin[]): PathOrigins {
  const varying = new Set(origins.flatMap((origin) => (origin.kind === 'varying' ? origin.text : [])))
  const data = origins.flatMap((origin) => (origin.kind === 'data' && !varying.has(origin.text) ? origin.text : []))
  return {
    data: new Set(data),
    varying,
    firstIds: origins.flatMap((origin) => (origin.kind === 'id' ? origin.first : [])),
    opaque: origins.filter((origin) => origin.kind === 'opaque'),
    replicas: origins.flatMap((origin) => (origin.kind === 'replica' ? origin.names : [])),
    hasTimes: origins.some(({ kind }) => kind === 'time'),
    isMap: origins.some(({ kind }) => kind === 'map'),
  }
}

/** What is known about each path, with the user's options applied. */
export class OriginIndex {
  readonly isIgnored: (path: string) => boolean
  /** Whether `strict` names exactly this column. */
  readonly isUnmasked: (path: string) => boolean
  private readonly byPath: ReadonlyMap<string, PathOrigins>

  constructor(origins: readonly Origin[], rules: Pick<Rules, 'ignore' | 'strict'>) {
    this.isIgnored = coveredBy(rules.ignore)
    this.isUnmasked = namedBy(rules.strict)
    const groups = Map.groupBy(origins, ({ path }) => path)
    this.byPath = new Map(Array.from(groups, ([path, group]) => [path, summarize(group)]))
  }

  at(path: string): PathOrigins | undefined {
    return this.byPath.get(path)
  }
}

/** Masks the rows and responses of one trial. */
export class Masker {
  private readonly index: OriginIndex
  private readonly changes: Changes
  private readonly oldValues: ReadonlySet<string>
  /** By path, the values of the rows that the trial has changed. Even a short value is recognised there. */
  private readonly replaced = new Map<string, Set<string>>()

  constructor(index: OriginIndex, changes: Changes) {
    this.index = index
    this.changes = changes
    for (const [table, { removed }] of Object.entries(changes.tables))
      forEachLeaf(removed, table, (leaf, path) =>
        this.replaced.set(path, (this.replaced.get(path) ?? new Set<string>()).add(String(leaf))),
      )
    const issued = this.issuedKeys()
    this.oldValues = new Set(changes.oldValues.filter((value) => !issued.has(value)))
  }

  /** The keys of new rows that a counter has issued since `setup`. Old data can equal one only by coincidence. */
  private issuedKeys(): ReadonlySet<string> {
    const issued = new Set<string>()
    for (const [table, { key, added }] of Object.entries(this.changes.tables))
      for (const column of key) {
        const path = `${table}.${column}`
        const firstIds = this.index.at(path)?.firstIds ?? []
        for (const text of added.map((row) => String(row[column]))) {
          const isIssued = firstIds.some((first) =>
            isBetween(Number(text), first + EARLIER_IDS, first + ID_RANGES.spacing),
          )
          if (isIssued && this.replaced.get(path)?.has(text) !== true) issued.add(text)
        }
      }
    return issued
  }

  mask(value: StoredRow | unknown, path: string): Masked {
    const found: Found = { instants: [], names: [], unexplained: [], lists: [] }
    const masked = this.maskValue(value, { path, column: '', isInList: false }, found)
    const shownInstants = [...found.instants]
    found.instants.sort((a, b) => (a.column === b.column ? a.ms - b.ms : a.column < b.column ? -1 : 1))
    return { value: masked, text: JSON.stringify(masked) ?? '', shownInstants, ...found }
  }

  /** Returns undefined for an ignored value. */
  private maskValue(given: unknown, at: Position, found: Found): unknown {
    if (this.index.isIgnored(at.path)) return undefined
    const value = decoded(given)
    if (!isTree(value)) return this.maskLeaf(value as Leaf, at, found)
    const inList = { ...at, isInList: true }
    if (Array.isArray(value)) {
      const { sorted, givenTexts } = maskList(value, found, (item) => this.maskValue(item, inList, found))
      if (value.length > 1) found.lists.push({ column: at.column, items: givenTexts })
      return sorted
    }
    const entries = Object.entries(value)
    if (this.index.at(at.path)?.isMap === true) {
      const keys = { ...inList, path: keysPath(at.path) }
      return maskList(entries, found, ([key, item]) => [
        this.maskLeaf(key, keys, found),
        this.maskValue(item, inList, found),
      ]).sorted
    }
    const fields = entries
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, item]) => [key, this.maskValue(item, fieldOf(at, key), found)] as const)
    return Object.fromEntries(fields.filter(([, item]) => item !== undefined))
  }

  private maskLeaf(leaf: Leaf, at: Position, found: Found): Leaf {
    if (leaf === null) return null
    const text = String(leaf)
    const origins = this.index.at(at.path)
    const wasReplaced = this.replaced.get(at.path)?.has(text) === true && origins?.varying.has(text) !== true
    const isOld = wasReplaced || this.oldValues.has(text)
    const isData = origins?.data.has(text) === true
    let masked = text
    if (origins !== undefined) {
      if (!isOld && !isData) masked = this.withoutOpaque(masked, origins, at, found)
      // An old time must be masked too, or refreshing `updated_at` would count as an effect.
      if (isOld || !isData) masked = this.withoutQuantities(masked, origins, at.column, isOld, found)
      if (origins.replicas.length > 0 && !this.index.isUnmasked(at.path)) masked = withoutReplicas(masked, origins)
    }
    const isWhollyMasked = masked === NEW || masked === TIME
    if (!isOld && !isData && !isWhollyMasked) found.unexplained.push(at.column)
    return masked === text ? leaf : masked
  }

  private withoutOpaque(text: string, { opaque }: PathOrigins, { path, column }: Position, found: Found): string {
    const isUnmasked = this.index.isUnmasked(path)
    let masked = text
    for (const origin of opaque) {
      // Random values cannot be equal in two runs, so `strict` compares which of them are repeated.
      if (isUnmasked && origin.source !== 'random') continue
      masked = replaceBetween(masked, origin, (part) => {
        const isMeasurement = origin.source !== 'elapsed' || /\d/.test(part)
        if (this.oldValues.has(part) || part === NEW || !isMeasurement) return part
        found.names.push({ column, name: part, isUnique: isUnmasked, isRandom: origin.source === 'random' })
        return NEW
      })
    }
    return masked
  }

  private withoutQuantities(text: string, origins: PathOrigins, column: string, isOld: boolean, found: Found): string {
    const { hasTimes, firstIds } = origins
    if (!hasTimes && firstIds.length === 0) return text
    const { period, serverPeriod, setupPeriods } = this.changes
    return text.replaceAll(QUANTITY, (quantity) => {
      const isOldPart = isOld || this.oldValues.has(quantity)
      const number = Number(quantity)
      if (!isOldPart && firstIds.some((first) => isBetween(number, first, first + ID_RANGES.spacing))) {
        // Small counters are not moved apart, so two of them may issue the same number.
        found.names.push({ column, name: String(number), isUnique: number >= ID_RANGES.firstId, isRandom: false })
        return NEW
      }
      const ms = hasTimes ? timeOf(quantity, period[0]) : undefined
      if (ms === undefined) return quantity
      found.instants.push(
        isOldPart ? { column, ms, periods: setupPeriods } : { column, ms, periods: [period], serverPeriod },
      )
      return TIME
    })
  }
}

function isBetween(number: number, from: number, below: number): boolean {
  return number >= from && number < below
}

function fieldOf({ path, column, isInList }: Position, key: string): Position {
  const nested = column === '' ? key : `${column}.${key}`
  return { path: `${path}.${key}`, column: isInList ? column : nested, isInList }
}

/** The order of a list often depends on a random id or on timing, so only the guess `list order` compares it. */
function maskList<Item>(
  items: readonly Item[],
  found: Found,
  maskItem: (item: Item) => unknown,
): { sorted: readonly unknown[]; givenTexts: readonly string[] } {
  const earlierCount = found.instants.length
  const masked = items.map((item) => {
    const value = maskItem(item)
    return { value, text: JSON.stringify(value) ?? '', instants: found.instants.splice(earlierCount) }
  })
  const givenTexts = masked.map(({ text }) => text)
  masked.sort((a, b) => (a.text < b.text ? -1 : 1))
  for (const instant of masked.flatMap(({ instants }) => instants)) found.instants.push(instant)
  return { sorted: masked.map(({ value }) => value), givenTexts }
}

function withoutReplicas(text: string, { replicas }: PathOrigins): string {
  return tokensOf(text)
    .map((token) => (replicas.includes(token) ? REPLICA : token))
    .join('')
}

/** Replaces each part of the text that lies between `after` and `before`. */
function replaceBetween(text: string, { after, before }: Opaque, replace: (part: string) => string): string {
  let result = ''
  let copied = 0
  while (copied < text.length) {
    const found = text.indexOf(after, copied)
    if (found < 0) break
    const start = found + after.length
    const end = before === '' ? text.length : text.indexOf(before, start + 1)
    if (end <= start) break
    result += text.slice(copied, start) + replace(text.slice(start, end))
    copied = end
    if (after === '') break
  }
  return result + text.slice(copied)
}
