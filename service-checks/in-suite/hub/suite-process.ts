/** The hub's end of the connection to one agent. */
import type { Socket } from 'node:net'
import { type Obstacle, Obstructed } from '../../../stores/contract/obstacle.ts'
import type { Relay } from '../../../stores/databases/relay.ts'
import {
  type AgentMessage,
  type AgentMethods,
  fromBase64,
  type HubMessage,
  messageReader,
  type Peer,
} from '../../agent/protocol.ts'
import { type Exchange, Link, type LinkOwner } from './link.ts'
import { type FindResponse, standInFor } from './providers.ts'
import { SqliteDatabase, SqliteRelay } from './sqlite.ts'

/** Whoever decides what happens to the traffic of a process. */
export interface Controller {
  handle(exchange: Exchange): Promise<void>
  obstructed(obstacle: Obstacle, exchange: Exchange): void
  receive(message: AgentMessage): void
  readonly findResponse?: FindResponse
}

interface PendingCall {
  readonly method: keyof AgentMethods
  readonly resolve: (value: never) => void
  readonly reject: (error: Error) => void
}

const SQLITE: Peer = { host: '', port: 0, address: '', protocol: 'sqlite', isRelayed: true }

/** Anything else that fails on the way to a database is reported in the words of its server. */
export function obstacleOf(error: unknown): Obstacle {
  if (error instanceof Obstructed) return error.obstacle
  if (error instanceof TypeError || error instanceof ReferenceError) throw error
  return { kind: 'database error', subject: (error as Error).message }
}

export class SuiteProcess implements LinkOwner {
  readonly links = new Map<number, Link>()
  /** By socket. */
  readonly peers = new Map<number, Peer>()
  /** Grows with every message other than an answer to the hub, and with every reply. Other processes do not affect it. */
  activity = 0
  /** Follows the requests of the tests. */
  watcher!: Controller
  /** Takes the place of the watcher during a check. */
  trial: Controller | undefined
  /** Counts the calls of trials for which only another test could have a provider's response. */
  borrowedResponses = 0
  hasEnded = false
  hasHungInTrial = false
  /** True if a trial has left a client that cannot connect. Whatever uses that client may wait forever. */
  hasStrandedClient = false
  endOfCheck: Promise<void> | undefined
  private announceEndOfCheck = (): void => {}
  private readonly socket: Socket
  private readonly relayFor: (link: Link) => Promise<Relay>
  private readonly calls = new Map<number, PendingCall>()
  private readonly sqliteDatabases = new Map<number, SqliteDatabase>()
  private lastCall = 0

  constructor(socket: Socket, relayFor: (link: Link) => Promise<Relay>) {
    this.socket = socket
    this.relayFor = relayFor
    socket.setEncoding('utf8').on(
      'data',
      messageReader<AgentMessage>((message) => this.receive(message)),
    )
    // 'close' follows every error.
    socket
      .on('error', () => {})
      .on('close', () => {
        this.hasEnded = true
        this.announceEndOfCheck()
        for (const { reject } of this.calls.values()) reject(new Obstructed('process ended'))
        for (const id of this.links.keys()) this.closeLink(id)
      })
  }

  get busyLinks(): readonly Link[] {
    return [...this.links.values()].filter(({ isBusy }) => isBusy)
  }

  /** A process may be stuck if a trial has kept something that it waits for, such as a connection of its pool. */
  get mayBeStuck(): boolean {
    if (this.hasEnded) return false
    if (this.hasHungInTrial || this.hasStrandedClient) return true
    const pooled = [...this.links.values()].filter(
      ({ peer }) => peer.protocol === 'postgres' || peer.protocol === 'mysql',
    )
    return pooled.some(({ failedOrigin }) => failedOrigin !== undefined)
  }

  get hasOpenTransaction(): boolean {
    return [...this.links.values()].some(({ relay }) => relay?.isInTransaction === true)
  }

