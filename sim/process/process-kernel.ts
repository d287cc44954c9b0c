import type { DatabaseFault, DatabaseFaultKind } from '../faults/database-faults.ts'
import type { Choices } from '../machine/choices.ts'
import type { Network } from '../network/network.ts'
import type { File } from '../node/file.ts'
import { syncFails } from '../node/luck.ts'
import type { Scheduler } from './scheduler.ts'
import type {
  Interface,
  KeepAliveProbes,
  Kernel,
  ProcessFailure,
  ProcessProbe,
  SourceLine,
  Unanswered,
} from '../machine/kernel.ts'
import type { AnyMachine, Millis, NodeId, TimerName } from '../machine/machine.ts'
import { MOST_UNREAD_BYTES } from '../delivery/connection.ts'
import { OutputKind, type SimulatedNode } from '../node/node.ts'
import type { IoCapture } from './io-capture.ts'
import type { SecretVariables } from './secret-variables.ts'
import type { TabStatus } from '../faults/tab-faults.ts'
import type { CallSite } from './call-site.ts'
import type { Notice } from '../machine/kernel.ts'

/** A system call, as stored in a handler's output. */
export type KernelCall =
  | { readonly call: 'sync-file'; readonly request: number; readonly path: string | undefined }
  | { readonly call: 'listen'; readonly port: number; readonly only: Interface | undefined }
  | { readonly call: 'stop-listening'; readonly port: number }
  | {
      readonly call: 'connect'
      readonly socket: number
      readonly to: NodeId
      readonly port: number
      readonly ownPort: number
      readonly by: Interface
    }
  | { readonly call: 'write'; readonly socket: number; readonly bytes: Uint8Array; readonly waits: boolean }
  | { readonly call: 'write-handshake'; readonly socket: number; readonly bytes: Uint8Array }
  | { readonly call: 'end-writing' | 'pause-reading' | 'resume-reading'; readonly socket: number }
  | { readonly call: 'keep-alive'; readonly socket: number; readonly idleMs: number; readonly probes?: KeepAliveProbes }
  | { readonly call: 'close'; readonly socket: number; readonly abruptly: boolean }
  | { readonly call: 'fail'; readonly failure: ProcessFailure }

/** The parts of the world that system calls use. */
export interface KernelCaller {
  readonly nowUs: number
  readonly network: Network
  readonly io: IoCapture | undefined
  readonly secrets: SecretVariables
  readonly scheduler: Scheduler
  readonly director?:
    | {
        readonly aliases: readonly NodeId[]
        committed?(node: SimulatedNode, path: string): void
        unanswered?(call: Unanswered): void
        readonly randomMaskOf?: ((node: SimulatedNode) => number) | undefined
      }
    | undefined
  readonly traffic?:
    | {
        readonly aliases: ReadonlyMap<string, readonly NodeId[]>
        readonly sites: WeakMap<object, CallSite>
        reach(step: { type: 'browser' | 'action'; name: string; node: SimulatedNode; site: CallSite | undefined }): void
      }
    | undefined
  readonly nodes: readonly SimulatedNode[]
  readonly hash: { readonly events: number; addBytes(bytes: Uint8Array): void }
  readonly kernels: {
    nextMessage(): number
    readonly connections: {
      unreadBytes(node: SimulatedNode, socket: number): number
      peerOf(node: SimulatedNode, socket: number): { readonly index: number } | undefined
      isListening(node: SimulatedNode, port: number): boolean
    }
  }
  readonly timers: { set(node: SimulatedNode, timer: TimerName, afterMs: number): number }
  readonly faultDriver: {
    take(kind: DatabaseFaultKind, database: NodeId, client: NodeId): DatabaseFault | undefined
    noted(node: SimulatedNode, note: string): void
    readonly tabs: { statusOf(node: SimulatedNode): TabStatus }
  }
  emit(node: SimulatedNode, kind: number, body: unknown): void
  syncLatencyUs(node: SimulatedNode): number
  count(effect: string): void
}

/** The kernel as one incarnation sees it. */
export class ProcessKernel implements Kernel {
  readonly choices: Choices
  /** Set by an async node: finds the code that is making a call. `bytes` are those of a write. */
  findSite?: ((bytes?: Uint8Array) => CallSite | undefined) | undefined
  /** How often it has connected, sent, synced or posted a task. */
  calls = 0
  private readonly host: KernelCaller
  private readonly node: SimulatedNode
  /** Bytes written to each socket during the current event, which have not been sent yet. */
  private readonly written = new Map<number, number>()
  private writtenAtEvent = 0

