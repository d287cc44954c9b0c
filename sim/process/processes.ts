import type { Millis } from '../machine/machine.ts'
import { CorruptDataError } from '../machine/corrupt-data.ts'
import { DiskError, InvariantError } from '../machine/machine.ts'
import { catchUp } from './catch-up.ts'
import { NodeContext } from './context.ts'
import { DiskController } from './disk-controller.ts'
import { SimulatedDisk, type WriteFate } from '../node/disk.ts'
import type { Write } from '../node/write.ts'
import { EventKind, type EventQueue } from '../events/event-queue.ts'
import type { QueuedEvent } from '../events/queued-event.ts'
import type { Scheduling } from '../machine/choices.ts'
import type { SignalEvent } from '../machine/kernel.ts'
import { SECTOR_BYTES } from '../node/durability.ts'
import type { DiskOnRestart, Fault } from '../faults/faults.ts'
import { goOn, type ResumeHost } from './go-on.ts'
import type { Handler } from './handlers.ts'
import { draw, mix, UNIT, within } from '../random/mix.ts'
import { onHostOf, type RestartPolicy, type SimulatedNode } from '../node/node.ts'
import { isPromise } from '../machine/promise.ts'
import type { Ending } from '../delivery/streams.ts'
import { Kind, type OrderlyEnding } from '../events/trace.ts'
import { UsageError } from '../validation/usage-error.ts'
import { userFrame } from './user-frame.ts'
import type { IoCapture } from './io-capture.ts'
import type { Crash } from '../machine/kernel.ts'
import type { Director } from '../delivery/director.ts'
import { type RestartLoopHost, RestartLoops } from './restart-loops.ts'
import { runsWhileFrozen } from './tabs.ts'
import { Versions } from './versions.ts'

/** The parameters of a restart. */
export interface StartRequest {
  /** The id of the fault that caused it, or a number from `SUPERVISOR` upwards. */
  readonly cause: number
  readonly disk: DiskOnRestart
}

/** The parts of the world that process management uses. */
export interface ProcessHost extends ResumeHost {
  readonly queue: EventQueue
  readonly io: IoCapture | undefined
  readonly director: Director | undefined
  eventsNow: number
  readonly options: { readonly superviseMs?: readonly [Millis, Millis]; readonly scheduling?: Scheduling | undefined }
  readonly faultDriver: ResumeHost['faultDriver'] & RestartLoopHost['faultDriver']
  readonly handlers: { readonly handling: SimulatedNode | undefined; readonly finishing: SimulatedNode | undefined }
  record(
    kind: number,
    node: SimulatedNode,
    peer: undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
    body?: unknown,
    more?: { reason?: string | undefined; fault?: number | undefined; ending?: OrderlyEnding },
  ): number
  readonly kernels: ResumeHost['kernels'] & { crash(node: SimulatedNode, ending: Ending): void }
  emit(node: SimulatedNode, kind: number, body?: unknown): void
  count(effect: string): void
  finding(property: string, summary: string, node: SimulatedNode, thrownAt?: string, crash?: Crash): boolean
}

const SUPERVISOR = 0x50000000
/** The restart policy for crashes during recovery. */
const RECOVER_AGAIN: RestartPolicy = { restartAfterMs: 20 }

/** The processes of all nodes: starting, crashing, stopping, pausing, and what a crash does to the disk. */
export class Processes {
  /** Each time a node stopped by itself with an error, in order. */
  readonly stops: {
    readonly node: SimulatedNode
    readonly incarnation: number
    readonly atUs: number
    readonly reason: string
  }[] = []
  readonly versions: Versions
  private readonly host: ProcessHost
  private readonly loops: RestartLoops

  constructor(host: ProcessHost) {
    this.host = host
    this.versions = new Versions(host)
    this.loops = new RestartLoops(host)
  }

  /** Gives a new node its disk. */
  provision(node: SimulatedNode): void {
    node.disk = new SimulatedDisk(node.spec.disk, new DiskController(this.host, node))
  }