  send(message: HubMessage): void {
    if (message.type !== 'call' && !('statement' in message)) this.activity++
    const { socket } = this
    if (!socket.writable) return
    // Each write wakes the process, so the messages of one tick go together.
    socket.cork()
    socket.write(`${JSON.stringify(message)}\n`)
    process.nextTick(() => socket.uncork())
  }

  call<Name extends keyof AgentMethods>(
    method: Name,
    ...[argument]: Parameters<AgentMethods[Name]>
  ): Promise<ReturnType<AgentMethods[Name]>> {
    if (this.hasEnded) return Promise.reject(new Obstructed('process ended'))
    const id = ++this.lastCall
    if (method === 'beginCheck') this.endOfCheck = new Promise((resolve) => (this.announceEndOfCheck = resolve))
    this.send({ type: 'call', id, method, argument })
    return new Promise((resolve, reject) => this.calls.set(id, { method, resolve, reject }))
  }

  /** A statement that waits in its link stays with the controller under which it was sent. */
  private async handle(controller: Controller, exchange: Exchange): Promise<void> {
    try {
      await controller.handle(exchange)
    } catch (error) {
      controller.obstructed(obstacleOf(error), exchange)
      const refusal = await exchange.request.refuse?.()
      if (refusal === undefined) exchange.link.reset()
      else exchange.link.send(refusal)
    }
  }

  /** A process that is still running, such as a daemon, goes on without Petrel unless it needs a relay. */
  async dismiss(): Promise<void> {
    const links = [...this.links.values()].filter(({ peer }) => peer !== SQLITE)
    if (links.length === 0) this.send({ type: 'goodbye' })
    this.socket.destroySoon()
    await Promise.all(links.map(({ relay }) => relay?.close()))
  }

  private receive(message: AgentMessage): void {
    if (message.type === 'result') {
      const { method, resolve, reject } = this.calls.get(message.id)!
      // The very next message may be a statement of the tests.
      if (method === 'endCheck') {
        this.trial = this.endOfCheck = undefined
        this.announceEndOfCheck()
      }
      this.calls.delete(message.id)
      return message.error === undefined ? resolve(message.value as never) : reject(new TypeError(message.error))
    }
    this.activity++
    if (message.type === 'open') {
      this.peers.set(message.socket, message.peer)
      this.hasStrandedClient ||= message.peer.reconnectOriginId !== undefined
      // Some servers speak first.
      if (message.peer.isRelayed || message.localPort === undefined) this.linkOf(message.socket, true)
    }
    if (message.type === 'hashed') this.links.get(message.socket)?.hashedInputs.push(...message.inputs.map(fromBase64))
    const controller = this.trial ?? this.watcher
    if (message.type === 'executed') this.openSqlite(message.socket, message.database)
    if (message.type === 'diverted' || message.type === 'executed')
      this.linkOf(message.socket, false).written(message, (exchange) => this.handle(controller, exchange))
    this.watcher.receive(message)
    this.trial?.receive(message)
    if (message.type === 'close') this.closeLink(message.socket)
  }

  private openSqlite(socket: number, id: number): void {
    if (this.links.has(socket)) return
    if (!this.sqliteDatabases.has(id)) this.sqliteDatabases.set(id, new SqliteDatabase(this, id))
    const relay = new SqliteRelay(this, -socket, this.sqliteDatabases.get(id)!)
    this.peers.set(socket, SQLITE)
    this.links.set(socket, new Link(this, socket, SQLITE, async () => relay))
  }

  private linkOf(socket: number, isNew: boolean): Link {
    const peer = this.peers.get(socket)!
    const standIn = async (link: Link): Promise<Relay> =>
      standInFor(link, isNew, (...call) => this.watcher.findResponse?.(...call) ?? this.trial?.findResponse?.(...call))
    if (!this.links.has(socket))
      this.links.set(socket, new Link(this, socket, peer, peer.isRelayed ? this.relayFor : standIn))
    return this.links.get(socket)!
  }

  private closeLink(socket: number): void {
    if (this.peers.delete(socket))
      void this.links
        .get(socket)
        ?.close()
        .then(() => this.links.delete(socket))
  }
}
