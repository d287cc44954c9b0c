import type {
  Address,
  AnyMachine,
  HistoryRecorder,
  Millis,
  NodeId,
  PlainData,
  Random,
  Tagged,
  TimerName,
} from '../../../sim/machine/machine.ts'
import { mix, mixText } from '../../../sim/encoding/hash.ts'
import { refusePromise } from '../../../sim/machine/promise.ts'
import { nodeStream } from '../../../sim/random/random.ts'
import { undeclaredError, unencodableError } from '../../../sim/sockets/acceptance.ts'
import { BURST_EVENTS } from '../../../sim/sockets/burst.ts'
import { FileDisk } from '../../disk/disk.ts'
import type { LinkListener } from '../../net/link-context.ts'
import type { MessageTypes } from '../../net/message-types.ts'
import { Outgoing } from '../../net/outgoing.ts'
import { HostClock } from './clock.ts'
import { HostContext, type ContextHost } from './context.ts'
import { CountedRandom } from './counted-random.ts'
import { DataDirectoryInUse } from '../data/data-lock.ts'
import type { DiskFaults } from '../../disk/disk-faults.ts'
import type { FileNameRules } from '../../disk/file-places.ts'
import type { Incarnation, Input, InputTap, Look, Output } from './input-tap.ts'
import { noRecorder, tappedRecorder } from './recorder.ts'
import { RefusalLimit } from './refusal-limit.ts'
import { TappedDisk } from './tapped-disk.ts'
import { HostTimers } from './timers.ts'

/** How a node stopped. `exit`: the machine called `ctx.exit`. `failed`: a handler threw or the disk failed. */
export interface HostEnd {
  readonly how: 'exit' | 'stopped' | 'killed' | 'failed'
  readonly reason: string
  readonly error?: Error | undefined
}

/** The host's connections to sockets, services and observers. */
export interface HostCallbacks {
  readonly self: NodeId
  readonly types: MessageTypes
  send(to: NodeId, transport: 'datagram' | 'stream', outgoing: Outgoing): void
  /** Sends the datagrams that wait for the end of the event loop's turn. */
  flush(): void
  introduce(peer: NodeId, address: Address | undefined): void
  outboxLength(peer: NodeId): number
  /** Reports a message from a service, or from the node itself, that the protocol does not accept. */
  refused(from: NodeId, reason: string): void
  noted(event: string, detail: PlainData): void
  ended(end: HostEnd): void
}

export interface HostSetup {
  readonly machine: AnyMachine
  readonly diskFolder: string
  readonly fileNames: FileNameRules
  /** Throws if another process has taken over the data directory. */
  readonly mustHoldDisk: () => void
  readonly seed: number
  readonly waitingLimit: number
  readonly history: HistoryRecorder | undefined
  readonly diskFaults: DiskFaults | undefined
  readonly tap: InputTap | undefined
}

/** The time limit of a burst, for slow handlers such as those that write snapshot slices. */
const BURST_MS = 5

/**
 * Runs one incarnation of a machine. It handles one event at a time and performs the output in program order.
 * Networking is left to the caller.
 */
export class Host implements ContextHost, LinkListener {
  readonly clock = new HostClock()
  readonly random: Random
  readonly recorder: HistoryRecorder
  readonly incarnation: Incarnation
  readonly counts = { events: 0, syncs: 0, syncMs: 0, handlerMs: 0, longestHandlerMs: 0 }
  /** Called with the duration of each sync. */
  onSynced: ((milliseconds: number) => void) | undefined
  private readonly callbacks: HostCallbacks
  private readonly setup: HostSetup
  private readonly machine: AnyMachine
  private readonly disk: FileDisk
  private readonly timers: HostTimers
  private readonly context: HostContext
  private readonly tap: InputTap | undefined
  private readonly counted: CountedRandom | undefined
  private readonly refusalLimit = new RefusalLimit()
  private state: unknown
  private isHandling = false
  private isPumping = false
  private isOver = false
  private hasStarted = false
  private takesInput = true
  private inbox: Input[] = []
  /** The current handler's last message, cached so that a broadcast is encoded only once. */
  private lastSent: Outgoing | undefined
  private hearsItself = false
  /** Set once the machine has been told to stop. Its exit then calls this instead of ending the node. */
  private onReadyToStop: (() => void) | undefined