  constructor(host: KernelCaller, node: SimulatedNode) {
    this.host = host
    this.node = node
    this.choices = host.scheduler.choicesOf(node)
  }

  hosts(): readonly NodeId[] {
    const { nodes, director, traffic } = this.host
    return [...nodes.map(({ id }) => id), ...(director?.aliases ?? traffic?.aliases.keys() ?? [])]
  }

  randomMask(): number {
    return this.host.director?.randomMaskOf?.(this.node) ?? 0
  }

  get incarnation(): number {
    return this.node.incarnation
  }

  isListening(host: NodeId, port: number): boolean {
    return this.host.nodes.some((node) => node.id === host && this.host.kernels.connections.isListening(node, port))
  }

  programs(): readonly NodeId[] {
    return this.host.nodes.filter(({ machine }) => machine?.onKernel !== undefined).map(({ id }) => id)
  }

  syncFile(request: number, path?: string, openFile?: object): void {
    const { node } = this
    const sync = node.disk.beginFileSync(path, openFile as File | undefined)
    this.host.io?.requested(node.id, sync, { call: 'fsync', path })
    ;(node.fileSyncs ??= new Map()).set(request, sync)
    this.enqueue({ call: 'sync-file', request, path })
  }

  syncFileBlocking(path: string, openFile?: object): boolean {
    const { host, node } = this
    const sync = node.disk.beginFileSync(path, openFile as File | undefined)
    host.io?.requested(node.id, sync, { call: 'fsync', path })
    const failed = syncFails(node, node.syncCount)
    const latencyUs = host.syncLatencyUs(node)
    ;(node.blockingSyncs ??= []).push({ sync, latencyUs, failed })
    node.busyUntilUs = Math.max(host.nowUs, node.busyUntilUs) + latencyUs
    host.emit(node, OutputKind.sync, undefined)
    return !failed
  }

  committed(path: string): void {
    this.host.director?.committed?.(this.node, path)
  }

  nameServer(): 'up' | 'failing' | 'unreachable' {
    const { host, node } = this
    if (node.dnsFails) {
      host.count('dns-failure')
      return 'failing'
    }
    const isOffline = host.nodes.every((other) => other === node || host.network.rejecting.has(node.index, other.index))
    if (isOffline && host.nodes.length > 1) return 'failing'
    const isIsolated = host.nodes.every((other) => other === node || host.network.isClosed(node.index, other.index))
    return isIsolated && host.nodes.length > 1 ? 'unreachable' : 'up'
  }

  listen(port: number, only?: Interface): void {
    this.enqueue({ call: 'listen', port, only })
  }

  stopListening(port: number): void {
    this.enqueue({ call: 'stop-listening', port })
  }

  connect(socket: number, to: NodeId, port: number, ownPort: number, by: Interface = 'network'): void {
    this.enqueue({ call: 'connect', socket, to, port, ownPort, by })
  }

  write(socket: number, bytes: Uint8Array): boolean {
    const { events } = this.host.hash
    if (events !== this.writtenAtEvent) this.written.clear()
    this.writtenAtEvent = events
    const written = (this.written.get(socket) ?? 0) + bytes.length
    this.written.set(socket, written)
    const waits = written + this.unreadBytes(socket) > MOST_UNREAD_BYTES
    this.enqueue({ call: 'write', socket, bytes, waits })
    return !waits
  }

  writeHandshake(socket: number, bytes: Uint8Array): void {
    this.enqueue({ call: 'write-handshake', socket, bytes })
  }

  offerCertificate(): void {
    this.node.hasCertificate = true
  }

  hasCertificate(): boolean {
    return this.node.hasCertificate
  }

  peerHasCertificate(socket: number): boolean {
    const peer = this.host.kernels.connections.peerOf(this.node, socket)
    return peer !== undefined && this.host.nodes[peer.index]!.hasCertificate
  }

  addToTraceHash(bytes: Uint8Array): void {
    // The body of a script test shares its packages with earlier runs, and those may keep a pool of random bytes.
    if (this.host.director === undefined) this.host.hash.addBytes(bytes)
  }

  unreadBytes(socket: number): number {
    return this.host.kernels.connections.unreadBytes(this.node, socket)
  }

  keepAlive(socket: number, idleMs: number, probes?: KeepAliveProbes): void {
    this.enqueue({ call: 'keep-alive', socket, idleMs, ...(probes && { probes }) })
  }

