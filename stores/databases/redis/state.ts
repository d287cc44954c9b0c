import { withoutIds } from '../../../sim/protocols/steps.ts'
import type { ChangeTracker, StoredTable } from '../../contract/service-provider.ts'
import type { Ageing } from '../data/ageing.ts'
import { MirroredState, type Scope } from '../data/mirrored-state.ts'
import type { Entry, TableImage } from '../data/table-copy.ts'
import type { Channel } from '../engine/driver.ts'
import { entryOf, FIELDS_PREFIX, type FieldTtls, type Found } from './entries.ts'
import { decoded, type Knowledge } from './knowledge.ts'
import type { CommandListener } from './monitor.ts'

/** A dump begins with its encoding. Those of hashes with fields that expire, new in Redis 7.4, begin at this number. */
const FIRST_EXPIRING_HASH_ENCODING = 22
/** Reads keys in one atomic step. Its arguments are the scope, and 'all' or 'some' and the keys. One database is called 0. */
const READ = `
  local reads = { string = { 'MGET' }, list = { 'LRANGE', 0, -1 }, set = { 'SMEMBERS' }, hash = { 'HGETALL' },
    zset = { 'ZRANGE', 0, -1, 'WITHSCORES' }, stream = { 'XRANGE', '-', '+' } }
  local found = {}
  local isServer = ARGV[1] == 'server'
  for db in string.gmatch(isServer and redis.call('INFO', 'keyspace') or 'db0:', 'db(%d+):') do
    if isServer then redis.call('SELECT', db) end
    local keys, first = ARGV, 3
    if ARGV[2] == 'all' then keys, first = redis.call('KEYS', '*'), 1 end
    for at = first, #keys do
      local key = keys[at]
      local type = redis.call('TYPE', key).ok
      if type ~= 'none' then
        local read, dump = reads[type], redis.call('DUMP', key)
        local items = read and redis.call(read[1], key, unpack(read, 2)) or { redis.sha1hex(dump) }
        local fieldTtls = {}
        if type == 'hash' and dump:byte(1) >= ${FIRST_EXPIRING_HASH_ENCODING} then
          for field = 1, #items, 2 do
            local ttl = redis.call('HPTTL', key, 'FIELDS', 1, items[field])[1]
            if ttl >= 0 then fieldTtls[#fieldTtls + 1] = { items[field], ttl } end
          end
        end
        found[#found + 1] = { db, key, type, redis.call('PTTL', key), dump, items, fieldTtls }
      end
    end
  end
  return { isServer and string.match(redis.call('INFO', 'stats'), 'evicted_keys:(%d+)') or '0', found }`
/** After the scope, each key has a database, a name, a lifetime, and its exact form or an action. */
const RESTORE = `
  for at = 2, #ARGV, 4 do
    local key, ttl, dump = ARGV[at + 1], ARGV[at + 2], ARGV[at + 3]
    if ARGV[1] == 'server' then redis.call('SELECT', ARGV[at]) end
    if dump == 'delete' then redis.call('DEL', key)
    elseif dump == 'renew' then redis.call('PEXPIRE', key, ttl)
    elseif dump == 'expire fields' then
      for _, field in ipairs(cjson.decode(ttl)) do redis.call('HPEXPIRE', key, field[2], 'FIELDS', 1, field[1]) end
    elseif dump:sub(1, ${FIELDS_PREFIX.length}) == '${FIELDS_PREFIX}' then
      redis.call('DEL', key)
      for _, field in ipairs(cjson.decode(dump:sub(${FIELDS_PREFIX.length + 1})).fields) do redis.call('HSET', key, field[1], field[2]) end
    else redis.call('RESTORE', key, ttl, dump, 'REPLACE') end
  end`
/** MONITOR lists these too. */
const OWN_SCRIPTS = new Set([READ, RESTORE])

type Expiry = Pick<StoredTable, 'expires' | 'lifetimeMs'>

/** What an image lacks, in a form that JSON keeps. */
export interface Lifetimes {
  readonly ttlsMs: readonly (readonly [id: string, ttlMs: number])[]
  readonly fieldTtls: readonly (readonly [id: string, ttls: FieldTtls])[]
  readonly expiries: readonly (readonly [table: string, expiry: Expiry])[]
}

