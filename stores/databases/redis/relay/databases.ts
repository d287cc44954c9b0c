/** The numbered databases that a suite uses on one server. */
import type { DatabaseAddress, ServerAddress } from '../../definition.ts'
import type { DatabaseImage, SuiteDatabase } from '../../relay.ts'
import { OwnConnection, withConnection } from '../../relaying/own-connection.ts'
import { Turns } from '../../relaying/turns.ts'
import { connect } from '../client.ts'
import { CommandTable } from '../command-table.ts'
import { Knowledge } from '../knowledge.ts'
import { Containment } from './containment.ts'
import { changesConsumerGroup, RelayedState } from './copied-state.ts'
import { dropCopiesOfKilledRuns, RedisCopy } from './copy.ts'
import { BUFFER_FACTOR, readMemory, requireRoom } from './memory.ts'

export class RedisDatabases {
  readonly knowledge = new Knowledge(new CommandTable([]))
  readonly containment = new Containment()
  readonly byNumber = new Map<string, RedisDatabase>()
  /** The numbers that copies have had, and that the suite has not selected since. */
  readonly copyNumbers = new Set<string>()
  /** For all that claims or releases a number. */
  readonly turns = new Turns()
  account: DatabaseAddress
  private isPrepared = false

  constructor(server: ServerAddress) {
    this.account = { ...server, kind: 'redis', database: '0' }
  }

  numbered(number: string): RedisDatabase {
    if (!this.byNumber.has(number)) this.byNumber.set(number, new RedisDatabase(this, number))
    return this.byNumber.get(number)!
  }

  /** A failure does not concern the client. `image` meets it again, and reports it. */
  async noteLogin(user?: string, password?: string): Promise<void> {
    if (!this.isPrepared) this.account = { ...this.account, user, password }
    await Promise.allSettled([this.prepare()])
  }

  prepare(): Promise<void> {
    return this.turns.take(async () => {
      if (this.isPrepared) return
      await withConnection(connect(this.account, 'utf8'), async (query) => {
        const commands = await query<unknown[][]>('COMMAND')
        for (const command of commands) this.knowledge.commands.add(command)
        this.containment.learnCommands(commands)
        await dropCopiesOfKilledRuns(query)
      })
      this.isPrepared = true
    })
  }

  /** The suite is about to select this database, so no copy may stay there. */
  vacate(number: string): Promise<void> {
    this.numbered(number)
    return this.turns.take(async () => {
      for (const one of this.byNumber.values()) if (one.currentCopy?.address.database === number) await one.dropCopy()
      this.copyNumbers.delete(number)
    })
  }

  dropCopies(): Promise<void> {
    return this.turns.take(async () => {
      for (const database of this.byNumber.values()) await database.dropCopy()
    })
  }
}

export class RedisDatabase implements SuiteDatabase {
  readonly number: string
  readonly connection = new OwnConnection(() => connect({ ...this.server.account, database: this.number }, 'latin1'))
  currentCopy: RedisCopy | undefined
  private readonly server: RedisDatabases
  private readonly state: RelayedState
  /**
   * The largest size that the data has had. It bounds every image, even one whose keys the tests have since deleted.
   */
  private mostDataBytes = 0

  constructor(server: RedisDatabases, number: string) {
    this.server = server
    this.number = number
    this.state = new RelayedState(server.knowledge, this.connection, 'database')
  }

  /**
   * The server, on which checks take turns. Its channels are shared by all databases, and it has few numbered databases
   * for copies.
   */
  get sharedResource(): object {
    return this.server
  }

  findUncopiedState(words: readonly string[]): string | undefined {
    if (changesConsumerGroup(words)) return 'a consumer group'
    const { keys = [] } = this.server.knowledge.commands.useOf(words)
    return keys.flatMap((key) => this.state.unreadableKeys.get(key) ?? [])[0]?.name
  }

  async describeSchema(): Promise<string> {
    return ''
  }

  image(): Promise<DatabaseImage> {
    return this.connection.inTurn(async () => {
      await this.server.prepare()
      const memory = await readMemory(this.connection.query)
      requireRoom(memory, memory.dataBytes)
      this.mostDataBytes = Math.max(this.mostDataBytes, memory.dataBytes)
      const tables = await this.state.image()
      return { tables, structure: '', idCounters: JSON.stringify(this.state.lifetimes) }
    })
  }

  async copy(): Promise<RedisCopy> {
    const memory = await this.connection.inTurn(() => readMemory(this.connection.query))
    requireRoom(memory, BUFFER_FACTOR * this.mostDataBytes)
    const { turns, knowledge, account, byNumber, copyNumbers } = this.server
    return await turns.take(async () => {
      this.currentCopy ??= await RedisCopy.claim(knowledge, account, byNumber.keys())
      this.currentCopy.hasMemoryLimit = memory.freeBytes < Infinity
      copyNumbers.add(this.currentCopy.address.database)
      return this.currentCopy
    })
  }

  async dropCopy(): Promise<void> {
    const copy = this.currentCopy
    this.currentCopy = undefined
    await copy?.drop()
  }
}