  /** Handles a `start` event, unless the node has started since it was queued. A first start has no request. */
  startIfDue(node: SimulatedNode, incarnation: number, request: unknown): void {
    if (node.up || node.ended || node.lost || node.hasFinalExit || node.incarnation !== incarnation) return
    // A node's host is unknown until its first start, so wait while any shared host is stalled by a blocking sync.
    const stalled = incarnation === 0 ? this.host.nodes.find(stallsSharedHost) : undefined
    if (stalled !== undefined) {
      this.host.queue.pushStart(stalled.busyUntilUs, node, this.host.hash.events, request)
      return
    }
    if (incarnation === 0 && node.spec.past !== undefined) {
      const startIn = (afterMs: Millis, cause: number): void => this.startIn(node, afterMs, { cause, disk: 'kept' })
      goOn(this.host, node, node.spec.past(), startIn)
      return
    }
    this.start(node, (request as StartRequest | undefined) ?? { cause: 0, disk: 'kept' })
  }

  startIn(node: SimulatedNode, afterMs: Millis, request: StartRequest): void {
    this.host.queue.pushStart(this.host.nowUs + Math.round(afterMs * 1000), node, this.host.hash.events, request)
  }

  /** Applies the restart policy of a crash. */
  restartLater(node: SimulatedNode, cause: number, how: RestartPolicy): void {
    if (how.forGood === true) node.lost = true
    else if (how.restartAfterMs !== undefined) {
      this.startIn(node, how.restartAfterMs, { cause, disk: how.disk ?? 'kept' })
    }
  }

  start(node: SimulatedNode, request: StartRequest): void {
    // A disk is not replaced while another process is using it.
    const disk = request.disk === 'kept' || onHostOf(node, this.host.nodes).some(({ up }) => up) ? 'kept' : request.disk
    if (disk !== 'kept') node.diskHarmed = true
    if (disk === 'empty') {
      node.disk.wipe()
      this.host.count('restart-empty-disk')
    }
    if (disk === 'old') {
      node.disk.restoreOld()
      this.host.count('restart-old-disk')
    }
    this.versions.start(node)
    node.disk.keepImage()
    node.up = true
    node.incarnation++
    node.exitCode = undefined
    node.hasFinalExit = false
    this.loops.started(node, request.cause >= SUPERVISOR)
    node.luck = mix(mix(mix(this.host.seed, node.key), request.cause), node.recoveryCrashes)
    node.timers = new Map()
    node.lastArmed = undefined
    node.backlog = []
    node.syncing = false
    node.unsyncedSinceUs = this.host.nowUs
    node.syncCount = 0
    node.diskCount = 0
    node.lookupCount = 0
    node.buggifyCount = 0
    node.protocol = node.upgraded ? node.spec.upgradedProtocol : node.spec.protocol
    node.context = new NodeContext(this.host, node)
    this.host.delivery.sockets.reach.started(node)
    node.clock.boot(this.host.nowUs)
    this.armRecoveryCrash(node, request.cause)
    this.host.record(Kind.start, node, undefined, node.incarnation === 1 ? 'start' : 'restart', 0, node.incarnation, 0)
    const starting: Handler = (_machine, context) => {
      node.machine = (node.upgraded ? node.spec.upgraded! : node.spec.machine)()
      // Return the promise from an async factory, so that it is rejected like one from an async `start`.
      if (isPromise(node.machine)) return node.machine
      if (node.machine?.mount !== undefined) this.mount(node, request.cause)
      node.state = node.machine.start(context)
      if (node.incarnation === 1 && node.spec.pastMessages !== undefined)
        catchUp(node.machine, node.state, context as NodeContext, node.spec.pastMessages())
      return node.state
    }
    this.host.handle(node, starting, 'start')
    this.host.delivery.sockets.checkName(node)
  }

  /** Gives a program the disk of its host. */
  private mount(node: SimulatedNode, cause: number): void {
    const { nodes } = this.host
    const { host, profile } = node.machine!.mount!
    const others = nodes.filter((other) => host !== undefined && other !== node && other.machine?.mount?.host === host)
    const { capacityBytes } = node.disk
    if (others[0] !== undefined) (node.context as NodeContext).disk = node.disk = others[0].disk
    node.disk.capacityBytes = Math.min(node.disk.capacityBytes, capacityBytes)
    node.disk.profile = { ...node.disk.profile, ...profile }
    node.awaitsPower = false
    for (const other of others) if (other.awaitsPower) this.startIn(other, 0, { cause, disk: 'kept' })
  }