/** The id of an entry is its database and its key. */
function partsOf(id: string): readonly [db: string, key: string] {
  return [id.slice(0, id.indexOf(' ')), id.slice(id.indexOf(' ') + 1)]
}

/** The arguments of `RESTORE` that set the lifetimes of fields. A lifetime of 0 deletes its field. */
function expireFields(id: string, ttls: FieldTtls): readonly string[] {
  return [...partsOf(id), JSON.stringify(ttls), 'expire fields']
}

function tableOf(key: string): string {
  return withoutIds(decoded(key))
}

/**
 * Presents the keys that share a pattern, such as `cart:*`, as a table. Each item of a collection is a row. MONITOR tells
 * which keys commands have written. Keys that expire are always read again.
 */
export class RedisState extends MirroredState {
  private readonly knowledge: Knowledge
  private readonly channel: Channel
  private readonly scope: Scope
  private readonly monitor: Channel | undefined
  /** Undefined if any key may have changed. */
  private writtenKeys: Set<string> | undefined
  private isInOwnScript = false
  private evictions = '0'
  private readonly databases = new Set<string>()
  /** The remaining lifetimes of the keys that expire, by the id of their entry. */
  private ttlsMs = new Map<string, number>()
  private baselineTtlsMs = new Map<string, number>()
  private fieldTtls = new Map<string, FieldTtls>()
  private baselineFieldTtls = new Map<string, FieldTtls>()
  private baselineExpiries = new Map<string, Expiry>()

  /** `channel` must decode replies as latin1. Without a monitor, every comparison reads all keys. */
  constructor(knowledge: Knowledge, channel: Channel, scope: Scope, monitor?: (listener: CommandListener) => Channel) {
    super()
    this.knowledge = knowledge
    this.channel = channel
    this.scope = scope
    this.monitor = monitor?.((words, isFromScript) => this.ran(words, isFromScript))
  }

  /** The server has restarted, and may have lost data. */
  forget(): void {
    this.writtenKeys = undefined
  }

  /** As they were last read. */
  get lifetimes(): Lifetimes {
    return {
      ttlsMs: [...this.ttlsMs],
      fieldTtls: [...this.fieldTtls],
      expiries: Array.from(this.copies.keys(), (name) => [name, this.expiryOf(name)]),
    }
  }

  override trackFrom(image: ReadonlyMap<string, TableImage>, lifetimes?: Lifetimes): Promise<ChangeTracker> {
    this.baselineTtlsMs = new Map(lifetimes?.ttlsMs)
    this.baselineFieldTtls = new Map(lifetimes?.fieldTtls)
    this.baselineExpiries = new Map(lifetimes?.expiries)
    return super.trackFrom(image)
  }

  protected async refresh(): Promise<number> {
    const written = this.writtenKeys
    const expiring = [...this.ttlsMs.keys(), ...this.fieldTtls.keys()].map((id) => partsOf(id)[1])
    const keys = written && [...new Set([...written, ...this.knowledge.awaitedKeys, ...expiring])]
    const [evictions, found] = await (keys === undefined ? this.readAll() : this.readSome(keys))
    const byTable = new Map<string, { readonly ids: string[]; readonly entries: Entry[] }>()
    const groupOf = (table: string) => byTable.get(table) ?? byTable.set(table, { ids: [], entries: [] }).get(table)!
    this.ttlsMs = new Map()
    this.fieldTtls = new Map()
    for (const one of found.sort((a, b) => (a[1] < b[1] ? -1 : 1))) {
      const [db, key, , ttlMs, , , fieldTtls] = one
      groupOf(tableOf(key)).entries.push(this.entryOf(one))
      this.databases.add(db)
      if (ttlMs >= 0) this.ttlsMs.set(`${db} ${key}`, ttlMs)
      if (fieldTtls.length > 0) this.fieldTtls.set(`${db} ${key}`, fieldTtls)
    }
    if (keys === undefined) for (const table of this.copies.keys()) groupOf(table)
    for (const key of keys ?? []) groupOf(tableOf(key)).ids.push(...Array.from(this.databases, (db) => `${db} ${key}`))
    for (const [table, { ids, entries }] of byTable) {
      const copy = this.copyOf(table)
      copy.update(keys === undefined ? copy.entries.keys() : ids, entries)
      copy.key = ['key']
      copy.exists = copy.entries.size > 0
    }
    const hasMissedEvictions = keys !== undefined && evictions !== this.evictions
    this.evictions = evictions
    if (!hasMissedEvictions) return 0
    this.forget()
    return await this.refresh()
  }

