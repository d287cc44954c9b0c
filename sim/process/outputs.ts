import type { Tagged } from '../machine/machine.ts'
import type { Broadcast } from '../network/broadcast.ts'
import type { EventQueue } from '../events/event-queue.ts'
import { FILE_RENAMED } from '../faults/faults.ts'
import { diskWriteBy } from '../faults/moments.ts'
import { removeFirst } from '../machine/lists.ts'
import { syncFails } from '../node/luck.ts'
import type { FileSync } from '../node/write.ts'
import { draw, mix, within } from '../random/mix.ts'
import { type ArmedCrash, OutputKind, type SimulatedNode } from '../node/node.ts'
import { Kind } from '../events/trace.ts'
import type { KernelCall } from './process-kernel.ts'
import type { IoCapture } from './io-capture.ts'
import type { StepObserver } from './step-observer.ts'

/** The parts of the world needed to execute handler output. */
export interface OutputHost {
  readonly nowUs: number
  readonly queue: EventQueue
  readonly io: IoCapture | undefined
  readonly stepObserver: StepObserver | undefined
  readonly hash: { readonly events: number }
  readonly processes: {
    crash(node: SimulatedNode, power: boolean, reason: string, fault: number | undefined): void
    block(node: SimulatedNode): void
    unblock(node: SimulatedNode): void
    crashArmed(node: SimulatedNode): void
    stop(node: SimulatedNode, reason: string): void
    end(node: SimulatedNode, reason: string): void
  }
  readonly kernels: {
    perform(node: SimulatedNode, call: KernelCall, cause: number): void
    endSync(node: SimulatedNode, sync: FileSync, failed: boolean, cause: number): void
  }
  readonly network: { readonly broadcast: Broadcast }
  readonly delivery: {
    dispatch(node: SimulatedNode, to: number, message: Tagged, cause: number): void
  }
  record(
    kind: number,
    node: SimulatedNode,
    peer: undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
  ): number
  readonly faultDriver: { noted(node: SimulatedNode, note: string): void }
  syncLatencyUs(node: SimulatedNode): number
  count(effect: string): void
}

/**
 * Executes a handler's output in program order. A sync is a barrier: later messages and disk operations wait in the
 * node's backlog until everything written before is durable. A crash keeps a prefix.
 */
export class Outputs {
  private readonly host: OutputHost
  private readonly kinds: number[] = []
  private readonly targets: number[] = []
  private readonly bodies: unknown[] = []
  private count = 0

  constructor(host: OutputHost) {
    this.host = host
  }

  /** Queues an output of the running handler. */
  emit(kind: number, to: number, body: unknown): void {
    const at = this.count++
    this.kinds[at] = kind
    this.targets[at] = to
    this.bodies[at] = body
    this.host.stepObserver?.emitted(kind, to, body)
  }

  /** Executes the queued output after the handler has returned. */
  carryOut(node: SimulatedNode): void {
    const { count } = this
    if (count === 0) return
    this.count = 0
    const cause = this.host.hash.events
    const crashes = node.armedCrash !== undefined && this.isDue(node, count)
    const limit = crashes ? this.prefixOf(node, count) : count
    this.host.network.broadcast.setOpen(true)
    for (let index = 0; index < limit && node.up; index++) {
      const kind = this.kinds[index]!
      const to = this.targets[index]!
      const body = this.bodies[index]
      this.bodies[index] = undefined
      if (node.syncing) node.backlog.push({ kind, to, body, cause })
      else if (kind === OutputKind.send) this.host.delivery.dispatch(node, to, body as Tagged, cause)
      else this.perform(node, kind, to, body, cause)
    }
    this.host.network.broadcast.setOpen(false)
    if (crashes && node.up) this.host.processes.crashArmed(node)
  }

  /**
   * After a handler throws, keeps the writes before its first sync and discards all other output. Later writes must
   * wait for that sync, which the node does not survive to complete.
   */
  keepDiskOnly(node: SimulatedNode): void {
    const { count } = this
    this.count = 0
    for (let index = 0; index < count && !node.syncing; index++) {
      if (this.kinds[index] === OutputKind.write) node.disk.carryOut()
      else if (this.kinds[index] === OutputKind.sync && node.disk.dirty) return
    }
  }