  constructor(callbacks: HostCallbacks, setup: HostSetup) {
    const { seed, tap, history = noRecorder } = setup
    this.callbacks = callbacks
    this.setup = setup
    this.machine = setup.machine
    this.tap = tap
    const luck = mixText(mix(seed | 0, Math.floor(seed / 2 ** 32)), callbacks.self)
    this.incarnation = { self: callbacks.self, seed, luck, startedAt: Date.now() }
    const random = nodeStream(seed, callbacks.self, luck)
    this.counted = tap === undefined ? undefined : new CountedRandom(random)
    this.random = this.counted ?? random
    this.recorder = tap === undefined ? history : tappedRecorder(history, tap)
    this.disk = new FileDisk(setup.diskFolder, {
      names: setup.fileNames,
      faults: setup.diskFaults,
      mustHold: setup.mustHoldDisk,
      onFailure: (error) => this.fail(error, 'the disk failed'),
      onSynced: (tookMs) => this.synced(tookMs),
    })
    // All timers that are due join the queue before the first is handled, as they do in simulation.
    this.timers = new HostTimers(this.clock, luck, (timer) => this.takeLater({ kind: 'timer', timer }))
    const disk = tap === undefined ? this.disk : new TappedDisk(this.disk, tap)
    this.context = new HostContext(callbacks.self, disk, this)
  }

  start(): void {
    this.tap?.began(this.incarnation, this.look)
    if (!this.takesInput) return
    this.hasStarted = true
    // Messages may have arrived while the services were starting. The start event must come first.
    this.inbox.unshift({ kind: 'start' })
    this.pump()
  }

  // ── Input ────────────────────────────────────────────────────────────────────────────────────────────────────

  received(from: NodeId, message: Tagged, bytes: Uint8Array | undefined): void {
    this.take({ kind: 'message', from, message, bytes })
  }

  peerChanged(peer: NodeId, status: 'up' | 'down'): void {
    this.take({ kind: 'peer', peer, status })
  }

  refused(from: NodeId, reason: string): void {
    if (this.tap === undefined) return
    const input = this.refusalLimit.admit(from, reason, this.clock.present())
    if (input === undefined) return
    // It joins the queue, because a recording cannot hold it in the middle of a handler or before the start.
    if (this.hasStarted) this.takeLater(input)
    else this.take(input)
  }

  /** Delivers a message from an in-process peer. Returns false if the node had stopped, and so has not taken it. */
  deliver(from: NodeId, message: Tagged): boolean {
    if (!this.takesInput) return false
    const input = this.admitLocally(from, new Outgoing(message))
    if (input !== undefined) this.take(input)
    return true
  }

  /** Treats a message from within the process like one from a peer: the machine gets a decoded copy that fits its schema. */
  private admitLocally(from: NodeId, outgoing: Outgoing): Input | undefined {
    const admitted = this.callbacks.types.admitLocal(outgoing)
    if (admitted.ok) return { kind: 'message', from, message: admitted.message, bytes: undefined, encoded: outgoing }
    this.refused(from, admitted.reason)
    this.callbacks.refused(from, admitted.reason)
    return undefined
  }

  get isRunning(): boolean {
    return this.takesInput
  }

  isBusy(): boolean {
    return this.disk.waiting > this.setup.waitingLimit
  }

  /** A read-only view of the node for recording, status pages and tests. */
  readonly look: Look = {
    state: () => this.state,
    timers: () => this.timers.look(),
    draws: () => this.counted?.counts() ?? [],
    files: () => this.disk.image(),
    waiting: () => this.disk.waiting,
  }