  /** Stalls all processes on the host during a blocking sync, so that none sees the caller's later writes too early. */
  block(node: SimulatedNode): void {
    for (const other of onHostOf(node, this.host.nodes)) other.blockedBy = node
  }

  unblock(node: SimulatedNode): void {
    if (node.blockedBy !== node) return
    for (const other of onHostOf(node, this.host.nodes)) {
      other.blockedBy = undefined
      this.resume(other, false)
    }
  }

  /** Sends SIGTERM, and kills the process if it is still there after the grace period. */
  deploy(node: SimulatedNode, fault: Extract<Fault, { readonly kind: 'deploy' }>): void {
    const { queue, nowUs, hash } = this.host
    if (!node.up || node.deploy !== undefined) return
    node.deploy = fault
    this.host.count('deploy')
    const graceOverUs = nowUs + Math.round(fault.graceMs * 1000)
    queue.push(nowUs, EventKind.signal, node.index, node.incarnation, 0, 0, hash.events, undefined)
    if (graceOverUs < Infinity)
      queue.push(graceOverUs, EventKind.graceOver, node.index, node.incarnation, 0, 0, 0, undefined)
  }

  /** Events of the kinds `signal` and `graceOver`. SIGTERM ends a state machine that has no `onStop`. */
  terminate(node: SimulatedNode, incarnation: number, isGraceOver: boolean, cause: number): void {
    if (!node.up || node.incarnation !== incarnation) return
    if (isGraceOver) this.replace(node, 'killed after the grace period')
    else if (node.machine?.onKernel === undefined && node.machine?.onStop === undefined)
      this.replace(node, 'terminated')
    else this.signal(node, cause)
  }

  private signal(node: SimulatedNode, cause: number): void {
    const event: SignalEvent = { kind: 'signal', signal: 'SIGTERM' }
    this.host.record(Kind.timer, node, undefined, event.signal, 0, 0, cause)
    if (node.machine!.onKernel === undefined)
      this.host.handle(node, (machine, context) => machine.onStop!(node.state, context), 'onStop')
    else this.host.handle(node, (machine, context) => machine.onKernel!(node.state, context, event), 'onKernel')
  }

  /** Schedules the new process of a deploy once the old one has ended, whatever its exit code was. */
  private replace(node: SimulatedNode, reason: string, ending?: OrderlyEnding): void {
    const deploy = node.deploy!
    this.crash(node, false, reason, deploy.id, ending)
    this.restartLater(node, deploy.id, { restartAfterMs: 0, ...deploy })
  }

  /** Kills a process. With `power`, unsynced writes can be lost too. Returns false if it was already down. */
  crash(
    node: SimulatedNode,
    power: boolean,
    reason: string,
    fault: number | undefined,
    ending?: OrderlyEnding,
  ): boolean {
    if (power) {
      this.losePower(node, fault ?? 0)
      for (const other of onHostOf(node, this.host.nodes)) {
        const startsAtBoot = other !== node && (other.hasFinalExit || this.die(other, power, 'power loss', fault))
        if (startsAtBoot) other.awaitsPower = true
        other.hasFinalExit = false
      }
    }
    return this.die(node, power, reason, fault, ending)
  }

  /** Decides the fate of the unsynced writes, before a power loss would draw it. */
  keepWrites(node: SimulatedNode, count: number): void {
    node.disk.losePower((_write, index) => (index < count ? 'kept' : 'lost'), this.host.io)
  }

  private die(
    node: SimulatedNode,
    power: boolean,
    reason: string,
    fault: number | undefined,
    ending?: OrderlyEnding,
  ): boolean {
    if (!node.up) return false
    const details = { reason, fault, ...(ending && { ending }) }
    this.host.record(Kind.crash, node, undefined, reason, 0, node.incarnation, 0, undefined, details)
    this.goDown(node, power ? 'without power' : 'killed')
    return true
  }

