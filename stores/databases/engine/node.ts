import type { Ending } from '../../../sim/delivery/streams.ts'
import type { KernelEvent, SignalEvent } from '../../../sim/machine/kernel.ts'
import type { AnyMachine, Context, NodeId } from '../../../sim/machine/machine.ts'
import type { ProcessKernel } from '../../../sim/process/process-kernel.ts'
import type { CommitHold } from '../../contract/service-provider.ts'
import type { Conversation, Driver, Failover, Gateway, Recovery, Statement, Store } from './driver.ts'
import type { Session } from './session.ts'
import type { ServerEvent, Time } from './supervisor.ts'
import { remark } from '../../../checks/remarks.ts'

/** As in native/shared.h. */
const MAX_HOSTS = 2 ** 15
const SERVER_TIMER = 'server timer'
const RECOVERED = 'recovered'
const FIRST_OWN_PORT = 32_768
type Timer = typeof SERVER_TIMER | typeof RECOVERED | { readonly type: 'slow statement'; readonly socket: number }
export type DatabaseContext = Context<never, Timer> & { readonly kernel: ProcessKernel }

interface Client {
  readonly node: NodeId
  readonly conversation: Conversation
  readonly gateway?: Gateway | undefined
  /** Client data that is waiting behind a delayed statement. */
  held?: (() => void)[] | undefined
  /** Data that the server has written to an outgoing connection that is not established yet. */
  early?: ServerEvent[] | undefined
  commitHold?: CommitHold
  isCommitting?: boolean
  losesReply?: boolean
  /** Its last statement is a COMMIT that has no reply yet. */
  awaitsCommit?: boolean
  /** The client disconnected during its COMMIT. The server commits regardless, and the trace needs the outcome. */
  isGone?: boolean
}

/** A no-op protocol tracker for connections that the server opens. The receiving node tracks those. */
const OUTGOING: Conversation = { request: () => [], reply: (bytes) => bytes, isHolding: false, needsTimers: true }

/** Connects a real server to the simulated network, and injects the faults that aim at statements. */
export class DatabaseNode {
  readonly session: Session
  /** Undefined during a migration. */
  readonly store: Store | undefined
  readonly driver: Driver
  /** Lets a read replica catch up. */
  beforeInput: (() => void) | undefined
  /** Set if the database can fail over. It creates the standby on its first call. */
  failover: (() => Failover) | undefined
  /** True from the moment at which the standby stops getting writes until it takes over. */
  private isFailingOver = false
  private readonly clients = new Map<number, Client>()
  /** The context of the node's latest start. Its clocks keep running while the node is down. */
  private ctx!: DatabaseContext
  private monotonicUs: number
  private armedUs = -1
  private isUp = false
  private needsTimers = false
  private recovery: Recovery = {}

  constructor(driver: Driver, session: Session, store?: Store) {
    this.store = store
    session.onAccess = (connection, report) => store?.accessed?.(connection, report)
    this.driver = driver
    this.session = session
    this.monotonicUs = session.now().monotonicUs
  }

  start(ctx: DatabaseContext): void {
    // The node's clock starts at 0 again, but the server's must not go back.
    const baseUs = this.monotonicUs
    this.session.now = (): Time => {
      this.monotonicUs = baseUs + Math.round(ctx.now * 1000)
      return { wallUs: Math.round(ctx.wallClock * 1000), monotonicUs: this.monotonicUs }
    }
    this.ctx = ctx
    this.isUp = true
    this.needsTimers = this.driver.needsTimers
    this.armedUs = -1
    if (this.driver.external !== undefined)
      ctx.kernel.notice(remark('stated limit', `${ctx.self}: ${this.driver.external.limits}.`))
    const { loss, recoveryMs } = this.recovery
    if (loss !== undefined) ctx.note(loss)
    // A member of a replica set has work to do before any client connects.
    if (this.driver.peers !== undefined) this.session.tick()
    if (recoveryMs === undefined) ctx.kernel.listen(this.driver.port)
    else ctx.setTimer(RECOVERED, recoveryMs)
    this.forward()
  }

  onTimer(timer: Timer): void {
    if (timer === RECOVERED) this.ctx.kernel.listen(this.driver.port)
    else if (timer === SERVER_TIMER) {
      this.armedUs = -1
      this.session.tick()
    } else {
      const client = this.clients.get(timer.socket)
      for (const deliver of client?.held ?? []) deliver()
      if (client !== undefined) client.held = undefined
    }
    this.forward()
  }

