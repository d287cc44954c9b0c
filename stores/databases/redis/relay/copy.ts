/** A copy of a suite's keys, in a numbered database that was empty. */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { ChangeTracker, StoreChanges, StoreQuery } from '../../../contract/service-provider.ts'
import { type Connection, type DatabaseAddress, prepared } from '../../definition.ts'
import type { DatabaseCopy, DatabaseImage } from '../../relay.ts'
import { hasNoLocalOwner, newCopyName } from '../../relaying/copy-names.ts'
import { withConnection } from '../../relaying/own-connection.ts'
import { connect } from '../client.ts'
import type { Knowledge } from '../knowledge.ts'
import type { Lifetimes } from '../state.ts'
import { MARKER } from './containment.ts'
import { RelayedState } from './copied-state.ts'

/** Bounds the search on a server that accepts any number. */
const MAX_DATABASES = 256
/** Outlasts a trial. A key with less time left would survive a serial run, and expire while a race holds a step. */
const MIN_LIFETIME_MS = 30_000
/** The arguments are the owner and the numbers to avoid. Suites count their databases up, so this counts down. */
const CLAIM = `local avoided = {}
  for at = 2, #ARGV do avoided[ARGV[at]] = true end
  for db = ${MAX_DATABASES - 1}, 1, -1 do
    if not avoided[tostring(db)] and redis.pcall('SELECT', db).ok and redis.call('DBSIZE') == 0 then
      redis.call('HSET', '${MARKER}', 'owner', ARGV[1])
      return tostring(db)
    end
  end`
const OWNER = `redis.call('SELECT', ARGV[1]) local owner = redis.pcall('HGET', '${MARKER}', 'owner')`
const READ_OWNER = `${OWNER} return type(owner) == 'string' and owner or ''`
/** Many servers disable FLUSHDB. */
const RELEASE = `${OWNER} if owner ~= ARGV[2] then return end
  for _, key in ipairs(redis.call('KEYS', '*')) do redis.call('DEL', key) end`

/** Only keys with less time left are touched, because a new lifetime aborts a transaction that watches its key. */
const NEAR_EXPIRY_MS = 2000
/** The argument is the time to add. */
const POSTPONE = `for _, key in ipairs(redis.call('KEYS', '*')) do
    local ttl = redis.call('PTTL', key)
    if ttl >= 0 and ttl < ${NEAR_EXPIRY_MS} then redis.call('PEXPIRE', key, ttl + ARGV[1]) end
  end`

function prolong(ttlsMs: Lifetimes['ttlsMs']): Lifetimes['ttlsMs'] {
  return ttlsMs.map(([name, ttlMs]) => [name, Math.max(ttlMs, MIN_LIFETIME_MS)])
}

async function selectedDatabases(query: StoreQuery): Promise<string[]> {
  return (await query<string>('CLIENT LIST')).match(/(?<= db=)\d+/g) ?? []
}

/** A live run always has a connection with the name of its copy. */
export async function dropCopiesOfKilledRuns(query: StoreQuery): Promise<void> {
  for (const number of (await query<string>('INFO keyspace')).match(/(?<=^db)\d+/gm) ?? []) {
    const owner = await query<string>('EVAL', [READ_OWNER, 0, number])
    if (hasNoLocalOwner(owner) && !(await query<string>('CLIENT LIST')).includes(` name=${owner} `))
      await query('EVAL', [RELEASE, 0, number, owner])
  }
}

export class RedisCopy extends RelayedState implements DatabaseCopy {
  readonly address: DatabaseAddress
  readonly connection: Connection
  /** Counts how often the keys have been restored. */
  generation = 0
  hasMemoryLimit = false
  private readonly owner: string
  /** The unreadable keys right after the last reset. Their dumps may differ from those that were restored. */
  private restoredKeys: RelayedState['unreadableKeys'] | undefined

  private constructor(knowledge: Knowledge, address: DatabaseAddress, connection: Connection, owner: string) {
    super(knowledge, connection, 'database')
    this.address = address
    this.connection = connection
    this.owner = owner
  }

  static async claim(knowledge: Knowledge, original: DatabaseAddress, avoided: Iterable<string>): Promise<RedisCopy> {
    const connection = await connect(original, 'latin1')
    const { query } = connection
    return await prepared(connection, async () => {
      const owner = newCopyName()
      await query('CLIENT SETNAME', [owner])
      const selected = await selectedDatabases(query)
      const database = await query<string | null>('EVAL', [CLAIM, 0, owner, ...avoided, ...selected])
      if (database === null) throw new Error('Redis has no empty numbered database for a copy')
      await query('SELECT', [database])
      return new RedisCopy(knowledge, { ...original, database }, connection, owner)
    })
  }

  load({ tables, idCounters }: DatabaseImage): Promise<ChangeTracker> {
    const { ttlsMs, fieldTtls, expiries }: Lifetimes = JSON.parse(idCounters)
    const prolongedFields = fieldTtls.map(([id, ttls]) => [id, prolong(ttls)] as const)
    return this.trackFrom(tables, { ttlsMs: prolong(ttlsMs), fieldTtls: prolongedFields, expiries })
  }

  tables(): Promise<DatabaseImage['tables']> {
    return this.image()
  }

  async postponeExpiry(byMs: number): Promise<void> {
    await this.connection.query('EVAL', [POSTPONE, 0, Math.ceil(byMs)])
  }

  /** Throws if the database is no longer this run's, or if a script has tried to leave it. */
  async verify(): Promise<void> {
    const [owner, refused] = await this.connection.query<(string | null)[]>('HMGET', [MARKER, 'owner', 'refused'])
    if (owner !== this.owner) throw new Error('another client has emptied the copy in Redis')
    if (refused !== null) throw new Obstructed('server-wide', refused)
  }

  /**
   * Empties the copy if the server has a memory limit. Its keys would take the room of those that the tests add later.
   */
  async release(): Promise<void> {
    if (this.hasMemoryLimit) await this.trackFrom(new Map(), { ttlsMs: [], fieldTtls: [], expiries: [] })
  }

  async drop(): Promise<void> {
    const { address, owner } = this
    await this.connection.close()
    await withConnection(connect(address, 'utf8'), (query) => query('EVAL', [RELEASE, 0, address.database, owner]))
  }

  protected override async refresh(): Promise<number> {
    const held = await super.refresh()
    this.copies.delete(MARKER)
    this.restoredKeys ??= this.unreadableKeys
    await this.verify()
    return held
  }

  protected override restore(): Promise<void> {
    this.generation++
    this.restoredKeys = undefined
    return super.restore()
  }

  /** A script need not declare its keys, so only the dumps show that it has changed one that cannot be compared. */
  protected override async changes(): Promise<StoreChanges> {
    const changes = await super.changes()
    for (const [key, { name, dump }] of this.unreadableKeys)
      if (this.restoredKeys!.get(key)?.dump !== dump) throw new Obstructed('uncopied state', name)
    return changes
  }
}
