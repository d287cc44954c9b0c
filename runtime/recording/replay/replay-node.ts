import { decodePlain } from '../../../sim/encoding/encoding.ts'
import { hashPlain, mix, mixText } from '../../../sim/encoding/hash.ts'
import type { AnyMachine, Millis, NodeId, PlainData, TimerName } from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import { nodeStream } from '../../../sim/random/random.ts'
import { timerDelayUs, timerKey } from '../../../sim/encoding/timer-key.ts'
import { decodeMessage } from '../../../sim/encoding/wire.ts'
import { CountedRandom } from '../../host/incarnation/counted-random.ts'
import type { Output } from '../../host/incarnation/input-tap.ts'
import type { DiskOperation } from '../../disk/disk-queue.ts'
import {
  hasHandler,
  type RecordedEvent,
  type RecordedInput,
  type SegmentHead,
  type SegmentImage,
} from '../segments/layout.ts'
import { ReplayContext, type ReplayContextHost } from './replay-context.ts'
import { ReplayDisk } from './replay-disk.ts'
import { Divergence, type OtherContent, Script } from './script.ts'

/** The factory and protocol that recreate a recorded machine. */
export interface RecordedCode {
  /** Called once for each incarnation. */
  readonly machine: () => AnyMachine
  readonly protocol: Protocol
  /** The node's role in a branch, if the scenario has no node of its name. */
  readonly role?: string | undefined
}

/** An output of a handler that takes effect in program order. */
export type Effect = DiskOperation | { readonly kind: 'sync' } | Extract<Output, { readonly kind: 'send' | 'exit' }>

/** A replayed timer. `deadlineUs` is on the node's monotonic clock, and undefined if the timer is not set. */
export interface ReplayTimer {
  readonly timer: TimerName
  deadlineUs: number | undefined
  draws: number
}

/** A replayed event and its outputs. */
export interface ReplayedEvent {
  readonly self: NodeId
  readonly event: RecordedEvent
  /** The message, timer or peer that the handler was given. */
  readonly given: PlainData
  readonly outputs: readonly Output[]
  /** The effects in program order, excluding failed disk operations. */
  readonly effects: readonly Effect[]
  /** Describes how the event differs from the recording, if it does. */
  readonly divergence: string | undefined
  /** Set if the difference is in the content of an output. */
  readonly otherContent?: OtherContent | undefined
}

/** Replays one node event by event and compares every output with the recording. */
export class ReplayNode implements ReplayContextHost {
  readonly self: NodeId
  readonly disk: ReplayDisk
  readonly random: CountedRandom
  readonly timers = new Map<string, ReplayTimer>()
  readonly luck: number
  readonly protocol: Protocol
  state: unknown
  nowUs: number
  wallClock: Millis
  script = new Script({ steps: [], threw: undefined })
  outputs: Output[] = []
  private effects: Effect[] = []
  private readonly machine: AnyMachine
  private readonly context: ReplayContext

  /** Restores the node to the start of a segment. */
  constructor(head: SegmentHead, image: SegmentImage, code: RecordedCode) {
    const { seed, self } = head
    this.self = self
    this.luck = mixText(mix(seed | 0, Math.floor(seed / 2 ** 32)), self)
    this.random = new CountedRandom(nodeStream(seed, self, this.luck))
    this.random.advance(image.draws)
    for (const { timer, leftMs, draws } of image.timers) {
      const deadlineUs = leftMs === undefined ? undefined : head.nowUs + Math.round(leftMs * 1000)
      this.timers.set(timerKey(timer), { timer, deadlineUs, draws })
    }
    this.state = image.state
    this.nowUs = head.nowUs
    this.wallClock = head.wallClock
    this.protocol = code.protocol
    this.machine = code.machine()
    this.disk = new ReplayDisk(image.files, {
      said: (output) => void this.emit(output),
      failure: () => this.script.failure(),
      done: (operation) => void this.effects.push(operation),
      found: (kind, digest, what) => this.script.found(kind, digest, what),
      durableLength: () => this.script.answer('durable length'),
      freeBytes: () => this.script.answer('free bytes'),
    })
    this.context = new ReplayContext(this)
  }

  /** Whether the node's state matches a later segment's snapshot. */
  standsAs({ state }: SegmentImage): boolean {
    return hashPlain(this.state as PlainData, 0) === hashPlain(state as PlainData, 0)
  }

