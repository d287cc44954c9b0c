/** Where the items of `localStorage` and `sessionStorage` live. */
import { TAB_STEPS } from '../../../sim/faults/tab-faults.ts'
import type { SourceLine } from '../../../sim/machine/kernel.ts'
import type { PagePipes } from '../pipes.ts'

export type Items = Map<string, string>

/** A null key clears the area, and a null value removes the key. */
export interface StorageWrite {
  readonly key: string | null
  readonly newValue: string | null
  readonly source?: SourceLine | undefined
}

export interface StorageChange extends StorageWrite {
  readonly oldValue: string | null
  /** False if another page had already made the same write. */
  readonly hasEffect: boolean
  readonly writer: CachedArea
  readonly version: number
}

export interface StorageArea {
  readonly name: 'localStorage' | 'sessionStorage'
  readonly items: ReadonlyMap<string, string>
  write(write: StorageWrite): void
}

export function createSessionArea(items: Items): StorageArea {
  return { name: 'sessionStorage', items, write: (write) => apply(items, write) }
}

function apply(items: Items, { key, newValue }: StorageWrite): void {
  if (key === null) items.clear()
  else if (newValue === null) items.delete(key)
  else items.set(key, newValue)
}

/** The `localStorage` of one profile, in the browser's process. It orders the writes and tells every page of them. */
export class SharedArea {
  readonly items: Items = new Map()
  readonly caches = new Set<CachedArea>()
  version = 0

  write(writer: CachedArea, write: StorageWrite): void {
    const oldValue = write.key === null ? null : (this.items.get(write.key) ?? null)
    const hasEffect = write.key === null ? this.items.size > 0 : oldValue !== write.newValue
    apply(this.items, write)
    const change = { ...write, oldValue, hasEffect, writer, version: ++this.version }
    for (const cache of this.caches)
      cache.page.toPage('storage', 'an update of its localStorage', () => cache.update(change))
  }
}

/** One page's copy of `localStorage`. As in Chromium, a read never waits for the writes of other pages. */
export class CachedArea implements StorageArea {
  readonly name = 'localStorage'
  readonly page: PagePipes
  private readonly shared: SharedArea
  private readonly onChange: (change: StorageChange) => void
  private cache: Items | undefined
  private loadedVersion = 0
  /** The keys of this page's writes that the browser has not confirmed, oldest first. */
  private readonly unconfirmed: (string | null)[] = []

  constructor(page: PagePipes, shared: SharedArea, onChange: (change: StorageChange) => void) {
    this.page = page
    this.shared = shared
    this.onChange = onChange
    shared.caches.add(this)
  }

  /** The cache is filled at its first use. A check must not count as that use, or it would change the run. */
  get items(): Items {
    if (this.cache !== undefined) return this.cache
    if (this.page.host.isInspected) return this.shared.items
    this.loadedVersion = this.shared.version
    this.cache = new Map(this.shared.items)
    return this.cache
  }

  write(write: StorageWrite): void {
    apply(this.items, write)
    this.unconfirmed.push(write.key)
    this.page.reach(TAB_STEPS.write)
    this.page.toBrowser('storage', 'a write to localStorage', () => this.shared.write(this, write))
  }

  /** A change is skipped for a key with an unconfirmed write, because the browser will order that write after it. */
  update(change: StorageChange): void {
    const { cache, unconfirmed } = this
    if (change.writer === this) {
      unconfirmed.shift()
      return
    }
    if (cache !== undefined && change.version > this.loadedVersion && !unconfirmed.includes(null)) {
      const keys = change.key === null ? [...cache.keys()] : [change.key]
      for (const key of keys) if (!unconfirmed.includes(key)) apply(cache, { key, newValue: change.newValue })
    }
    if (change.hasEffect) this.onChange(change)
  }
}