  /** Handles a `synced` event: the sync in progress has finished. */
  synced(node: SimulatedNode, incarnation: number, cause: number): void {
    if (!node.up || node.incarnation !== incarnation) return
    node.syncing = false
    const blocking = node.blockingSyncs?.shift()
    if (blocking !== undefined) {
      this.host.kernels.endSync(node, blocking.sync, blocking.failed, cause)
      this.drain(node)
      if (!node.syncing) this.host.processes.unblock(node)
      return
    }
    if (syncFails(node, node.syncCount)) {
      this.host.record(Kind.syncFailed, node, undefined, 'sync', 0, 0, cause)
      this.host.count('disk-error')
      node.disk.failSync()
      this.host.processes.stop(node, 'a sync failed')
      return
    }
    this.host.record(Kind.synced, node, undefined, 'sync', 0, 0, cause)
    if (node.losesSyncs) {
      node.diskHarmed = true
      this.host.count('lost-sync')
    }
    node.disk.completeSync(node.losesSyncs)
    this.drain(node)
  }

  /** Executes the backlog up to the next sync. */
  private drain(node: SimulatedNode): void {
    const { backlog } = node
    if (backlog.length === 0) return
    const crashes = node.armedCrash !== undefined
    const limit = crashes ? this.prefixOf(node, backlog.length) : backlog.length
    let done = 0
    this.host.network.broadcast.setOpen(true)
    while (done < limit && node.up && !node.syncing) {
      const { kind, to, body, cause } = backlog[done++]!
      if (kind === OutputKind.sync && node.disk.dirty && node.blockedBy === undefined) this.shareSync(node, done)
      if (kind !== OutputKind.done) this.perform(node, kind, to, body, cause)
    }
    this.host.network.broadcast.setOpen(false)
    if (!node.up) return
    removeFirst(backlog, done)
    if (crashes && done === limit && !node.syncing) this.host.processes.crashArmed(node)
  }

  /**
   * Group commit: appends queued behind a sync join it, so that a busy node does not need one sync per message. This
   * applies only while all non-durable writes are appends to one file. The barrier then only orders that file's
   * records, which their checksums also enforce.
   */
  private shareSync(node: SimulatedNode, from: number): void {
    const path = node.disk.onlyAppendsTo
    if (path === undefined) return
    for (let index = from; index < node.backlog.length; index++) {
      const output = node.backlog[index]!
      if (output.kind !== OutputKind.write) continue
      const write = node.disk.nextWrite
      if (write === undefined || write.kind !== 'append' || write.path !== path) return
      node.disk.carryOutAhead()
      output.kind = OutputKind.done
    }
  }

  private perform(node: SimulatedNode, kind: number, to: number, body: unknown, cause: number): void {
    this.host.io?.performed(body)
    switch (kind) {
      case OutputKind.send:
        this.host.delivery.dispatch(node, to, body as Tagged, cause)
        break
      case OutputKind.write:
        if (node.disk.nextWrite?.kind === 'rename') this.host.faultDriver.noted(node, FILE_RENAMED)
        if (node.machine?.mount !== undefined) this.host.faultDriver.noted(node, diskWriteBy(node.id))
        node.disk.carryOut()
        break
      case OutputKind.sync:
        this.beginSync(node, cause)
        break
      case OutputKind.exit:
        this.host.processes.end(node, body as string)
        break
      case OutputKind.crash:
        node.armedCrash = body as ArmedCrash
        this.host.processes.crashArmed(node)
        break
      case OutputKind.kernel:
        this.host.kernels.perform(node, body as KernelCall, cause)
        break
    }
  }

  /**
   * A real node cannot know what an earlier process left unsynced, so its first sync always takes time. During the
   * start that would only delay the node, as a pause does.
   */
  private coversEarlierProcess({ unsyncedSinceUs = Infinity, machine }: SimulatedNode): boolean {
    return unsyncedSinceUs < this.host.nowUs && machine?.onKernel === undefined
  }

  private beginSync(node: SimulatedNode, cause: number): void {
    const blocking = node.blockingSyncs?.[0]
    const takesTime = node.disk.dirty || this.coversEarlierProcess(node)
    node.unsyncedSinceUs = undefined
    if (blocking !== undefined) this.host.processes.block(node)
    else if (takesTime) node.disk.beginSync()
    else return
    node.syncing = true
    const latencyUs = blocking?.latencyUs ?? this.host.syncLatencyUs(node)
    if (node.slowSyncByUs > 0) this.host.count('slow-sync')
    this.host.queue.pushSynced(this.host.nowUs + latencyUs, node, cause)
  }

  /** A crash can wait for one of the few handlers that write, in order to strike between a write and its reply. */
  private isDue(node: SimulatedNode, count: number): boolean {
    return !node.armedCrash!.writing || this.kinds.lastIndexOf(OutputKind.write, count - 1) >= 0
  }

  /** How many outputs take effect before the pending crash, from none to all. */
  private prefixOf(node: SimulatedNode, count: number): number {
    return within(draw(mix(node.luck, node.armedCrash!.fault), 11), 0, count)
  }
}
