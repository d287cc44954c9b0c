/** Reads the rows of the databases that a thread uses. */
import { createHash } from 'node:crypto'
import { isLoopback, parseDatabaseUrl, withPassword } from '../../../stores/databases/stores.ts'
import type { DatabaseKind } from '../../journeys/format/journey.ts'
import { state } from '../state.ts'
import { Dumper } from './dumper.ts'
import { type CaptureEvent, type DatabaseAddress, type FixtureIds, hasFixtures, type Settings } from './protocol.ts'
import type { StoredFixture } from './row-files.ts'
import { SharedFolder } from './shared-folder.ts'

/** A database that keeps failing is given up, because each attempt may delay the tests. */
const MAX_FAILURES = 3

export type Snapshot = Map<DatabaseKind, StoredFixture>

function keyOf({ kind, port, database }: DatabaseAddress): string {
  return JSON.stringify([kind, port, database])
}

export class FixtureSource {
  private readonly settings: Settings
  private readonly emit: (event: CaptureEvent) => void
  private readonly dumper: Dumper
  /** The database of each kind that was used last. */
  private readonly current = new Map<DatabaseKind, DatabaseAddress>()
  private readonly failures = new Map<string, number>()
  private readonly seen = new Set<string>()

  constructor(settings: Settings, emit: (event: CaptureEvent) => void) {
    this.settings = settings
    this.emit = emit
    this.dumper = new Dumper(settings)
    for (const address of settings.databases ?? []) this.current.set(address.kind, address)
  }

  get hasDatabases(): boolean {
    return this.current.size > 0
  }

  /** Returns true if this is another database than before. */
  use(address: DatabaseAddress): boolean {
    if (this.settings.databases !== undefined) return false
    const previous = this.current.get(address.kind)
    const isSame = previous !== undefined && keyOf(previous) === keyOf(address)
    // A pool's later connections may have been set up during a request, or have reused the key from a password.
    const { schema = isSame ? previous.schema : undefined, password = isSame ? previous.password : undefined } = address
    this.current.set(address.kind, { ...address, schema, password })
    return !isSame
  }

  /** For a client whose traffic cannot be seen. Returns false unless the variable names a database. */
  useUrl(url: string | undefined): boolean {
    const address = parseDatabaseUrl(url ?? '')
    if (address === undefined || !hasFixtures(address)) return false
    if (this.settings.databases === undefined && !this.current.has(address.kind)) {
      this.use({ ...address, schema: new URL(url!).searchParams.get('schema') ?? undefined })
      this.emit({ type: 'initial rows', rows: undefined })
    }
    return true
  }

  /** Reads what a database holds before the command's first statement. Undefined unless this is that statement. */
  readInitialRows(address: DatabaseAddress): Promise<void> | undefined {
    const key = keyOf(address)
    if (this.seen.has(key) || this.settings.databases !== undefined || !this.mayRead(address)) return undefined
    this.seen.add(key)
    if (!new SharedFolder(this.settings.folder).claim(createHash('sha256').update(key).digest('hex'))) return undefined
    return this.dumper
      .dump({ address: this.completed(address), needsSchema: false, keepsConnection: false })
      .then((dump) => this.emit({ type: 'initial rows', rows: 'id' in dump ? { [address.kind]: dump.id } : undefined }))
  }

  /** Reads all databases, or the one of this kind. */
  async snapshot(onlyKind?: DatabaseKind): Promise<Snapshot> {
    const snapshot: Snapshot = new Map()
    for (const [kind, address] of this.current) {
      const failures = this.failures.get(keyOf(address)) ?? 0
      if (kind !== (onlyKind ?? kind) || failures >= MAX_FAILURES) continue
      if (!this.mayRead(address)) {
        this.failures.set(keyOf(address), MAX_FAILURES)
        this.emit({ type: 'problem', problem: { kind: 'remote database', host: address.host } })
        continue
      }
      const { needsSchema } = this.settings
      const dump = await this.dumper.dump({ address: this.completed(address), needsSchema, keepsConnection: true })
      this.failures.set(keyOf(address), 'id' in dump ? 0 : failures + 1)
      if ('id' in dump) snapshot.set(kind, dump)
      else this.emit({ type: 'problem', problem: { kind: 'unreadable database', database: address.database, ...dump } })
    }
    return snapshot
  }

  private mayRead({ host }: DatabaseAddress): boolean {
    return this.settings.allowsRemote || isLoopback(host)
  }

  private completed(address: DatabaseAddress): DatabaseAddress {
    return withPassword(address, [state.realm.process.env, ...this.settings.environments])
  }
}

export function hasSameRows(previous: Snapshot, now: Snapshot): boolean {
  return [...now].every(([kind, { rowsDigest }]) => previous.get(kind)?.rowsDigest === rowsDigest)
}

export function idsOf(snapshot: Snapshot): FixtureIds | undefined {
  return snapshot.size === 0 ? undefined : Object.fromEntries(Array.from(snapshot, ([kind, { id }]) => [kind, id]))
}
