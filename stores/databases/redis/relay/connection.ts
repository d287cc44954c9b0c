/** One connection of a suite. Its session selects the copy for the commands of trials. */
import { setTimeout as delay } from 'node:timers/promises'
import { Obstructed } from '../../../contract/obstacle.ts'
import { redisDecoder } from '../../../../sim/protocols/redis.ts'
import type { StepReader } from '../../../../sim/protocols/steps.ts'
import type { Execution, Relay, RelayClient, RelayedRequest } from '../../relay.ts'
import { opaqueRequest } from '../../relaying/requests.ts'
import { Turns } from '../../relaying/turns.ts'
import { bytesOf, Framer } from '../../relaying/wire.ts'
import { timeoutUsOf } from '../external/translate.ts'
import { decoded } from '../knowledge.ts'
import { redisSteps } from '../steps.ts'
import type { RedisCopy } from './copy.ts'
import type { RedisDatabase, RedisDatabases } from './databases.ts'
import { BUFFER_FACTOR, readMemory, requireRoom } from './memory.ts'
import { type Command, commandOf, errorIn, INJECTED_ERROR, summarize, withError, wordsIn } from './messages.ts'
import { RedisSession } from './session.ts'

/** These use no key and change no other client, so they need no copy. */
const WITHOUT_DATA =
  /^(?:AUTH|HELLO|SELECT|PING|INFO|QUIT|COMMAND|ROLE|READONLY|[PS]?(?:UN)?SUBSCRIBE|CONFIG GET|SCRIPT (?:LOAD|EXISTS)|CLIENT (?:[GS]ETNAME|SETINFO|ID|INFO|LIST|MAINT_NOTIFICATIONS)|CLUSTER (?:SLOTS|SHARDS|NODES|INFO)|SENTINEL (?:GET-\S+|SENTINELS|MASTER|REPLICAS|SLAVES)) /
/** After these, replies cannot be matched to commands, or the client caches what trials read. */
const NOT_FOLLOWED = /^(?:MONITOR|P?SYNC|RESET|CLIENT (?:REPLY|TRACKING)|SCRIPT DEBUG)(?= )/
const NOT_FOLLOWED_IN_MULTI = /^(?:SELECT|[PS]?(?:UN)?SUBSCRIBE)(?= )/
const OK = Buffer.from('+OK\r\n')
const ABORTED = Buffer.from('-EXECABORT Transaction discarded because of previous errors.\r\n')
const MAX_SUBCOMMAND_LENGTH = 32
const POLL_MS = 5

/** Only a pipeline has several commands. They share one write, so a fault hits all or none. */
interface Batch {
  readonly kind: 'pipeline' | 'blocking' | 'without data'
  readonly commands: Command[]
}

export class RedisRelay implements Relay {
  private readonly server: RedisDatabases
  private readonly client: RelayClient
  private readonly session: RedisSession
  private readonly reader: StepReader
  private readonly framer = new Framer(redisDecoder(), 'client')
  private readonly turns = new Turns()
  private database: RedisDatabase
  /** Set while the session has selected a copy. */
  private visit: { readonly copy: RedisCopy; readonly clientId: unknown; generation: number } | undefined
  private isWaitingOnCopy = false
  /** True from a fault inside MULTI until the client ends that transaction. */
  private isAborted = false
  private opaqueCause = 'an inline command'

  constructor(server: RedisDatabases, client: RelayClient) {
    this.server = server
    this.client = client
    this.session = new RedisSession(server, client)
    this.reader = redisSteps(server.knowledge)
    this.database = server.numbered('0')
  }

  get isInTransaction(): boolean {
    return this.session.isInMulti
  }

  *split(bytes: Buffer): Iterable<RelayedRequest> {
    const frames = this.framer.push(bytes)
    const batches = this.batchesOf(frames.map((one) => ({ name: one.command!, words: wordsIn(one), bytes: one.bytes })))
    for (const batch of batches) yield this.requestOf(batch)
    const rest = frames.slice(batches.flatMap(({ commands }) => commands).length)
    if (rest.length === 0 && !this.framer.isBroken) return
    const unread = Buffer.concat([bytesOf(rest), this.framer.abandon()])
    yield opaqueRequest(this.session.wire, unread, `Redis (${this.opaqueCause})`)
  }

  async isBlocked(): Promise<boolean> {
    return this.isWaitingOnCopy
  }

  async leaveCopy(): Promise<void> {
    const { visit } = this
    if (visit === undefined) return
    try {
      // The client gets the reply of a timeout.
      for (; this.isWaitingOnCopy; await delay(POLL_MS))
        await visit.copy.connection.query('CLIENT UNBLOCK', [visit.clientId])
      if (this.visit === visit) await this.turns.take(() => this.selectOriginal())
    } catch {
      // The client sees its connection end, which is better than staying on the copy.
      await this.close()
    }
  }

  async close(): Promise<void> {
    this.session.wire.close()
  }