  /** Executes the pending crash that interrupts a handler's output. */
  crashArmed(node: SimulatedNode): void {
    const { power, fault, restartPolicy, recovering } = node.armedCrash!
    this.crash(node, power, power ? 'power loss while answering' : 'killed while answering', fault)
    this.host.count(recovering ? 'crash-in-recovery' : 'crash-in-output')
    if (recovering) node.recoveryCrashes--
    this.restartLater(node, fault, restartPolicy)
  }

  /** Stops a node after an uncaught error. Anything but a disk error is a violation, and only a known one lets it restart. */
  stopAfter(node: SimulatedNode, error: unknown, crash?: Crash): void {
    // A usage error is a mistake in the test rather than a failure of this run.
    if (error instanceof UsageError) throw error
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
    // Corrupt data on a disk that no fault has touched is the machine's own doing.
    const isDiskFailure = error instanceof DiskError || (error instanceof CorruptDataError && node.diskHarmed)
    if (!isDiskFailure && this.host.director?.restartsAfter?.(node, error) !== true) {
      const property = error instanceof InvariantError ? 'invariant of the machine' : 'no machine throws'
      if (this.host.finding(property, message, node, userFrame(error), crash)) node.ended = true
    }
    this.stop(node, message)
  }

  /** Stops a node that failed on its own. Its page cache survives, and the supervisor, if any, restarts it. */
  stop(node: SimulatedNode, reason: string, ending?: OrderlyEnding, exitCode?: number): void {
    node.exitCode = exitCode
    if (node.deploy !== undefined && !node.ended) {
      this.replace(node, `${reason} after SIGTERM`)
      return
    }
    if (ending === undefined) this.stops.push({ node, incarnation: node.incarnation, atUs: this.host.nowUs, reason })
    this.host.record(Kind.crash, node, undefined, 'stopped', 0, node.incarnation, this.host.hash.events, undefined, {
      reason,
      ...(ending && { ending }),
    })
    this.goDown(node, 'killed')
    this.supervise(node, reason)
    // The exit may have waited for a sync, in which case no handler is running to notify the observer.
    if (exitCode !== undefined && this.host.handlers.finishing !== node) this.host.observe?.(node)
  }

  /** Schedules the restart of a node that has stopped. */
  private supervise(node: SimulatedNode, reason: string): void {
    const afterMs = node.restartAfterMs ?? this.supervisorsDelayMs(node)
    if (afterMs === undefined || node.ended) return
    // A script test and a model check decide the restarts themselves.
    const supervision = this.host.director === undefined ? node.machine?.supervision : undefined
    const backoffMs = supervision === undefined ? 0 : this.loops.exited(node, reason)
    node.hasFinalExit = supervision?.finalExitCodes.some((code) => code === node.exitCode) === true
    if (node.hasFinalExit || node.ended) return
    const request: StartRequest = { cause: SUPERVISOR + node.supervised++, disk: 'kept' }
    this.startIn(node, Math.max(afterMs, backoffMs), request)
  }

  private supervisorsDelayMs(node: SimulatedNode): Millis | undefined {
    const range = this.host.options.superviseMs
    if (range === undefined) return undefined
    return within(draw(mix(node.luck, SUPERVISOR), node.supervised), range[0] * 1000, range[1] * 1000) / 1000
  }

  /** Handles a graceful exit. */
  end(node: SimulatedNode, reason: string): void {
    if (node.machine?.supervision !== undefined) node.exitCode = 0
    if (node.deploy !== undefined) {
      this.replace(node, `${reason} after SIGTERM`, 'exited')
      return
    }
    node.ended = true
    node.exitReason = reason
    this.host.record(Kind.exit, node, undefined, 'exit', 0, node.incarnation, this.host.hash.events, undefined, {
      reason,
    })
    this.goDown(node, 'in good order')
    // The exit may have waited for a sync, in which case no handler is running to notify the observer.
    this.host.observe?.(node)
  }

  /** Requeues the events held during a pause, in order, or with timers last. */
  resume(node: SimulatedNode, timersLast: boolean): void {
    if (node.paused) return
    const { held } = node
    node.held = []
    // The backlog must not count towards livelock detection.
    this.host.eventsNow -= held.length
    const isLast = ({ kind }: QueuedEvent): boolean => timersLast && kind === EventKind.timer
    for (const event of [...held.filter((one) => !isLast(one)), ...held.filter(isLast)])
      this.host.queue.pushAt(this.host.nowUs, event)
  }

