/** A copy of a suite's database, on the same server. */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { ChangeTracker, StoreQuery } from '../../../contract/service-provider.ts'
import type { DatabaseAddress } from '../../definition.ts'
import type { DatabaseCopy, DatabaseImage } from '../../relay.ts'
import { hasNoLocalOwner, newCopyName } from '../../relaying/copy-names.ts'
import { OwnConnection, withConnection } from '../../relaying/own-connection.ts'
import { quoted } from '../catalog.ts'
import { mysqlClient } from '../client.ts'
import { Knowledge } from '../knowledge.ts'
import { MysqlState, NEEDS_PRIVILEGE, spreadCounters } from '../state.ts'
import type { Names } from './containment.ts'
import type { Omission } from './omissions.ts'
import { copySchema } from './schema.ts'

const ER_DBACCESS_DENIED = 1044
/** Without the PROCESS privilege, a statement that takes this long beside an open transaction is taken to wait for it. */
const PRESUMED_WAIT_MS = 300
const DEFAULTS = `SELECT default_collation_name AS collationName, current_user() AS account
  FROM information_schema.schemata WHERE schema_name = database()`
const COUNTERS = `SELECT table_name AS name, auto_increment AS nextId FROM information_schema.tables
  WHERE table_schema = database() AND auto_increment IS NOT NULL`

/** A live run holds a lock with the name of its copy. */
export async function dropCopiesOfKilledRuns(query: StoreQuery): Promise<void> {
  const unlocked = 'SELECT schema_name AS name FROM information_schema.schemata WHERE IS_FREE_LOCK(schema_name)'
  for (const { name } of await query<{ name: string }[]>(unlocked))
    if (hasNoLocalOwner(name)) await query(`DROP DATABASE IF EXISTS ${name}`)
}

export class MysqlCopy implements DatabaseCopy {
  readonly name = newCopyName()
  readonly structure: string
  readonly names: Names & { readonly omitted: Set<string> }
  readonly knowledge = Object.assign(new Knowledge(undefined), { seesAllRequests: true })
  omissions: readonly Omission[] = []
  private readonly original: DatabaseAddress
  private readonly connection = new OwnConnection(() => mysqlClient.connect(this.original))
  private readonly state = new MysqlState(this.knowledge, this.connection.query, this.name, 'database')
  private exists = false

  constructor(original: DatabaseAddress, structure: string, objects: Names['objects']) {
    // Without a default database, no statement for the copy can reach the original.
    this.original = { ...original, database: '' }
    this.structure = structure
    this.names = { original: original.database, copy: this.name, objects, omitted: new Set() }
  }

  async create(original: StoreQuery): Promise<void> {
    const { name } = this
    const [{ collationName, account }] = await original<[{ collationName: string; account: string }]>(DEFAULTS)
    try {
      await this.connection.query(
        `DO GET_LOCK('${name}', 0); CREATE DATABASE ${name} COLLATE ${collationName}; USE ${name}`,
      )
    } catch (error) {
      if ((error as { errno?: number }).errno !== ER_DBACCESS_DENIED) throw error
      const grant = `GRANT ALL ON \`petrel_copy_%\`.* TO ${account.replace(/^(.*)@(.*)$/, "'$1'@'$2'")}`
      throw new Error(`Petrel cannot make a copy as ${account}. As root, run: ${grant}`, { cause: error })
    }
    this.exists = true
    this.omissions = await withConnection(mysqlClient.connect({ ...this.original, database: name }), (query) =>
      copySchema(original, query, this.names),
    )
  }

  async load(image: DatabaseImage, firstId: number, spacing: number, ranges: number): Promise<ChangeTracker> {
    if (image.structure !== this.structure) throw new Obstructed('schema change')
    const { query } = this.connection
    const copiedTables = new Map(image.tables)
    for (const { object } of this.omissions) if (object.kind === 'TABLE') copiedTables.delete(object.name)
    const tracker = await this.state.trackFrom(copiedTables)
    const lastIds = new Map<string, number>(JSON.parse(image.idCounters))
    const tables = this.knowledge.schema!.tables.map((table) => ({ ...table, lastId: lastIds.get(table.name)! }))
    const starts = new Map(
      spreadCounters(tables, { firstId, spacing, ranges }).map(([{ name }, start]) => [name, start]),
    )
    for (const { name, nextId } of await query<{ name: string; nextId: number }[]>(COUNTERS)) {
      const start = starts.get(name) ?? lastIds.get(name)! + 1
      if (Number(nextId) !== start) await query(`ALTER TABLE ${quoted(name)} AUTO_INCREMENT = ${start}`)
    }
    return tracker
  }

  tables(): Promise<DatabaseImage['tables']> {
    return this.state.image()
  }

  async isBlocked(threadId: number, waitedMs: number): Promise<boolean> {
    const { query } = this.connection
    const processes = await query<{ Id: number; State: string | null }[]>('SHOW PROCESSLIST')
    if (/^(?:User|Waiting for .*) lock$/.test(processes.find(({ Id }) => Id === threadId)?.State ?? '')) return true
    try {
      // innodb_trx is a cache, which is never renewed while it is polled.
      const [{ Status: status }] = await query<[{ Status: string }]>('SHOW ENGINE INNODB STATUS')
      const transactions = status.split('\n---TRANSACTION').slice(1)
      return transactions.some((text) => text.includes('\nLOCK WAIT') && text.includes(` thread id ${threadId},`))
    } catch (error) {
      if ((error as { errno?: number }).errno !== NEEDS_PRIVILEGE) throw error
      return waitedMs > PRESUMED_WAIT_MS && [...this.knowledge.clients].filter(({ isBusy }) => isBusy).length > 1
    }
  }

  async interrupt(threadId: number): Promise<void> {
    await this.connection.query(`KILL QUERY ${threadId}`)
  }

  async drop(): Promise<void> {
    await this.connection.close()
    if (this.exists)
      await withConnection(mysqlClient.connect(this.original), (query) => query(`DROP DATABASE IF EXISTS ${this.name}`))
  }
}
