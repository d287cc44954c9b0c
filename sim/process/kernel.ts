import type { OrderlyEnding } from '../events/trace.ts'
import type { Crash, KernelEvent } from '../machine/kernel.ts'
import type { NodeId } from '../machine/machine.ts'
import type { ConnectionTask } from '../delivery/connection.ts'
import { Connections } from '../delivery/connections.ts'
import type { Director } from '../delivery/director.ts'
import type { MessageFate } from '../delivery/forks.ts'
import type { Ending } from '../delivery/streams.ts'
import { EventKind, type EventQueue } from '../events/event-queue.ts'
import type { TraceHash } from '../events/run-record.ts'
import { Kind } from '../events/trace.ts'
import { hashPlain } from '../encoding/hash.ts'
import type { Network } from '../network/network.ts'
import type { SimulatedNode } from '../node/node.ts'
import type { FileSync } from '../node/write.ts'
import type { Choices } from '../machine/choices.ts'
import { syncFails } from '../node/luck.ts'
import type { Scheduler } from './scheduler.ts'
import type { Handler } from './handlers.ts'
import type { KernelCall } from './process-kernel.ts'
import type { IoCapture } from './io-capture.ts'
import type { Notice } from '../machine/kernel.ts'

/** The parts of the world that kernels use. */
export interface KernelHost {
  readonly nowUs: number
  readonly queue: EventQueue
  readonly io: IoCapture | undefined
  readonly network: Network
  readonly nodes: readonly SimulatedNode[]
  readonly hash: TraceHash
  readonly scheduler: Scheduler
  readonly director: Director | undefined
  readonly traffic?:
    | {
        called(node: SimulatedNode, call: KernelCall): void
        connect(node: SimulatedNode, call: Extract<KernelCall, { call: 'connect' }>, cause: number): void
      }
    | undefined
  readonly delivery: { messages: number; forkOfSegment(number: number): MessageFate | undefined }
  readonly processes: {
    stop(node: SimulatedNode, reason: string, ending?: OrderlyEnding, exitCode?: number): void
    stopAfter(node: SimulatedNode, error: unknown, crash?: Crash): void
  }
  find(id: NodeId): SimulatedNode | undefined
  handle(node: SimulatedNode, handler: Handler, name: 'onKernel'): void
  syncLatencyUs(node: SimulatedNode): number
  count(effect: string): void
  record(
    kind: number,
    node: SimulatedNode,
    peer: SimulatedNode | undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
    body?: unknown,
  ): number
}

/** Sees the system calls of all programs as they take effect, and the events of their sockets. */
export interface KernelObserver {
  called(node: SimulatedNode, call: KernelCall): void
  heard(node: SimulatedNode, peer: SimulatedNode, event: KernelEvent): void
}

interface SyncTask {
  readonly request: number
  /** The sync's sequence number within the incarnation, which keys its randomness. */
  readonly count: number
  readonly sync: FileSync
}

/** The kernels of all nodes. They execute the system calls of Node.js programs and deliver the results. */
export class Kernels {
  readonly connections: Connections
  observer: KernelObserver | undefined
  private readonly host: KernelHost

  constructor(host: KernelHost) {
    this.host = host
    this.connections = new Connections(this, host.network)
  }

  /** Executes a system call when its turn in the handler's output comes. */
  perform(node: SimulatedNode, call: KernelCall, cause: number): void {
    const { connections, director } = this
    const { traffic } = this.host
    this.observer?.called(node, call)
    traffic?.called(node, call)
    switch (call.call) {
      case 'sync-file':
        this.beginSync(node, call.request, cause)
        break
      case 'listen':
        // Services often bind to localhost by default, and a script test must reach them unchanged.
        connections.listen(node, call.port, director === undefined ? call.only : undefined)
        if (director !== undefined && call.only === 'loopback')
          node.notices.add(
            `${node.id} listens on localhost only, so in production other hosts could not reach port ${call.port}.` as Notice,
          )
        break
      case 'stop-listening':
        connections.stopListening(node, call.port)
        break
      case 'connect':
        if (traffic !== undefined) traffic.connect(node, call, cause)
        else
          connections.connect(node, call, this.host.find(director?.route(node, call.to, call.port) ?? call.to)!, cause)
        break
      case 'write':
        connections.write(node, call.socket, call.bytes, call.waits, cause)
        break
      case 'write-handshake':
        connections.writeHandshake(node, call.socket, call.bytes, cause)
        break
      case 'end-writing':
        connections.endWriting(node, call.socket, cause)
        break
      case 'pause-reading':
      case 'resume-reading':
        connections.pauseReading(node, call.socket, call.call === 'pause-reading')
        break
      case 'keep-alive':
        connections.keepAlive(node, call.socket, call.idleMs, cause, call.probes)
        break
      case 'close':
        connections.close(node, call.socket, call.abruptly, cause)
        break
      case 'fail':
        if ('error' in call.failure) this.host.processes.stopAfter(node, call.failure.error, call.failure.crash)
        else this.host.processes.stop(node, call.failure.reason, call.failure.ending, call.failure.exitCode)
        break
    }
  }