  endWriting(socket: number): void {
    this.enqueue({ call: 'end-writing', socket })
  }

  pauseReading(socket: number): void {
    this.enqueue({ call: 'pause-reading', socket })
  }

  resumeReading(socket: number): void {
    this.enqueue({ call: 'resume-reading', socket })
  }

  close(socket: number, abruptly = false): void {
    this.enqueue({ call: 'close', socket, abruptly })
  }

  fail(failure: ProcessFailure): void {
    this.enqueue({ call: 'fail', failure })
  }

  notice(sentence: Notice): void {
    this.node.notices.add(sentence)
  }

  doubt({ problem, remedy }: Parameters<Kernel['doubt']>[0]): void {
    this.node.doubts.set(problem, remedy)
  }

  unanswered(call: Unanswered): boolean {
    const { director } = this.host
    director?.unanswered?.(call)
    return director?.unanswered !== undefined
  }

  describeVariable(name: string, value: string): void {
    this.host.secrets.addVariable(name, value)
  }

  describe(environment: Readonly<Record<string, string>>, probe: ProcessProbe): { readonly nowUs: number } | undefined {
    this.host.secrets.add(environment)
    this.host.io?.started(this.node.id, probe)
    return this.host.io && this.host
  }

  /** For a database: a statement of this client suits this kind of fault. Returns the fault if it strikes now. */
  takeFault<Kind extends DatabaseFaultKind>(kind: Kind, client: NodeId): (DatabaseFault & { kind: Kind }) | undefined {
    return this.host.faultDriver.take(kind, this.node.id, client) as (DatabaseFault & { kind: Kind }) | undefined
  }

  /** For a read replica: the machines of the nodes that have started, among which is its primary. */
  machines(): readonly AnyMachine[] {
    return this.host.nodes.flatMap(({ machine }) => machine ?? [])
  }

  /** Fires a timer now. Unlike `setTimer`, it can be called outside the node's handlers. */
  wake(timer: string): void {
    this.host.timers.set(this.node, timer, 0)
  }

  get tabStatus(): TabStatus {
    return this.host.faultDriver.tabs.statusOf(this.node)
  }

  get elapsedMs(): Millis {
    return this.host.nowUs / 1000
  }

  /** For a tab and its browser: a message between processes of one host, which no fault of the network affects. */
  post(to: NodeId, timer: TimerName, afterMs: Millis): void {
    const receiver = this.host.nodes.find(({ id }) => id === to)!
    this.calls++
    if (receiver !== this.node) this.host.kernels.nextMessage()
    this.host.timers.set(receiver, timer, afterMs)
  }

  /** Starts the faults that wait for a note, without adding the note to the trace. */
  trigger(note: string): void {
    this.host.faultDriver.noted(this.node, note)
  }

  /** Reports a step that is no system call, and starts the faults that are aimed at it. */
  reach(type: 'browser' | 'action', name: string, isInOwnCall = type === 'browser'): void {
    const site = isInOwnCall ? this.findSite?.() : undefined
    this.host.traffic?.reach({ type, name, node: this.node, site })
  }

  /** Remembers where a system call or a datagram was made, until its turn in the handler's output comes. */
  locate(output: object, bytes?: Uint8Array): void {
    this.calls++
    const site = this.findSite?.(bytes)
    if (site !== undefined) this.host.traffic?.sites.set(output, site)
  }

  /** Returns the source line of the row: the given one, or else that of the running code. */
  traceBrowserCall(title: string, preview?: () => string, given?: SourceLine): SourceLine | undefined {
    const { io } = this.host
    const source = given ?? this.locateCall()
    io?.add({ call: 'browser', node: this.node.id, title, preview: preview?.(), source })
    return source
  }

  /** The line that is executing, if the run is traced. */
  locateCall(): SourceLine | undefined {
    return this.host.io?.locators.get(this.node.id)?.()
  }

  private enqueue(call: KernelCall): void {
    const { io } = this.host
    if (call.call === 'write')
      io?.requested(this.node.id, call, { call: 'send', socket: call.socket, bytes: call.bytes })
    else if (call.call === 'connect' || call.call === 'close') io?.requested(this.node.id, call, call)
    if (call.call === 'write') this.locate(call, call.bytes)
    else if (call.call === 'connect' || call.call === 'sync-file') this.locate(call)
    this.host.emit(this.node, OutputKind.kernel, call)
  }
}