  /** Tells a machine that has `onStop` to stop, and resolves at its `ctx.exit`. Any other machine is ready at once. */
  askToStop(): Promise<void> {
    if (this.machine.onStop === undefined) return Promise.resolve()
    return new Promise((resolve) => {
      this.onReadyToStop = resolve
      this.take({ kind: 'stop' })
    })
  }

  /** Stops accepting input, and resolves once all output has been performed and synced. */
  finish(): Promise<void> {
    this.takesInput = false
    this.timers.stop()
    return new Promise((resolve) => {
      this.disk.sync()
      this.disk.emit(resolve)
    })
  }

  end(end: HostEnd): void {
    if (this.isOver) return
    this.isOver = true
    this.takesInput = false
    this.inbox = []
    this.timers.stop()
    this.disk.close()
    const refusals = this.refusalLimit.takeHeld()
    if (refusals !== undefined && this.hasStarted && !this.isHandling) this.tapWithoutHandler(refusals)
    this.tap?.ended(end.reason)
    this.callbacks.ended(end)
  }

  // ── Handling ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Queues an event and handles it immediately unless another is being handled. */
  private take(input: Input): void {
    if (!this.takesInput) return
    this.inbox.push(input)
    if (this.hasStarted && !this.isPumping) this.pump()
  }

  /** Queues a timer, or an event that the node's own output caused, without handling it reentrantly. */
  private takeLater(input: Input): void {
    if (!this.takesInput) return
    this.inbox.push(input)
    if (!this.isPumping && this.inbox.length === 1) queueMicrotask(() => this.pump())
  }

  private pump(): void {
    if (this.isPumping) return
    this.isPumping = true
    const endMs = performance.now() + BURST_MS
    let done = 0
    while (done < this.inbox.length && done < BURST_EVENTS && (done === 0 || performance.now() < endMs))
      this.handle(this.inbox[done++]!)
    this.isPumping = false
    this.inbox.splice(0, done)
    if (this.inbox.length > 0) setImmediate(() => this.pump())
  }

  private handle(input: Input): void {
    const { clock, disk, tap } = this
    if (input.kind === 'refused') {
      this.tapWithoutHandler(input)
      return
    }
    if (input.kind === 'timer' && !this.timers.claim(input.timer)) return
    clock.sample()
    this.counts.events++
    tap?.input(input, clock.now, clock.wallClock)
    this.isHandling = true
    this.lastSent = undefined
    disk.hold()
    let thrown: Error | undefined
    try {
      this.run(input)
    } catch (error) {
      thrown = error instanceof Error ? error : new Error(String(error))
    }
    this.isHandling = false
    tap?.handled(thrown)
    const tookMs = clock.present() - clock.now
    this.counts.handlerMs += tookMs
    if (input.kind !== 'start') this.counts.longestHandlerMs = Math.max(this.counts.longestHandlerMs, tookMs)
    if (thrown === undefined) disk.release()
    else {
      this.keepDisk()
      this.fail(thrown, 'a handler threw')
    }
  }

  private run(input: Input): void {
    const { context, machine } = this
    switch (input.kind) {
      case 'start':
        this.state = machine.start(context)
        refusePromise(this.state, 'start', this.callbacks.self)
        break
      case 'message':
        refusePromise(
          machine.onMessage(this.state, context, input.from, input.message),
          'onMessage',
          this.callbacks.self,
        )
        break
      case 'timer':
        refusePromise(machine.onTimer!(this.state, context, input.timer), 'onTimer', this.callbacks.self)
        break
      case 'peer':
        refusePromise(machine.onPeer?.(this.state, context, input.peer, input.status), 'onPeer', this.callbacks.self)
        break
      case 'stop':
        refusePromise(machine.onStop!(this.state, context), 'onStop', this.callbacks.self)
        break
      case 'refused':
      case 'synced':
        break
    }
  }

  private keepDisk(): void {
    try {
      this.disk.abandon()
    } catch {
      // The disk failed too. What it has written is still a prefix of the output.
    }
  }