  protected entryOf(found: Found): Entry {
    return entryOf(found)
  }

  protected async restore(): Promise<void> {
    const copies = [...this.copies.values()]
    const ttlOf = (id: string): number => (this.baselineTtlsMs.has(id) ? Math.max(1, this.baselineTtlsMs.get(id)!) : 0)
    const actions = [
      ...copies.flatMap(({ added }) => added.map(({ id }) => [id, 'delete'] as const)),
      ...copies.flatMap(({ removed }) => removed.map(({ id, exact }) => [id, exact] as const)),
      ...Array.from(this.baselineTtlsMs.keys(), (id) => [id, 'renew'] as const),
    ]
    const words = actions.flatMap(([id, action]) => [...partsOf(id), String(ttlOf(id)), action])
    for (const [id, ttls] of this.baselineFieldTtls) words.push(...expireFields(id, ttls))
    if (words.length === 0) return
    for (const [id] of actions) this.writtenKeys?.add(partsOf(id)[1])
    await this.evaluate(RESTORE, words)
  }

  protected override async age({ byMs }: Ageing): Promise<boolean> {
    await this.refresh()
    const written = [...this.copies.values()].flatMap(({ added }) => added)
    const expired = written.filter(({ id }) => (this.ttlsMs.get(id) ?? Infinity) <= byMs)
    const words = expired.flatMap(({ id }) => [...partsOf(id), '0', 'delete'])
    for (const { id } of written) {
      const olderFields = new Map(this.baselineFieldTtls.get(id))
      for (const [field, ttlMs] of this.fieldTtls.get(id) ?? [])
        if (ttlMs <= byMs && !olderFields.has(field)) words.push(...expireFields(id, [[field, 0]]))
    }
    if (words.length === 0) return false
    await this.evaluate(RESTORE, words)
    return true
  }

  protected override markBaseline(): void {
    super.markBaseline()
    this.baselineTtlsMs = this.ttlsMs
    this.baselineFieldTtls = this.fieldTtls
    this.baselineExpiries = new Map(this.lifetimes.expiries)
  }

  protected override expiryOf(name: string): Expiry {
    const { entries } = this.copyOf(name)
    if (entries.size === 0) return this.baselineExpiries.get(name) ?? {}
    const [ids, ttls] = [entries.size < this.ttlsMs.size ? entries.keys() : this.ttlsMs.keys(), this.ttlsMs]
    const ttlsMs = [...ids].filter((id) => entries.has(id) && ttls.has(id)).map((id) => ttls.get(id)!)
    const fields = [...this.fieldTtls].flatMap(([id, fieldTtls]) => (entries.has(id) ? fieldTtls : []))
    const lifetimesMs = [...ttlsMs, ...fields.map(([, ttlMs]) => ttlMs)]
    return { expires: ttlsMs.length === entries.size, lifetimeMs: lifetimesMs.reduce((a, b) => Math.max(a, b), 0) }
  }

  /** The monitor is closed meanwhile, as it would list several commands for each key. All this takes no virtual time. */
  private async readAll(): Promise<readonly [string, Found[]]> {
    if (this.monitor === undefined) return await this.evaluate(READ, ['all'])
    this.monitor.close()
    const reading = this.evaluate<[string, Found[]]>(READ, ['all'])
    this.writtenKeys = new Set()
    return (await Promise.all([reading, this.monitor.query('MONITOR')]))[0]
  }

  private readSome(keys: readonly string[]): Promise<readonly [string, Found[]]> {
    this.writtenKeys = new Set()
    return this.evaluate(READ, ['some', ...keys])
  }

  private evaluate<Result>(script: string, words: readonly string[]): Promise<Result> {
    return this.channel.query('EVAL', [script, 0, this.scope, ...words.map((word) => Buffer.from(word, 'latin1'))])
  }

  private ran(words: readonly string[], isFromScript: boolean): void {
    if (!isFromScript) this.isInOwnScript = OWN_SCRIPTS.has(words[1] ?? '')
    if (this.isInOwnScript) return
    const keys = this.knowledge.ran(words, isFromScript)
    if (keys === undefined) this.forget()
    for (const key of keys ?? []) this.writtenKeys?.add(key)
  }
}
