import { differenceOf } from '../../contract/change-tracker.ts'
import type { StoredRow, TableDifference } from '../../contract/service-provider.ts'

/** A row, a document or a Redis key, as it was last read. */
export interface Entry {
  /** Where the server keeps it. */
  readonly id: string
  /** Its contents in a form from which it can be restored exactly. */
  readonly exact: string
  /** The columns that `exact` has, if they can change. */
  readonly shape?: string
  /** What snapshots show for it. */
  readonly rows: readonly StoredRow[]
}

/** The entries of a table at one moment. */
export interface TableImage {
  readonly key: readonly string[]
  readonly entries: readonly Entry[]
}

/**
 * A query without ORDER BY returns rows in the order in which they are stored. So that every trial sees the same order,
 * a table up to this size is refilled as a whole, which takes a few milliseconds.
 */
const MAX_REFILLED_ENTRIES = 500

function contentsOf({ shape = '', exact }: Entry): string {
  return `${shape}\n${exact}`
}

/** A copy of one table, which knows how it differs from a baseline. */
export class TableCopy {
  key: readonly string[] = []
  /** False once the table has been dropped. */
  exists = true
  /** Whether an entry has changed or moved since the baseline was taken or restored. */
  isTouched = false
  readonly entries = new Map<string, Entry>()
  /** The entries that the baseline lacks, by id. */
  private readonly fresh = new Map<string, Entry>()
  /** The entries of the baseline that are gone, by contents. An id is not enough, because rows can move. */
  private readonly missing = new Map<string, Entry[]>()
  private smallBaseline: readonly Entry[] | undefined = []
  private cachedRows: readonly StoredRow[] | undefined
  private cachedImage: TableImage | undefined
  private baselineImage: TableImage | undefined

  /** The same object until an entry changes. */
  get image(): TableImage {
    return (this.cachedImage ??= { key: this.key, entries: [...this.entries.values()] })
  }

  get rows(): readonly StoredRow[] {
    return (this.cachedRows ??= [...this.entries.values()].flatMap(({ rows }) => rows))
  }

  get differsFromBaseline(): boolean {
    return this.fresh.size + this.missing.size > 0
  }

  get added(): readonly Entry[] {
    return [...this.fresh.values()]
  }

  get removed(): readonly Entry[] {
    return [...this.missing.values()].flat()
  }

  /** All entries of the baseline in their order, if there are few enough to refill the table. */
  get refill(): readonly Entry[] | undefined {
    return this.smallBaseline
  }

  /** Takes the baseline from an equal table of another database. */
  setBaseline(image: TableImage): void {
    if (image === this.baselineImage) return
    this.markBaseline()
    this.baselineImage = image
    this.smallBaseline = image.entries.length <= MAX_REFILLED_ENTRIES ? image.entries : undefined
    for (const entry of image.entries) this.noteMissing(entry)
    for (const entry of this.entries.values()) this.add(entry)
    this.isTouched = this.differsFromBaseline
  }

  markBaseline(): void {
    this.baselineImage = undefined
    this.fresh.clear()
    this.missing.clear()
    this.isTouched = false
    this.smallBaseline = this.entries.size <= MAX_REFILLED_ENTRIES ? [...this.entries.values()] : undefined
  }

  /** Takes the result of reading the entries with some ids again. `found` may have further ones. */
  update(ids: Iterable<string>, found: readonly Entry[]): void {
    const byId = new Map(found.map((entry) => [entry.id, entry]))
    const isSame = (a: Entry | undefined, b: Entry | undefined): boolean =>
      a?.exact === b?.exact && a?.shape === b?.shape
    const stale = [...new Set([...ids, ...byId.keys()])].filter((id) => !isSame(this.entries.get(id), byId.get(id)))
    for (const id of stale) this.remove(id)
    for (const id of stale) if (byId.has(id)) this.add(byId.get(id)!)
    if (stale.length === 0) return
    this.isTouched = true
    this.cachedRows = this.cachedImage = undefined
  }

  /** Returns an equal entry that uses the memory of one which is already known, if there is one. */
  shareContents(entry: Entry): Entry {
    const current = this.entries.get(entry.id)
    if (current?.exact === entry.exact && current.shape === entry.shape) return current
    const inBaseline = this.missing.size === 0 ? undefined : this.missing.get(contentsOf(entry))?.[0]
    if (inBaseline === undefined) return entry
    return inBaseline.id === entry.id ? inBaseline : { ...inBaseline, id: entry.id }
  }

  /** Takes the result of reading the whole table. */
  replace(found: readonly Entry[]): void {
    if (this.entries.size > 0 || found.length === 0) return this.update(this.entries.keys(), found)
    // The first read of a large table has nothing to compare.
    for (const entry of found) this.add(entry)
    this.isTouched = true
    this.cachedRows = this.cachedImage = undefined
  }

  difference(): TableDifference {
    const [before, after] = [this.removed, this.added].map((entries) => entries.flatMap(({ rows }) => rows))
    return { key: this.key, ...differenceOf(before!, after!) }
  }

  private remove(id: string): void {
    const entry = this.entries.get(id)
    this.entries.delete(id)
    if (entry !== undefined && !this.fresh.delete(id)) this.noteMissing(entry)
  }

  private noteMissing(entry: Entry): void {
    const contents = contentsOf(entry)
    const equals = this.missing.get(contents)
    if (equals === undefined) this.missing.set(contents, [entry])
    else equals.push(entry)
  }

  private add(entry: Entry): void {
    this.entries.set(entry.id, entry)
    const equals = this.missing.size === 0 ? undefined : this.missing.get(contentsOf(entry))
    if (equals === undefined) this.fresh.set(entry.id, entry)
    else if (equals.length > 1) equals.pop()
    else this.missing.delete(contentsOf(entry))
  }
}
