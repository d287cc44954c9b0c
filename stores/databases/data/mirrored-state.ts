import type {
  ChangeTracker,
  StoreChanges,
  StoredTable,
  StoreSnapshot,
  StoreState,
} from '../../contract/service-provider.ts'
import { type Ageing, ageText, type CopyTracker } from './ageing.ts'
import { type Entry, TableCopy, type TableImage } from './table-copy.ts'

/** What a state covers. Only a server that Petrel has started itself may be read and reset as a whole. */
export type Scope = 'server' | 'database'

const NO_ROWS: TableImage = { key: [], entries: [] }

/** Keeps a copy of a server's data. After the first read, it only asks for what may have changed. */
export abstract class MirroredState implements StoreState {
  /** By the name of the table in snapshots. Dropped tables stay, without rows. */
  protected readonly copies = new Map<string, TableCopy>()

  /** Brings the copies up to date. Returns the number of idle connections that hold a transaction or a lock. */
  protected abstract refresh(): Promise<number>

  /** Writes the baseline of the up-to-date copies back to the server. */
  protected abstract restore(): Promise<void>

  protected expiryOf(_name: string): Pick<StoredTable, 'expires' | 'lifetimeMs'> {
    return {}
  }

  async snapshot(): Promise<StoreSnapshot> {
    const held = await this.refresh()
    const existing = this.sortedCopies().filter(([, { exists }]) => exists)
    const tables = existing.map(([name, { rows, key }]) => [name, { rows, key, ...this.expiryOf(name) }] as const)
    return { tables: Object.fromEntries(tables), held }
  }

  async track(): Promise<ChangeTracker> {
    await this.refresh()
    this.markBaseline()
    return { changes: () => this.changes(), reset: () => this.reset() }
  }

  async image(): Promise<ReadonlyMap<string, TableImage>> {
    await this.refresh()
    return new Map([...this.copies].filter(([, { exists }]) => exists).map(([name, { image }]) => [name, image]))
  }

  /** Replaces all rows with those of an image, which may be of another database, and tracks the changes from there. */
  async trackFrom(image: ReadonlyMap<string, TableImage>): Promise<CopyTracker> {
    const isFirst = this.copies.size === 0
    // The baseline comes first, so that the rows which are read can share its memory.
    this.setBaseline(image)
    if (isFirst) await this.compareWithBaseline()
    await this.reset()
    return { changes: () => this.changes(), reset: () => this.reset(), age: (ageing) => this.age(ageing, image) }
  }

  async save(): Promise<() => Promise<void>> {
    return (await this.track()).reset
  }

  /** Returns the `exact` form of an entry with its times aged. */
  protected ageEntry(exact: string, ageing: Ageing): string {
    return ageText(exact, ageing)
  }

  /** Writes the aged rows as a reset would, so that no trigger fires. */
  protected async age(ageing: Ageing, baseline: ReadonlyMap<string, TableImage>): Promise<boolean> {
    const image = new Map(await this.image())
    let hasAged = false
    for (const [name, { key, entries }] of image) {
      const aged = new Map<Entry, Entry>()
      for (const entry of this.copyOf(name).added) {
        const exact = this.ageEntry(entry.exact, ageing)
        if (exact !== entry.exact) aged.set(entry, { ...entry, exact })
      }
      if (aged.size === 0) continue
      image.set(name, { key, entries: entries.map((entry) => aged.get(entry) ?? entry) })
      hasAged = true
    }
    if (!hasAged) return false
    try {
      this.setBaseline(image)
      await this.reset()
    } finally {
      this.setBaseline(baseline)
    }
    return true
  }

  private setBaseline(image: ReadonlyMap<string, TableImage>): void {
    for (const name of new Set([...this.copies.keys(), ...image.keys()]))
      this.copyOf(name).setBaseline(image.get(name) ?? NO_ROWS)
  }

  protected markBaseline(): void {
    for (const copy of this.copies.values()) copy.markBaseline()
  }

  protected copyOf(name: string): TableCopy {
    if (!this.copies.has(name)) this.copies.set(name, new TableCopy())
    return this.copies.get(name)!
  }

  /** Empties the copies of the tables that are not listed. */
  protected keepOnly(names: ReadonlySet<string>): void {
    for (const [name, copy] of this.copies) {
      copy.exists = names.has(name)
      if (!copy.exists) copy.replace([])
    }
  }

  protected async changes(): Promise<StoreChanges> {
    const held = await this.refresh()
    const tables = this.sortedCopies()
      .filter(([, copy]) => copy.differsFromBaseline)
      .map(([name, copy]) => [name, copy.difference()] as const)
      .filter(([, { removed, added }]) => removed.length + added.length > 0)
      .map(([name, difference]) => [name, { ...difference, ...this.expiryOf(name) }] as const)
    return { tables: Object.fromEntries(tables), held }
  }

  private async reset(): Promise<void> {
    await this.refresh()
    await this.restore()
    // A service may have written again in the meantime.
    await this.compareWithBaseline()
  }

  private async compareWithBaseline(): Promise<void> {
    await this.refresh()
    for (const copy of this.copies.values()) copy.isTouched = copy.differsFromBaseline
  }

  private sortedCopies(): readonly (readonly [string, TableCopy])[] {
    return [...this.copies].sort(([a], [b]) => (a < b ? -1 : 1))
  }
}