  /** Handles `connection` and `fileSynced` events. */
  carryOut(
    kind: number,
    node: SimulatedNode | undefined,
    incarnation: number,
    number: number,
    cause: number,
    body: unknown,
  ): void {
    if (kind === EventKind.connection) this.connections.carryOut(body as ConnectionTask, number, cause)
    else if (node?.up === true && node.incarnation === incarnation) this.synced(node, cause, body as SyncTask)
  }

  /** Releases the resources and sockets of a process that has died. */
  crash(node: SimulatedNode, ending: Ending): void {
    node.machine?.dispose?.(ending)
    this.connections.crash(node, ending)
  }

  /** Releases the resources of all running processes at the end of a run. */
  dispose(): void {
    for (const node of this.host.nodes) if (node.up) node.machine?.dispose?.()
  }

  // ── Files ────────────────────────────────────────────────────────────────────────────────────────────────────

  private beginSync(node: SimulatedNode, request: number, cause: number): void {
    const task: SyncTask = { request, count: node.syncCount, sync: node.fileSyncs!.get(request)! }
    node.fileSyncs!.delete(request)
    const atUs = this.host.nowUs + this.host.syncLatencyUs(node)
    if (node.slowSyncByUs > 0) this.host.count('slow-sync')
    this.host.queue.push(atUs, EventKind.fileSynced, node.index, node.incarnation, 0, 0, cause, task)
  }

  /** Reports the result to the program. Unlike a state machine, it survives a failed sync. */
  private synced(node: SimulatedNode, cause: number, { request, count, sync }: SyncTask): void {
    const failed = syncFails(node, count)
    this.endSync(node, sync, failed, cause)
    this.notify(node, { kind: 'synced', request, failed })
  }

  endSync(node: SimulatedNode, sync: FileSync, failed: boolean, cause: number): void {
    const { host } = this
    host.record(failed ? Kind.syncFailed : Kind.synced, node, undefined, 'sync', 0, 0, cause)
    host.io?.performed(sync)
    if (failed) {
      host.count('disk-error')
      node.disk.failFileSync(sync)
    } else if (node.losesSyncs) {
      node.diskHarmed = true
      host.count('lost-sync')
    } else node.disk.completeFileSync(sync)
  }

  // ── ConnectionHost ───────────────────────────────────────────────────────────────────────────────────────────

  get nowUs(): number {
    return this.host.nowUs
  }

  get director(): Director | undefined {
    return this.host.director
  }

  get queue(): EventQueue {
    return this.host.queue
  }

  choicesOf({ index }: { readonly index: number }): Choices {
    return this.host.scheduler.choicesOf(this.host.nodes[index]!)
  }

  isUp(node: number): boolean {
    return this.host.nodes[node]!.up
  }

  nextMessage(): number {
    return ++this.host.delivery.messages
  }

  forkOfSegment(number: number): MessageFate | undefined {
    return this.host.delivery.forkOfSegment(number)
  }

  heard(node: SimulatedNode, peer: SimulatedNode, event: KernelEvent, number: number, cause: number): void {
    const place = TRACE_LABELS.findIndex(([kind]) => kind === event.kind)
    this.host.record(Kind.deliver, node, peer, TRACE_LABELS[place]![1], 4000 + place, number, cause, event)
    if (this.host.hash.contents !== undefined) this.host.hash.addContent(hashPlain(event, 0))
    if (event.kind === 'data') this.host.scheduler.happened(node, `TCP data from ${peer.id}`)
    this.observer?.heard(node, peer, event)
    this.notify(node, event)
  }

  private notify(node: SimulatedNode, event: KernelEvent): void {
    this.host.handle(node, (machine, context) => machine.onKernel?.(node.state, context, event), 'onKernel')
  }
}

/** The trace label of each socket event. */
const TRACE_LABELS: readonly (readonly [KernelEvent['kind'], string])[] = [
  ['accepted', 'tcp connect'],
  ['connected', 'tcp accept'],
  ['data', 'tcp data'],
  ['ended', 'tcp end'],
  ['drained', 'tcp room'],
  ['failed', 'tcp error'],
  ['handshake', 'tls handshake'],
]