  onKernel(event: KernelEvent | SignalEvent): void {
    const { ctx, session } = this
    if (event.kind === 'accepted' || event.kind === 'data') this.beforeInput?.()
    if (event.kind === 'signal') {
      this.recovery = session.restart('graceful')
      this.isUp = false
    } else if (event.kind === 'accepted') this.accept(event.socket, event.from)
    else if (event.kind === 'connected') {
      const client = this.clients.get(event.socket)
      session.events.unshift(...(client?.early ?? []))
      if (client !== undefined) client.early = undefined
    } else if (event.kind === 'data') this.receive(event.socket, event.bytes)
    else if (event.kind === 'ended' || event.kind === 'failed')
      this.inOrder(event.socket, () => {
        this.forward()
        this.leave(event.socket)
      })
    this.forward()
    if (!this.isUp) ctx.exit('shut down')
  }

  crash(ending: Ending): void {
    if (this.isUp) this.recovery = this.session.restart(ending === 'without power' ? 'power-loss' : 'kill')
    this.isUp = false
    for (const { conversation } of this.clients.values()) conversation.close?.()
    this.clients.clear()
    this.store?.restarted?.()
    if (!this.isFailingOver) return
    this.isFailingOver = false
    this.failover!().promote()
    this.recovery = { loss: 'a standby has taken over, without the writes since replication stopped' }
  }

  beginFailover(): void {
    if (!this.isFailingOver) this.failover!().stall()
    this.isFailingOver = true
    this.afterQuery()
  }

  holdCommit(socket: number, hold: CommitHold): () => void {
    const client = this.clients.get(socket)
    if (client !== undefined) client.commitHold = hold
    return () => {
      const rest = hold.release()
      if (!this.clients.has(socket) || rest.length === 0) return
      this.session.write(socket, rest, 'COMMIT')
      this.afterQuery()
    }
  }

  /** A query from outside the node's handlers may have woken clients or set a timer. */
  afterQuery(): void {
    if (!this.isUp) this.session.hurry()
    else if (this.session.events.length > 0 || this.nextWakeUs() !== this.armedUs) this.ctx.kernel.wake(SERVER_TIMER)
  }

  private accept(socket: number, node: NodeId): void {
    const { ctx, driver } = this
    const conversation = this.store?.conversation?.() ?? driver.conversation()
    this.clients.set(socket, { node, conversation, gateway: driver.gateway?.() })
    if (driver.keepAlive !== undefined) ctx.kernel.keepAlive(socket, driver.keepAlive.idleMs, driver.keepAlive)
    const hosts = ctx.kernel.hosts()
    this.session.open(socket, (hosts.indexOf(ctx.self) + 1) * MAX_HOSTS + hosts.indexOf(node) + 1)
  }

  private connect(socket: number, node: NodeId, port: number): void {
    const { kernel } = this.ctx
    if (this.driver.peers?.includes(node) !== true) return this.session.close(socket)
    this.clients.set(socket, { node, conversation: OUTGOING, early: [] })
    kernel.connect(socket, node, port, FIRST_OWN_PORT + (socket % FIRST_OWN_PORT))
  }

  private receive(socket: number, bytes: Uint8Array): void {
    const client = this.clients.get(socket)
    if (client === undefined) return
    const statements = client.conversation.request(bytes)
    for (const statement of statements) if (!this.admit(socket, client, statement)) return
    const text = statements.length === 0 ? undefined : statements.map((statement) => statement.text).join('; ')
    if (text !== undefined) client.awaitsCommit = this.driver.needsTimers && /^(?:commit|end);?$/i.test(text)
    const { toServer, toClient } = client.gateway?.request(bytes) ?? { toServer: bytes }
    if (toClient !== undefined) this.ctx.kernel.write(socket, toClient)
    const isHeartbeat = this.driver.heartbeat?.test(text ?? '')
    const passed = toServer && (client.commitHold?.toServer(toServer) ?? toServer)
    if (passed !== undefined && passed.length > 0)
      this.inOrder(socket, () => this.session.write(socket, passed, text, isHeartbeat))
  }

  /** Returns false if the connection is lost before the statement. */
  private admit(socket: number, client: Client, { commits, stalls, startsTimers = false }: Statement): boolean {
    const { ctx } = this
    this.needsTimers ||= startsTimers
    const side = commits ? ctx.kernel.takeFault('commit-disconnect', client.node)?.side : undefined
    if (side === 'before') {
      ctx.note('request lost', { socket })
      this.disconnect(socket, true)
      return false
    }
    client.losesReply ||= side === 'after'
    client.isCommitting ||= commits
    const slow = stalls === 'never' ? undefined : ctx.kernel.takeFault('slow-statement', client.node)
    if (slow === undefined) return true
    ctx.note(`a statement of ${client.node} is delayed by ${slow.byMs} ms`)
    if (stalls === 'server') this.session.stall(socket, slow.byMs)
    else {
      client.held ??= []
      ctx.setTimer({ type: 'slow statement', socket }, slow.byMs)
    }
    return true
  }

