/** The copies on which the trials of one state run. */
import { setTimeout as delay } from 'node:timers/promises'
import { Obstructed, OTHER_DATABASE } from '../../../stores/contract/obstacle.ts'
import type { Ageing, CopyTracker } from '../../../stores/databases/data/ageing.ts'
import type { DatabaseCopy, SuiteDatabase } from '../../../stores/databases/relay.ts'
import { ID_RANGES } from '../../search/data/masks.ts'
import type { TableChanges } from '../../search/data/trial.ts'
import type { SavedDatabase, SavedState } from '../hub/requests.ts'
import { SqliteDatabase } from '../hub/sqlite.ts'
import type { Aim } from '../../agent/protocol.ts'
import { findStoredValues } from './stored-values.ts'

interface Copy extends SavedDatabase {
  readonly copy: DatabaseCopy
  image: SavedDatabase['image']
  tracker?: CopyTracker
}

/** Keeps the ids of a prepared state apart from those of the tests, and from those that trials issue. */
const PREPARATION_ID_OFFSET = 5000 - ID_RANGES.firstId / 2

/** The distance between the first id ranges of two databases. Few schemas have more counters. */
const RANGES_PER_SERVICE = 100

/** Most holds are shorter than this, and so cost nothing. */
const FREEZE_TICK_MS = 40

/** The first id range of each service. It never changes, because searches share what they have learned about ids. */
const firstRanges = new Map<string, number>()

/** Equal ids in two databases would look like a reference from one to the other. */
function chooseFirstRange(service: string): number {
  if (!firstRanges.has(service)) firstRanges.set(service, (firstRanges.size * RANGES_PER_SERVICE) % ID_RANGES.count)
  return firstRanges.get(service)!
}

export class TrialDatabases {
  private readonly copies = new Map<SuiteDatabase, Copy>()
  /** Undefined if a statement may have changed something since they were read. */
  private knownChanges: Record<string, TableChanges> | undefined
  private isDirty = false
  private hasUsedIds = false
  private idOffset: number | undefined

  get services(): readonly string[] {
    return Array.from(this.copies.values(), ({ service }) => service)
  }

  get sqliteServices(): Aim['services'] {
    const named = [...this.copies].flatMap(([one, { service }]) =>
      one instanceof SqliteDatabase ? [[one.id, service]] : [],
    )
    return Object.fromEntries(named)
  }

  async add(state: SavedState): Promise<void> {
    for (const [database, { service, image }] of state) {
      const alike = this.services.filter((name) => name.startsWith(service)).length
      this.copies.set(database, {
        service: alike === 0 ? service : `${service}${alike + 1}`,
        image,
        copy: await database.copy(),
      })
    }
  }

  /** Throws for a database that has no copy in this state. */
  serviceOf(database: SuiteDatabase): string {
    const service = this.copies.get(database)?.service
    if (service === undefined) throw Obstructed.by(OTHER_DATABASE)
    return service
  }

  /** Call this for every statement that may write. */
  touch(): void {
    this.isDirty = this.hasUsedIds = true
    this.knownChanges = undefined
  }

  /** Brings back the rows and the id counters, as in a new world. */
  async load(idOffset: number): Promise<void> {
    if (!this.hasUsedIds && idOffset === this.idOffset) return
    const { firstId, spacing, count } = ID_RANGES
    for (const one of this.copies.values()) {
      const firstRange = chooseFirstRange(one.service)
      const startId = firstId + firstRange * spacing + idOffset
      one.tracker = await one.copy.load(one.image, startId, spacing, count - firstRange)
    }
    this.isDirty = this.hasUsedIds = false
    this.idOffset = idOffset
    this.knownChanges = {}
  }

  /** What `work` writes becomes a part of the state. */
  async extendState<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.load(PREPARATION_ID_OFFSET)
    const result = await work()
    for (const one of this.copies.values()) one.image = { ...one.image, tables: await one.copy.tables() }
    return result
  }

  /** Throws if a statement since the last reset has reached beyond the copies. */
  async verify(): Promise<void> {
    if (this.isDirty) for (const { copy } of this.copies.values()) await copy.verify?.()
  }

  /** Returns false if a trial has changed a table that none of its statements names. */
  async confirmWrites(): Promise<boolean> {
    const answers = await Promise.all(Array.from(this.copies.values(), ({ copy }) => copy.confirmWrites?.()))
    return !answers.includes(false)
  }

  async release(): Promise<void> {
    for (const { copy } of this.copies.values()) await copy.release?.()
  }

  async reset(): Promise<void> {
    if (this.isDirty) for (const { tracker } of this.copies.values()) await tracker!.reset()
    this.isDirty = false
    this.knownChanges = {}
  }

  async changes(): Promise<Readonly<Record<string, TableChanges>>> {
    if (this.knownChanges !== undefined) return this.knownChanges
    const tables: Record<string, TableChanges> = (this.knownChanges = {})
    for (const { service, tracker } of this.copies.values())
      for (const [name, { expires, ...table }] of Object.entries((await tracker!.changes()).tables))
        tables[`${service}/${name}`] = { ...table, canExpire: expires !== undefined }
    return tables
  }

  /** Stops the clock of the keys that are about to expire, until `end` resolves. */
  async freezeExpiryUntil(end: Promise<void>): Promise<void> {
    const copies = Array.from(this.copies.values(), ({ copy }) => copy).filter((copy) => 'postponeExpiry' in copy)
    if (copies.length === 0) return await end
    const ended = end.then(() => true)
    let lastMs = performance.now()
    while (!(await Promise.race([ended, delay(FREEZE_TICK_MS, false, { ref: false })]))) {
      const elapsedMs = performance.now() - lastMs
      lastMs += elapsedMs
      // The trial meets a broken connection again when it reads the copy, and reports it.
      await Promise.allSettled(copies.map(async (copy) => await copy.postponeExpiry!(elapsedMs)))
    }
  }

  /** Moves back the times in the copies. Returns false if the trial has written nothing that ages. */
  async age(ageing: Ageing): Promise<boolean> {
    let hasAged = false
    for (const { tracker } of this.copies.values()) if (await tracker!.age?.(ageing)) hasAged = true
    if (hasAged) this.touch()
    return hasAged
  }

  /** The values within `data` that the state has too. */
  oldValuesIn(data: unknown): string[] {
    const tables = [...this.copies.values()].flatMap(({ image }) => [...image.tables.values()])
    return findStoredValues(data, tables)
  }
}