  step(event: RecordedEvent): ReplayedEvent {
    const { input, outcome } = event
    const { self } = this
    this.nowUs = event.nowUs
    this.wallClock = event.wallClock
    this.outputs = []
    this.effects = []
    const { given, refusal } = this.givenBy(input)
    if (refusal !== undefined) return { self, event, given, outputs: [], effects: [], divergence: refusal }
    if (outcome === undefined || !hasHandler(input))
      return { self, event, given, outputs: [], effects: [], divergence: undefined }
    this.script = new Script(outcome)
    let threw: string | undefined
    try {
      this.handle(input, given)
    } catch (error) {
      if (!(error instanceof Divergence))
        threw = error instanceof Error ? `${error.name}: ${error.message}` : `Error: ${error}`
    }
    this.script.finish()
    if (threw !== outcome.threw && this.script.divergence === undefined)
      this.script.differ(`${describeOutcome(threw)}; in the recording ${describeOutcome(outcome.threw)}`)
    const { outputs, effects } = this
    const { divergence, otherContent } = this.script
    return { self, event, given, outputs, effects, divergence: divergence?.message, otherContent }
  }

  /** Compares an output with the recording. For a timer, returns the recorded delay. */
  emit(output: Output): number | undefined {
    this.outputs.push(output)
    if (output.kind === 'send' || output.kind === 'exit') this.effects.push(output)
    return this.script.said(output).delayUs
  }

  setTimer(timer: TimerName, after: Millis | readonly [Millis, Millis]): void {
    const key = timerKey(timer)
    const armed = this.timers.get(key) ?? { timer, deadlineUs: undefined, draws: 0 }
    this.timers.set(key, armed)
    const draws = typeof after === 'number' ? 0 : armed.draws++
    const delayUs = timerDelayUs(after, this.luck, key, draws)
    const recordedUs = this.emit({ kind: 'timer', timer, delayMs: delayUs / 1000 })!
    if (!this.mayWait(timer, after, delayUs, recordedUs))
      throw this.script.differ(
        `it arms the timer ${key} for ${delayUs / 1000} ms; the recording has ${recordedUs / 1000} ms`,
      )
    armed.deadlineUs = this.nowUs + recordedUs
  }

  cancelTimer(timer: TimerName): void {
    this.emit({ kind: 'cancel', timer })
    const armed = this.timers.get(timerKey(timer))
    if (armed !== undefined) armed.deadlineUs = undefined
  }

  /**
   * Checks a timer's delay. The host resets a cancelled object timer's draw count at an unrecorded time, so for those
   * any delay in range is valid.
   */
  private mayWait(
    timer: TimerName,
    after: Millis | readonly [Millis, Millis],
    delayUs: number,
    recordedUs: number,
  ): boolean {
    if (delayUs === recordedUs) return true
    if (typeof timer === 'string' || typeof after === 'number') return false
    return recordedUs >= Math.round(after[0] * 1000) && recordedUs <= Math.round(after[1] * 1000)
  }

  private givenBy(input: RecordedInput): { readonly given: PlainData; readonly refusal?: string } {
    switch (input.kind) {
      case 'message':
        return this.messageOf(input.bytes)
      case 'timer':
        return { given: input.timer as PlainData }
      case 'peer':
        return { given: input.peer }
      case 'start':
      case 'stop':
      case 'refused':
      case 'synced':
        return { given: undefined }
    }
  }

  /** Decodes a recorded message, which another version of the protocol may reject. */
  private messageOf(bytes: Uint8Array): { readonly given: PlainData; readonly refusal?: string } {
    const decoded = decodeMessage(bytes, (type) => this.protocol[type]?.schema)
    if (decoded.ok) return { given: decoded.message as unknown as PlainData }
    return { given: decodePlain(bytes), refusal: `its protocol rejects the message: ${decoded.reason}` }
  }

  private handle(input: RecordedInput, given: PlainData): void {
    const { context, machine } = this
    switch (input.kind) {
      case 'start':
        this.state = machine.start(context)
        break
      case 'message':
        machine.onMessage(this.state, context, input.from, given)
        break
      case 'timer':
        this.fired(input.timer)
        machine.onTimer!(this.state, context, input.timer)
        break
      case 'peer':
        machine.onPeer?.(this.state, context, input.peer, input.status)
        break
      case 'stop':
        machine.onStop?.(this.state, context)
        break
      case 'refused':
      case 'synced':
        break
    }
  }

  /** As on the real host, object timers are forgotten after firing, while named timers keep their draw count. */
  private fired(timer: TimerName): void {
    const key = timerKey(timer)
    const armed = this.timers.get(key)
    if (typeof timer !== 'string') this.timers.delete(key)
    else if (armed !== undefined) armed.deadlineUs = undefined
  }
}

function describeOutcome(threw: string | undefined): string {
  return threw === undefined ? 'it returns normally' : `it throws ${threw}`
}