  private inOrder(socket: number, deliver: () => void): void {
    const held = this.clients.get(socket)?.held
    if (held === undefined) deliver()
    else held.push(deliver)
  }

  private leave(socket: number): void {
    const client = this.clients.get(socket)
    if (client?.awaitsCommit !== true) return this.disconnect(socket, false)
    if (client.isGone !== true) this.ctx.kernel.close(socket, false)
    client.isGone = true
  }

  private disconnect(socket: number, abruptly: boolean): void {
    const isGone = this.clients.get(socket)?.isGone === true
    this.clients.get(socket)?.conversation.close?.()
    if (!this.clients.delete(socket)) return
    if (!isGone) this.ctx.kernel.close(socket, abruptly)
    this.session.close(socket)
  }

  private forward(): void {
    const { ctx, session } = this
    while (session.events.length > 0) this.forwardEvent(session.events.shift()!)
    const wakeUs = this.nextWakeUs()
    if (wakeUs === this.armedUs) return
    this.armedUs = wakeUs
    if (wakeUs < 0) ctx.cancelTimer(SERVER_TIMER)
    else ctx.setTimer(SERVER_TIMER, Math.max(2, wakeUs - session.now().monotonicUs) / 1000)
  }

  /** When to wake the server, or -1. Timers that no client could notice wait for the next request, to save CPU time. */
  private nextWakeUs(): number {
    if (this.needsTimers || this.session.hasPendingQuery) return this.session.wakeUs
    for (const { conversation } of this.clients.values()) if (conversation.needsTimers) return this.session.wakeUs
    return -1
  }

  private forwardEvent(event: ServerEvent): void {
    const { kind, connection: socket, bytes, value } = event
    if (kind === 'connect') return this.connect(socket, bytes.toString(), value)
    const client = this.clients.get(socket)
    if (client === undefined) return
    if (client.early !== undefined && kind === 'data') client.early.push(event)
    else if (kind === 'closed') this.disconnect(socket, false)
    else if (kind === 'data') {
      const passed = client.commitHold === undefined ? bytes : Buffer.from(client.commitHold.toClient(bytes))
      if (passed.length > 0)
        this.reply(socket, client, client.conversation.reply(client.gateway?.reply?.(passed) ?? passed))
    } else if (kind === 'keep-alive') {
      const [idleSeconds = 0, intervalSeconds = 0, count = 0, userTimeoutMs = 0] = integersOf(bytes)
      this.ctx.kernel.keepAlive(socket, idleSeconds * 1000, {
        intervalMs: intervalSeconds * 1000,
        count,
        userTimeoutMs,
      })
    } else {
      const blockedBy = integersOf(bytes).filter((blocker) => blocker < 0)
      this.ctx.note('lock wait', { socket, blockedBy, lock: this.driver.lockTypes?.[value] })
    }
  }

  private reply(socket: number, client: Client, bytes: Uint8Array): void {
    const { kernel } = this.ctx
    client.awaitsCommit = false
    if (client.losesReply === true || client.isGone === true) {
      this.ctx.note('reply lost', { socket, bytes })
      this.disconnect(socket, true)
      return
    }
    kernel.write(socket, bytes)
    if (client.isCommitting === true) kernel.takeFault('database-restart', client.node)
    client.isCommitting = false
    if (client.conversation.isHolding && kernel.takeFault('holder-kill', client.node) === undefined)
      kernel.takeFault('holder-pause', client.node)
  }
}

function integersOf(bytes: Buffer): readonly number[] {
  return [...new Int32Array(Uint8Array.from(bytes).buffer)]
}

/** The machine for one start of a node. */
export function machineOver(nodeFor: (ctx: DatabaseContext) => DatabaseNode): AnyMachine {
  let node: DatabaseNode | undefined
  return {
    start: (ctx: DatabaseContext) => {
      node = nodeFor(ctx)
      node.start(ctx)
      return {}
    },
    onMessage: () => {},
    onTimer: (_state, _ctx, timer: Timer) => node!.onTimer(timer),
    onKernel: (_state, _ctx, event: KernelEvent | SignalEvent) => node!.onKernel(event),
    dispose: (ending) => {
      if (ending !== undefined) node?.crash(ending)
    },
  }
}