  /** Ends before the first command that cannot be followed. */
  private batchesOf(commands: readonly Command[]): readonly Batch[] {
    const batches: Batch[] = []
    let isInMulti = this.session.isInMulti || this.isAborted
    for (const command of commands) {
      const { name, words } = command
      const title = `${name} ${(words[1] ?? '').slice(0, MAX_SUBCOMMAND_LENGTH).toUpperCase()} `
      const cause = NOT_FOLLOWED.exec(title) ?? (isInMulti ? NOT_FOLLOWED_IN_MULTI.exec(title) : null)
      if (cause !== null) {
        this.opaqueCause = cause[0]
        break
      }
      if (!isInMulti && WITHOUT_DATA.test(title)) batches.push({ kind: 'without data', commands: [command] })
      else if (!isInMulti && timeoutUsOf(name, words) !== undefined)
        batches.push({ kind: 'blocking', commands: [command] })
      else if (batches.at(-1)?.kind === 'pipeline') batches.at(-1)!.commands.push(command)
      else batches.push({ kind: 'pipeline', commands: [command] })
      if (/^(?:MULTI|EXEC|DISCARD)$/.test(name)) isInMulti = name === 'MULTI'
    }
    return batches
  }

  private requestOf(batch: Batch): RelayedRequest {
    const { kind, commands } = batch
    const { database } = this
    const steps = kind === 'without data' ? [] : this.reader.request(bytesOf(commands))
    // The reader would otherwise keep every request as unanswered.
    this.reader.response?.(Buffer.concat(steps.map(() => OK)))
    return {
      // Before version 7, the server does not say which commands block.
      steps: kind === 'blocking' ? [{ ...steps[0]!, form: 'blocking' }] : steps,
      database: kind === 'without data' ? undefined : database,
      findUncopiedState: () => commands.flatMap(({ words }) => database.findUncopiedState(words) ?? [])[0],
      execute: (execution) => this.turns.take(() => this.execute(batch, execution)),
      refuse: () => this.turns.take(() => this.fail(commands)),
      withError: (reply) => withError(commands, reply),
      summarize,
    }
  }

  private async execute({ kind, commands }: Batch, { usesCopy, fails }: Execution): Promise<Buffer> {
    const { containment } = this.server
    const scripts = commands.flatMap(({ name, words }) => containment.noteScript(name, words) ?? [])
    if (kind === 'without data') return await this.executeWithoutData(commands[0]!)
    if (fails === true || this.isAborted) return await this.fail(commands)
    if (!usesCopy) {
      await this.selectOriginal()
      const replies = await this.session.exchange(commands)
      if (kind === 'blocking') await this.client.endOfCheck
      return bytesOf(replies)
    }
    const contained = commands.map(({ name, words }) => commandOf(containment.contain(name, words)))
    const copy = await this.selectCopy()
    // The client will rely on their hashes. It learns of a syntax error from its own command.
    await Promise.allSettled(scripts.map((one) => copy.connection.query('SCRIPT LOAD', [Buffer.from(one, 'latin1')])))
    await copy.verify()
    if (copy.hasMemoryLimit)
      requireRoom(await readMemory(copy.connection.query), BUFFER_FACTOR * bytesOf(commands).length)
    this.isWaitingOnCopy = kind === 'blocking'
    return bytesOf(await this.session.exchange(contained).finally(() => (this.isWaitingOnCopy = false)))
  }

  private async executeWithoutData(command: Command): Promise<Buffer> {
    const { name, words } = command
    // A subscriber can no longer select a database.
    if (name === 'SELECT' || name.endsWith('SUBSCRIBE')) await this.selectOriginal()
    if (name === 'SELECT') await this.server.vacate(words[1] ?? '0')
    const replies = await this.session.exchange([command])
    if (replies.length === 0 || errorIn(replies[0]!.value) !== undefined) return bytesOf(replies)
    if (name === 'SELECT') this.database = this.server.numbered(words[1]!)
    const auth = name === 'AUTH' || name === 'HELLO' ? words.findIndex((word) => word.toUpperCase() === 'AUTH') : -1
    if (auth >= 0) {
      const credentials = words.slice(auth + 1, auth + 3).map(decoded)
      await this.server.noteLogin(credentials.at(-2), credentials.at(-1))
    }
    return bytesOf(replies)
  }

  /** As on the server, an error inside MULTI makes EXEC discard the whole transaction. */
  private async fail(commands: readonly Command[]): Promise<Buffer> {
    this.isAborted ||= this.session.isInMulti
    if (this.isAborted || commands.some(({ name }) => name === 'MULTI')) await this.session.endTransaction()
    const replies = commands.map(({ name }) => {
      if (!/^(?:MULTI|EXEC|DISCARD)$/.test(name)) return INJECTED_ERROR
      this.isAborted = name === 'MULTI'
      return name === 'EXEC' ? ABORTED : OK
    })
    return Buffer.concat(replies)
  }

  private async selectCopy(): Promise<RedisCopy> {
    const { session } = this
    const { currentCopy: copy, number } = this.database
    if (copy === undefined) throw new Obstructed('server-wide', `the Redis database ${number}`)
    if (this.visit?.copy !== copy) {
      if (session.isInMulti) throw new Obstructed('open transaction')
      if (session.isWatching && this.visit === undefined) throw new Obstructed('session state', 'a WATCH')
      const clientId = await session.run('CLIENT', 'ID')
      await session.run('SELECT', copy.address.database)
      this.visit = { copy, clientId, generation: copy.generation }
    }
    // A key that an earlier trial has left watched would abort the transaction of this one.
    if (this.visit.generation !== copy.generation) await session.endTransaction()
    this.visit.generation = copy.generation
    return copy
  }

  private async selectOriginal(): Promise<void> {
    if (this.visit === undefined) return
    await this.session.endTransaction()
    await this.session.run('SELECT', this.database.number)
    this.visit = undefined
  }
}