  /** Defers an event for a paused, blocked or slow node. Returns false if it must be handled now. */
  putOff(node: SimulatedNode, event: QueuedEvent): boolean {
    const { queue } = this.host
    const { kind } = event
    if (kind === EventKind.fault || kind === EventKind.heal || kind === EventKind.resume || kind === EventKind.probe)
      return false
    if (kind === EventKind.graceOver) return false
    if (node.blockedBy === node && kind === EventKind.synced) return false
    if (node.isOnlyFrozen && runsWhileFrozen(event)) return false
    if (node.paused || node.blockedBy !== undefined) {
      node.held.push(event)
      return true
    }
    if (event.isDelayed) return false
    event.isDelayed = true
    queue.pushAt(this.host.nowUs + node.slowByUs, event)
    return true
  }

  private goDown(node: SimulatedNode, ending: Ending): void {
    // During another process's blocking sync, the queued writes belong to that process and must be kept.
    if ((node.blockedBy ?? node) === node) node.disk.kill()
    this.unblock(node)
    node.blockingSyncs = undefined
    node.busyUntilUs = 0
    node.deploy = undefined
    node.up = false
    node.state = undefined
    node.context = undefined
    node.backlog = []
    node.syncing = false
    node.armedCrash = undefined
    node.recorder.crash()
    this.host.streams.crash(node, ending)
    this.host.kernels.crash(node, ending)
  }

  /**
   * Picks one of five outcomes for non-durable writes: all lost; all kept; a prefix kept; each kept, lost or torn
   * independently; or metadata kept and data lost, as on file systems that delay data writes (Pillai et al., "All File
   * Systems Are Not Created Equal", OSDI 2014).
   */
  private losePower(node: SimulatedNode, cause: number): void {
    const randomKey = mix(mix(mix(this.host.seed, node.key), cause), node.incarnation)
    const way = draw(randomKey, 0) % 5
    const share = draw(randomKey, 1) * UNIT
    const fateOf = (write: Write, index: number, count: number): WriteFate => {
      if (way === 0) return 'lost'
      if (way === 1) return 'kept'
      if (node.disk.profile !== undefined && 'bytes' in write && way > 2 && draw(mix(randomKey, index), 3) % 2 === 0)
        return { keepsSector: (sector) => way === 3 && draw(mix(randomKey, index), 4 + sector) % 2 === 0 }
      if (way === 4) return 'bytes' in write ? { tornAt: 0 } : 'kept'
      const drawn = draw(mix(randomKey, index), 2)
      if (way === 2)
        return index < Math.floor(share * count)
          ? 'kept'
          : index === Math.floor(share * count)
            ? tear(write, drawn)
            : 'lost'
      return drawn % 3 === 0 ? 'kept' : drawn % 3 === 1 ? 'lost' : tear(write, drawn)
    }
    node.disk.powerLosses++
    const torn = node.disk.losePower(fateOf, this.host.io)
    for (let count = 0; count < torn; count++) this.host.count('torn-write')
  }

  private armRecoveryCrash(node: SimulatedNode, fault: number): void {
    if (node.recoveryCrashes === 0) return
    node.armedCrash = {
      power: (node.recoveryCrashes & 1) === 0,
      fault,
      restartPolicy: RECOVER_AGAIN,
      writing: false,
      recovering: true,
    }
  }
}

function stallsSharedHost(node: SimulatedNode): boolean {
  return node.blockedBy === node && node.machine?.mount?.host !== undefined
}

/** Keeps a prefix of the write, ending at a random byte or at a sector boundary. */
function tear(write: Write, drawn: number): WriteFate {
  if (!('bytes' in write) || write.bytes.length === 0) return 'lost'
  const byte = (drawn >>> 4) % write.bytes.length
  const toEdge = SECTOR_BYTES - (write.offset % SECTOR_BYTES)
  return { tornAt: (drawn & 8) !== 0 && toEdge < write.bytes.length ? toEdge : byte }
}
