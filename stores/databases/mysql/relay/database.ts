/** A database of the suite. */
import type { DatabaseAddress, ServerAddress } from '../../definition.ts'
import { type DatabaseImage, refuseLargeDatabase, type SuiteDatabase } from '../../relay.ts'
import { OwnConnection, withConnection } from '../../relaying/own-connection.ts'
import { mysqlClient } from '../client.ts'
import { Knowledge } from '../knowledge.ts'
import { MysqlState } from '../state.ts'
import { dropCopiesOfKilledRuns, MysqlCopy } from './copy.ts'

const OBJECTS = [
  "SELECT table_schema AS db, table_name AS name FROM information_schema.tables WHERE table_schema <> 'information_schema'",
  'SELECT routine_schema AS db, routine_name AS name FROM information_schema.routines',
  'SELECT trigger_schema AS db, trigger_name AS name FROM information_schema.triggers WHERE trigger_schema = database()',
]
const ROUTINES =
  'SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = database() ORDER BY 1, 2'
const SIZE = 'SELECT sum(data_length) AS bytes FROM information_schema.tables WHERE table_schema = database()'
const SETTINGS = `SHOW GLOBAL VARIABLES WHERE variable_name IN ('version', 'sql_mode', 'tx_isolation', 'transaction_isolation')`

export class MysqlDatabase implements SuiteDatabase {
  readonly name: string
  readonly knowledge = new Knowledge(undefined)
  /** The open connections of the suite that have used it. */
  readonly clients = new Set<object>()
  readonly connection = new OwnConnection(() => mysqlClient.connect(this.account, { isReadOnly: true }))
  currentCopy: MysqlCopy | undefined
  /** The one that has used it last. */
  private account: DatabaseAddress
  private readonly accountsByUser = new Map<string, DatabaseAddress>()
  private readonly objects = new Map<string, Set<string>>()
  private readonly state: MysqlState
  private structure = ''

  constructor(server: ServerAddress, name: string) {
    this.name = name
    this.account = { ...server, kind: 'mysql', database: name }
    this.state = new MysqlState(this.knowledge, this.connection.query, name, 'database')
  }

  noteUse(client: object, user: string, password: string | undefined): void {
    this.clients.add(client)
    this.account = { ...this.account, user, password: password ?? this.accountsByUser.get(user)?.password }
    this.accountsByUser.set(user, this.account)
  }

  image(): Promise<DatabaseImage> {
    return this.connection.inTurn(async () => {
      const [{ bytes }] = await this.connection.query<[{ bytes: string | null }]>(SIZE)
      refuseLargeDatabase(Number(bytes))
      const tables = await this.state.image()
      const schema = this.knowledge.schema!
      const columns = schema.tables.map((table) => table.columns)
      const routines = await this.connection.query(ROUTINES)
      this.structure = JSON.stringify([[...schema.catalog.relations.values()], columns, routines])
      const idCounters = JSON.stringify(schema.tables.map(({ name, lastId }) => [name, lastId]))
      return { tables, structure: this.structure, idCounters }
    })
  }

  describeSchema(): Promise<string> {
    const { query } = this.connection
    return this.connection.inTurn(async () => {
      const parts: unknown[] = [this.structure, await query(SETTINGS)]
      for (const { path } of this.knowledge.schema!.tables) parts.push(await query(`SHOW CREATE TABLE ${path}`))
      return JSON.stringify(parts)
        .replaceAll(/ AUTO_INCREMENT=\d+/g, '')
        .replaceAll(this.name, '')
    })
  }

  copy(): Promise<MysqlCopy> {
    const { query } = this.connection
    return this.connection.inTurn(async () => {
      await this.listObjects()
      if (this.currentCopy?.structure === this.structure) return this.currentCopy
      await this.dropCopy()
      await withConnection(mysqlClient.connect(this.account), dropCopiesOfKilledRuns)
      const copy = (this.currentCopy = new MysqlCopy(this.account, this.structure, this.objects))
      await copy.create(query).catch(async (error: unknown) => {
        await this.dropCopy()
        throw error
      })
      return copy
    })
  }

  async dropCopy(): Promise<void> {
    const copy = this.currentCopy
    this.currentCopy = undefined
    await copy?.drop()
  }

  /** Each account sees what it can reach. */
  private async listObjects(): Promise<void> {
    for (const account of this.accountsByUser.values()) {
      const lists = await withConnection(mysqlClient.connect(account), (query) =>
        Promise.all(OBJECTS.map((sql) => query<{ db: string; name: string }[]>(sql))),
      )
      for (const { db, name } of lists.flat())
        this.objects.set(
          db.toLowerCase(),
          (this.objects.get(db.toLowerCase()) ?? new Set<string>()).add(name.toLowerCase()),
        )
    }
  }
}
