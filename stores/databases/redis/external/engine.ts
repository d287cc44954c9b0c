import type { Shutdown } from '../../engine/driver.ts'
import type { Request, ServerEvent, Time } from '../../engine/supervisor.ts'
import { type Engine, type EngineResponse, realLimitMs, unsupported, within } from '../../external/host.ts'
import { ClientSession } from './client-session.ts'
import { Durability } from './durability.ts'
import { encode } from './resp.ts'
import type { Scratch } from './scratch.ts'
import { EXPIRE, RELEASE, type ScriptContext } from './scripts.ts'
import type { Identity, ServerState } from './translate.ts'

const RUNS_OTHER_COMMANDS = /^(?:EXEC|EVAL|EVALSHA)$/
const WITHOUT_DATA =
  /^(?:AUTH|HELLO|QUIT|INFO|CLIENT|SCRIPT|SELECT|PING|ECHO|TIME|COMMAND|MULTI|EXEC|DISCARD|FLUSHALL|PUBSUB)$|SUBSCRIBE|PUBLISH/

/** Sends one command at a time to the real server. Commands wait, and keys expire, only here. */
export class RedisEngine implements Engine, ServerState {
  readonly scratch: Scratch
  readonly scripts = new Map<string, string>()
  private readonly sessions = new Map<number, ClientSession>()
  /** The connections that wait for data, in the order of their arrival. */
  private readonly waiting = new Set<number>()
  private readonly events: ServerEvent[] = []
  private durability: Durability
  private time: Time = { wallUs: 0, monotonicUs: 0 }
  private seed = 0
  private serviceCommands = 0
  /** No key expires until after this time. */
  private nextExpiryMs = 0
  /** The number by which services know the scratch database. */
  private usedDatabase: string | undefined

  constructor(scratch: Scratch) {
    this.scratch = scratch
    this.durability = new Durability(scratch, 0)
  }

  private get nowMs(): number {
    return Math.floor(this.time.wallUs / 1000)
  }

  async send(request: Request): Promise<EngineResponse> {
    const { kind, connection = 0, bytes, time = this.time } = request
    this.time = time
    await this.durability.saveIfDue(time.monotonicUs)
    if (kind === 'open')
      this.sessions.set(connection, new ClientSession(Math.abs(connection), await this.scratch.connect('2'), this))
    else if (kind === 'close') await this.disconnect(connection)
    else if (kind === 'write') this.sessions.get(connection)?.receive(bytes!)
    const work = this.settle(connection)
    if (
      (await within(
        realLimitMs(request),
        work.then(() => true),
      )) === undefined
    ) {
      await Promise.all([this.scratch.killScript(), work])
      this.emit('endless', connection)
    }
    const wakeUs = Math.min(...Array.from(this.waiting, (id) => this.sessions.get(id)!.waitsUntilUs!))
    return { events: this.events.splice(0), written: bytes?.length ?? 0, wakeUs: Number.isFinite(wakeUs) ? wakeUs : -1 }
  }

  async reset(seed: number, time: Time): Promise<void> {
    await this.stop()
    this.durability = new Durability(this.scratch, time.monotonicUs)
    await this.durability.load()
    this.seed = seed
    this.serviceCommands = 0
    this.usedDatabase = undefined
  }

  async restart(how: Shutdown, time: Time): Promise<EngineResponse> {
    for (const id of this.sessions.keys()) this.emit('closed', id)
    await this.stop()
    const loss = await this.durability.restart(how, time.monotonicUs)
    return { ...(await this.send({ kind: 'tick', time })), loss }
  }

  async close(): Promise<void> {
    await this.stop()
    await this.scratch.evaluate(RELEASE, [this.scratch.owner])
  }

  identities(): readonly Identity[] {
    return [...this.sessions].filter(([id]) => id < 0).map(([, { identity }]) => identity)
  }

  scriptContext(): ScriptContext {
    const { nowMs, seed, serviceCommands } = this
    return {
      nowMs,
      seed: String(seed),
      draw: `${seed} ${nowMs} ${serviceCommands} `,
      channelPrefix: this.scratch.channelPrefix,
    }
  }

  private async settle(connection: number): Promise<void> {
    await this.retry((session) => session.waitsUntilUs! <= this.time.monotonicUs)
    if (!this.waiting.has(connection)) await this.advance(connection)
    for (const [id, session] of this.sessions) this.flush(id, session)
  }

  private async retry(isDue: (session: ClientSession) => boolean): Promise<void> {
    for (const id of this.waiting) if (isDue(this.sessions.get(id)!)) await this.advance(id)
  }

  /** Runs a client's commands until one has to wait. */
  private async advance(connection: number): Promise<void> {
    const session = this.sessions.get(connection)
    while (session?.commands[0] !== undefined) {
      const name = session.commands[0][0]!.toUpperCase()
      if (connection < 0 && !WITHOUT_DATA.test(name)) this.useDatabase(session.identity.database)
      await this.expireKeys()
      if (!(await session.runNext(name, this.time.monotonicUs))) {
        this.waiting.add(connection)
        break
      }
      this.waiting.delete(connection)
      if (connection < 0) this.serviceCommands++
      if (this.scratch.isWrite(name) || RUNS_OTHER_COMMANDS.test(name)) {
        this.durability.changes++
        this.nextExpiryMs = Math.min(this.nextExpiryMs, this.nowMs)
        // As in Redis, waiters come before the next command of a pipeline.
        await this.retry(() => true)
      }
      if (name.endsWith('PUBLISH') || RUNS_OTHER_COMMANDS.test(name))
        for (const other of this.sessions.values()) await other.collectMessages()
      if (name !== 'QUIT') continue
      this.flush(connection, session)
      this.emit('closed', connection)
      await this.disconnect(connection)
      break
    }
  }

  private useDatabase(number: string): void {
    this.usedDatabase ??= number
    if (number !== this.usedDatabase)
      throw unsupported(`Data in two numbered databases (${this.usedDatabase} and ${number})`)
  }

  private async expireKeys(): Promise<void> {
    if (this.nowMs <= this.nextExpiryMs) return
    const nextMs = Number((await this.scratch.evaluate(EXPIRE, [String(this.nowMs)])).text)
    this.nextExpiryMs = nextMs < 0 ? Infinity : nextMs
  }

  private flush(connection: number, { output }: ClientSession): void {
    if (output.length > 0) this.emit('data', connection, output.splice(0).map(encode).join(''))
  }

  private emit(kind: ServerEvent['kind'], connection: number, text = ''): void {
    this.events.push({ kind, connection, value: 0, bytes: Buffer.from(text, 'latin1') })
  }

  private async disconnect(connection: number): Promise<void> {
    await this.sessions.get(connection)?.close()
    this.sessions.delete(connection)
    this.waiting.delete(connection)
  }

  private async stop(): Promise<void> {
    for (const id of this.sessions.keys()) await this.disconnect(id)
    this.scripts.clear()
    this.nextExpiryMs = 0
  }
}
