/** The databases that a suite uses on one server, and what its connections share. */
import type { Document } from 'bson'
import type { DroppedIndex } from '../../../contract/statements.ts'
import { Obstructed } from '../../../contract/obstacle.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { type DatabaseImage, refuseLargeDatabase, type Relay, type SuiteDatabase } from '../../relay.ts'
import { Turns } from '../../relaying/turns.ts'
import { listCollections } from '../catalog.ts'
import { canonicalText } from '../codec.ts'
import { Knowledge } from '../knowledge.ts'
import { MongodbState } from '../state.ts'
import { dropCopiesOfKilledRuns, MongodbCopy } from './copy.ts'
import type { MongodbSession } from './session.ts'

/** A transaction moves between the connections of a pool. */
export interface Transaction {
  /** The fields that name it in a command. */
  readonly fields: Document
  readonly database: MongodbDatabase
  readonly usesCopy: boolean
  /** The connection that has used it last. Undefined once it has ended. */
  holder: Relay | undefined
}

const UNAUTHORIZED = 13

export class MongodbDatabases {
  readonly byName = new Map<string, MongodbDatabase>()
  /** The latest one of each logical session. */
  readonly transactions = new Map<string, Transaction>()
  /** The ids of the cursors with which the tests wait for changes. */
  readonly tailingCursors = new Set<string>()
  /** True if a change stream of the tests would show the writes to a copy. */
  isWatchedAsWhole = false
  /** A session whose client has left. It stays logged in, so that the copies can be removed. */
  spare: MongodbSession | undefined

  /** A cursor makes a driver use the name of the copy. */
  named(name: string): MongodbDatabase {
    const known =
      this.byName.get(name) ?? [...this.byName.values()].find(({ currentCopy }) => currentCopy?.name === name)
    return known ?? this.byName.set(name, new MongodbDatabase(this, name)).get(name)!
  }

  release(session: MongodbSession): void {
    const used = [...this.byName.values()].filter(({ sessions }) => sessions.delete(session))
    if (session === this.spare) return
    if (used.length === 0 || !session.isUsable) return session.wire.close()
    const { spare } = this
    this.spare = session
    void spare?.turns.take(async () => spare.wire.close())
  }
}

export class MongodbDatabase implements SuiteDatabase {
  readonly name: string
  readonly knowledge: Knowledge
  /** Of the open connections that have used it. */
  readonly sessions = new Set<MongodbSession>()
  currentCopy: MongodbCopy | undefined
  private readonly server: MongodbDatabases
  private readonly state: MongodbState
  private readonly turns = new Turns()
  /** The unique indexes that the suite has asked for, by their JSON. */
  private readonly declaredIndexes = new Map<string, DroppedIndex>()

  constructor(server: MongodbDatabases, name: string) {
    this.server = server
    this.name = name
    this.knowledge = new Knowledge(name, 'database')
    this.state = new MongodbState(this.knowledge, this.queryFor(name), undefined)
  }

  /** For Petrel's own commands. Undefined if the server has gone. */
  get session(): MongodbSession | undefined {
    const usable = [...this.sessions].filter(({ isUsable }) => isUsable)
    const { spare } = this.server
    return usable.find(({ isServingClient }) => !isServingClient) ?? (spare?.isUsable === true ? spare : usable[0])
  }

  queryFor(database: string): StoreQuery {
    return async (text, parameters) => {
      const { session } = this
      if (session === undefined) throw new Error('MongoDB closed the connection.')
      return await session.query(database, text, parameters)
    }
  }

  image(): Promise<DatabaseImage> {
    return this.turns.take(async () => {
      const { dataSize } = await this.queryFor(this.name)<Document>('dbStats')
      refuseLargeDatabase(Number(dataSize))
      return { tables: await this.state.image(), structure: '', idCounters: '' }
    })
  }

  async describeSchema(): Promise<string> {
    const query = this.queryFor(this.name)
    const lines: string[] = []
    for (const { name, type, options } of await listCollections(query)) {
      const indexes = type === 'view' ? [] : await query<Document[]>('listIndexes', [{ listIndexes: name }])
      for (const definition of [options, ...indexes]) lines.push(canonicalText([{ name }, definition]))
    }
    return lines.sort().join('\n')
  }

  noteIndexes(table: string, definitions: readonly Document[]): void {
    for (const index of listUniqueIndexes(table, definitions)) this.declaredIndexes.set(JSON.stringify(index), index)
  }

  async listDroppedIndexes(): Promise<readonly DroppedIndex[]> {
    if (this.declaredIndexes.size === 0) return []
    const query = this.queryFor(this.name)
    const missing = new Map(this.declaredIndexes)
    const tables = new Set(Array.from(missing.values(), ({ table }) => table))
    for (const { name } of await listCollections(query)) {
      const definitions = tables.has(name) ? await query<Document[]>('listIndexes', [{ listIndexes: name }]) : []
      for (const index of listUniqueIndexes(name, definitions)) missing.delete(JSON.stringify(index))
    }
    return [...missing.values()]
  }

  async copy(): Promise<MongodbCopy> {
    if (this.server.isWatchedAsWhole) throw new Obstructed('server-wide', 'a change stream on all databases')
    const query = this.queryFor(this.name)
    try {
      if (this.currentCopy === undefined) await dropCopiesOfKilledRuns(query)
      this.currentCopy ??= new MongodbCopy((name) => this.queryFor(name))
      await this.currentCopy.follow(query)
      return this.currentCopy
    } catch (error) {
      if ((error as { code?: number }).code !== UNAUTHORIZED) throw error
      const advice = 'Give the user of the tests the roles readWriteAnyDatabase and dbAdminAnyDatabase'
      throw new Error(`Petrel cannot make a copy. ${advice}`, { cause: error })
    }
  }

  async dropCopy(): Promise<void> {
    const copy = this.currentCopy
    this.currentCopy = undefined
    // A server that the suite has stopped has taken its copies with it.
    if (this.session !== undefined) await copy?.drop()
  }
}

function listUniqueIndexes(table: string, definitions: readonly Document[]): readonly DroppedIndex[] {
  return definitions.filter(({ unique }) => unique).map(({ key }) => ({ table, columns: Object.keys(key) }))
}