  private fail(error: Error, what: string): void {
    const reason = error instanceof DataDirectoryInUse ? error.message : `${what}: ${error.name}: ${error.message}`
    this.end({ how: 'failed', reason, error })
  }

  private synced(tookMs: Millis): void {
    this.counts.syncs++
    this.counts.syncMs += tookMs
    this.onSynced?.(tookMs)
    this.tapWithoutHandler({ kind: 'synced' })
  }

  private tapWithoutHandler(input: Input): void {
    if (this.tap === undefined) return
    this.clock.sample()
    this.tap.input(input, this.clock.now, this.clock.wallClock)
  }

  // ── Output ───────────────────────────────────────────────────────────────────────────────────────────────────

  mustHandle(): void {
    if (!this.isHandling) {
      throw new Error(`a context of ${this.callbacks.self} was used outside its handler: a machine must not keep it`)
    }
  }

  emit(output: Output): void {
    if (output.kind === 'send') {
      this.send(output)
      return
    }
    this.tap?.said(output)
    switch (output.kind) {
      case 'cancel':
        this.timers.cancel(output.timer)
        break
      case 'note':
        this.callbacks.noted(output.event, output.detail)
        break
      case 'introduce':
        this.callbacks.introduce(output.peer, output.address)
        break
      case 'exit':
        this.disk.emit(() => this.exit(output.reason))
        break
      default:
        throw new Error(`${output.kind} is not a supported kind of output here`)
    }
  }

  private exit(reason: string): void {
    if (this.onReadyToStop === undefined) this.end({ how: 'exit', reason })
    else {
      // The machine has ended, so it must not handle the events that are queued while the disk is synced.
      this.takesInput = false
      this.inbox = []
      this.onReadyToStop()
    }
  }

  setTimer(timer: TimerName, after: Millis | readonly [Millis, Millis]): void {
    const delayMs = this.timers.set(timer, after)
    this.tap?.said({ kind: 'timer', timer, delayMs })
  }

  outboxLength(peer: NodeId): number {
    const answer = this.callbacks.outboxLength(peer)
    this.tap?.answered({ question: 'outbox length', answer })
    return answer
  }

  private send(output: Extract<Output, { readonly kind: 'send' }>): void {
    const { to, message } = output
    const { self, types } = this.callbacks
    const outgoing = this.outgoingOf(message)
    this.tap?.said(output, outgoing)
    const transport = types.find(message.type)?.transport
    if (transport === undefined) throw undeclaredError(message.type)
    if (to === self) this.emitSending(outgoing, () => this.deliverToSelf(transport, outgoing))
    else if (transport === 'local') {
      throw new Error(`${message.type} is for ${self} alone and was sent to ${to}: local messages touch no wire`)
    } else this.emitSending(outgoing, () => this.callbacks.send(to, transport, outgoing))
  }

  private emitSending(outgoing: Outgoing, send: () => void): void {
    this.disk.emit(() => this.failIfUnsent(outgoing, send))
  }

  private failIfUnsent(outgoing: Outgoing, send: () => void): void {
    try {
      send()
    } catch (error) {
      this.callbacks.flush()
      const isUnencodable = error instanceof TypeError && !outgoing.isEncodable
      this.fail(isUnencodable ? unencodableError(outgoing.message, error) : (error as Error), 'sending failed')
    }
  }

  private outgoingOf(message: Tagged): Outgoing {
    if (this.lastSent?.message !== message) this.lastSent = new Outgoing(message)
    return this.lastSent
  }

  /** Delivers a message that the node sent to itself. The first stream message is preceded by an `up` event. */
  private deliverToSelf(transport: string, outgoing: Outgoing): void {
    const from = this.callbacks.self
    const input = this.admitLocally(from, outgoing)
    if (input === undefined) return
    if (transport === 'stream' && !this.hearsItself) {
      this.hearsItself = true
      this.takeLater({ kind: 'peer', peer: from, status: 'up' })
    }
    this.takeLater(input)
  }
}
