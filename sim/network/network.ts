import { MAX_AIMED_DELAY_US, MAX_STREAM_DELAY_US } from './link-limits.ts'
import { type ActiveLinkFault, type DrawnLinkFault, toActiveFault, touches } from './active-link-fault.ts'
import { ClosedLinks } from './closed-links.ts'
import type { Endpoint } from './endpoint.ts'
import type { NetworkOptions } from './network-options.ts'
import { distanceOf, Zoning, type Distance } from './zones.ts'
import type { Fault, MessageName } from '../faults/faults.ts'
import type { Tagged } from '../machine/machine.ts'
import { MessageEffects } from '../faults/message-effects.ts'
import type { MessageType, Protocol } from '../machine/protocol.ts'
import { draw, mix, UNIT, within } from '../random/mix.ts'
import { Broadcast } from './broadcast.ts'
import { maxDatagramPayloadBytes } from '../sockets/sizes.ts'
import { NarrowLinks } from './narrow-links.ts'
import { Occurrences } from './occurrences.ts'
import { delayUs } from '../faults/delay.ts'
import { hashOf, type TypeInfo, typeInfo } from './type-info.ts'
import { isSelected } from './selection.ts'
import { SendingOrder } from './sending-order.ts'

export type { Endpoint } from './endpoint.ts'
export type { NetworkOptions } from './network-options.ts'
export type { TypeInfo } from './type-info.ts'

/** The effect of a probabilistic fault on one message. `byMs` is relative to its undelayed arrival time. */
export interface FateRecord {
  readonly kind: 'lost-message' | 'doubled-message' | 'slow-message' | 'corrupted-message'
  readonly byMs: number
  readonly message: MessageName
  /** When the message was sent. */
  readonly atMs: number
}

/**
 * Decides the loss, latency and duplication of each message. Each decision is a hash of the run, link, message type,
 * identity and occurrence rather than a sequential draw, so removing one fault does not change the others.
 */
export class Network {
  readonly broadcast: Broadcast = new Broadcast()
  /** The run's random key. A fork may change it. */
  seed: number
  private readonly everywhere: Distance
  private readonly zones: Zoning | undefined
  private readonly bytesPerSecond: number
  private readonly anyOrder: boolean
  private order: SendingOrder | undefined
  private lossBelow: number
  private readonly duplicationBelow: number
  private readonly occurrences = new Occurrences()
  private readonly types = new Map<string, TypeInfo>()
  private lastType: TypeInfo | undefined
  /** The closed links on which an attempt to connect fails at once. */
  readonly rejecting = new ClosedLinks()
  private readonly undeclared: MessageType<any>
  private readonly active: ActiveLinkFault[] = []
  /** The numbers of active clog and bandwidth faults. */
  private clogs = 0
  private narrowings = 0
  private readonly ownWidth = new NarrowLinks()
  private readonly narrowed = new NarrowLinks()
  private readonly messageEffects = new MessageEffects()
  private readonly closed = new ClosedLinks()

  /** These fields hold the result of the last `decide` call. `copyAtUs` is −1 if there is no duplicate. */
  lost = false
  arrivalUs = 0
  copyAtUs = -1
  corrupt = false
  /** Whether a clog holds the message. It would otherwise have arrived at `unhinderedUs`. */
  clogged = false
  unhinderedUs = 0
  private passedUs = 0
  /** The delay that bandwidth faults added in the last `streamLatencyUs` call. */
  narrowedUs = 0
  /** The delay that a `slow-message` fault adds to the message of the last `streamLuck` call. */
  streamDelayUs = 0
  /** Identifies the message. Set only if a fault may affect it. */
  name: MessageName | undefined
  /** The fault that dropped the message, if any. */
  lostBy: Fault | undefined
  /** `onEffect` counts fault effects. The optional `onFate` receives the effect on each individual message. */
  onEffect: (effect: string) => void = () => {}
  onFate: ((record: FateRecord) => void) | undefined
  /** Receives the name of each datagram and stream message when it is sent. */
  onName: ((name: MessageName) => void) | undefined

  constructor(seed: number, protocol: Protocol, options: NetworkOptions) {
    this.seed = seed
    this.everywhere = distanceOf(options.latencyMs)
    if (options.zones !== undefined) this.zones = new Zoning(options.zones, this.everywhere)
    this.bytesPerSecond = options.bytesPerSecond ?? Infinity
    this.anyOrder = options.anyOrder === true
    if (options.inOrder === true) this.order = new SendingOrder()
    this.lossBelow = options.loss * 4294967296
    this.duplicationBelow = options.duplication * 4294967296
    this.undeclared = (protocol as Readonly<Record<string, MessageType<any>>>)['*'] ?? { transport: 'datagram' }
    for (const [name, declared] of Object.entries(protocol) as [string, MessageType<any>][])
      this.declare(name, declared)
  }

  /** An undeclared type uses the protocol's `*` entry, or else is a datagram identified by its content. */
  typeOf(message: Tagged): TypeInfo {
    return this.typeNamed(message.type)
  }

  typeNamed(name: string): TypeInfo {
    const { lastType } = this
    if (lastType !== undefined && name === lastType.name) return lastType
    return (this.lastType = this.types.get(name) ?? this.declare(name, this.undeclared))
  }

  /** The number of messages sent, by type. Unused types are omitted. */
  get saidByType(): Record<string, number> {
    const types = [...this.types.values()].filter(({ said }) => said > 0)
    return Object.fromEntries(types.map(({ name, said }) => [name, said]))
  }

  private declare(name: string, declared: MessageType<any>): TypeInfo {
    const info = typeInfo(name, this.types.size + 1, declared)
    this.types.set(name, info)
    return info
  }

  /**
   * Decides what happens to a datagram and stores the result in this object. Returns true if it arrives once, intact.
   */
  decide(from: Endpoint, to: Endpoint, type: TypeInfo, message: Tagged, nowUs: number): boolean {
    const identity = this.identityOf(type, message)
    const key = mix(mix(mix(from.key, to.key), type.key), identity)
    const occurrence = this.occurrences.next(key)
    const randomKey = mix(mix(this.seed, key), occurrence)
    this.lostBy = undefined
    this.corrupt = false
    this.clogged = false
    this.copyAtUs = -1
    this.lost = this.lossBelow > 0 && draw(randomKey, 0) < this.lossBelow
    this.passedUs = this.bytesPerSecond === Infinity ? 0 : this.passUs(from, to, type.sizes.bytesOf(message), nowUs)
    this.arrivalUs = nowUs + this.latencyUs(from, to, randomKey, nowUs) + this.passedUs
    const isDuplicated = !this.lost && this.duplicationBelow > 0 && draw(randomKey, 2) < this.duplicationBelow
    if (isDuplicated) this.copyAtUs = this.arrivalUs + this.copyLaterUs(from, to, draw(randomKey, 3))
    this.unhinderedUs = this.arrivalUs
    this.onName?.(nameOf(from, to, type, identity, occurrence))
    if (!this.lost && !isDuplicated && this.active.length === 0 && this.messageEffects.isEmpty) return true
    this.name = this.onFate === undefined && this.clogs === 0 ? undefined : nameOf(from, to, type, identity, occurrence)
    this.applyFaults(from, to, type, message, nowUs, randomKey)
    if (!this.messageEffects.isEmpty) this.meetEffects(key, occurrence)
    return !this.lost && !this.corrupt && !this.clogged && this.copyAtUs < 0
  }

  /** Records background loss and duplication, and applies the active link faults. */
  private applyFaults(
    from: Endpoint,
    to: Endpoint,
    type: TypeInfo,
    message: Tagged,
    nowUs: number,
    randomKey: number,
  ): void {
    if (this.lost) this.record('loss', 'lost-message', 0, nowUs)
    if (this.copyAtUs >= 0) this.onEffect('duplication')
    if (this.active.length > 0) this.applyLinkFaults(from, to, type, message, nowUs, randomKey)
    if (this.copyAtUs >= 0 && !this.lost && !this.clogged) this.recordCopy(this.copyAtUs, nowUs)
  }

  private applyLinkFaults(
    from: Endpoint,
    to: Endpoint,
    type: TypeInfo,
    message: Tagged,
    nowUs: number,
    randomKey: number,
  ): void {
    let isNarrow = false
    for (const active of this.active) {
      if (!touches(active, from, to)) continue
      if (active.select !== undefined && !isSelected(active, from, to, type, nowUs, this.seed)) continue
      const { kind, id, probability } = active
      const own = mix(randomKey, id)
      const hit = draw(own, 0) * UNIT < probability
      switch (kind) {
        case 'loss':
          if (!hit || this.lost) break
          this.lost = true
          this.lostBy = active.fault
          this.record('loss', 'lost-message', 0, nowUs)
          break
        case 'fragment-loss':
          if (this.lost || !type.sizes.exceeds(message, maxDatagramPayloadBytes(from.id, active.aboveBytes))) break
          this.lost = true
          this.lostBy = active.fault
          this.record('fragment-loss', 'lost-message', 0, nowUs)
          break
        case 'duplication':
          if (!hit || this.lost || this.copyAtUs >= 0) break
          this.copyAtUs = this.arrivalUs + this.copyLaterUs(from, to, draw(own, 1))
          this.onEffect('duplication')
          break
        case 'delay':
          if (!hit) break
          this.arrivalUs += delayUs(active.delay, draw(own, 1))
          this.onEffect(active.effect)
          break
        case 'reordering':
          if (!hit) break
          this.arrivalUs += within(draw(own, 1), 0, Math.round(active.withinMs * 1000))
          this.onEffect('reordering')
          break
        case 'slow-link':
          this.arrivalUs += Math.round((this.arrivalUs - nowUs - this.passedUs) * (active.factor - 1))
          this.onEffect('slow-link')
          break
        case 'clog':
          this.clogged = true
          this.onEffect('clog')
          break
        case 'bandwidth':
          isNarrow = true
          break
        case 'corruption':
          if (!hit) break
          this.corrupt = true
          this.record('corruption', 'corrupted-message', 0, nowUs)
          break
      }
    }
    if (isNarrow) {
      const narrowedUs = this.passNarrowedUs(from, to, type.sizes.bytesOf(message), nowUs)
      this.arrivalUs += Math.max(0, narrowedUs - this.passedUs)
    }
    if (this.onFate !== undefined && !this.clogged && this.arrivalUs > this.unhinderedUs) {
      this.onFate({
        kind: 'slow-message',
        byMs: (this.arrivalUs - this.unhinderedUs) / 1000,
        message: this.name!,
        atMs: nowUs / 1000,
      })
    }
  }

  private meetEffects(key: number, occurrence: number): void {
    const effect = this.messageEffects.find(key, occurrence)
    if (effect === undefined) return
    if (effect.lost !== undefined) {
      this.lost = true
      this.lostBy = effect.lost
      this.onEffect('lost-message')
    }
    if (effect.slow?.kind === 'slow-message') {
      this.arrivalUs += Math.round(effect.slow.byMs * 1000)
      this.onEffect('slow-message')
    }
    if (effect.doubled?.kind === 'doubled-message') {
      this.copyAtUs = this.unhinderedUs + Math.round(effect.doubled.afterMs * 1000)
      this.onEffect('doubled-message')
    }
    if (effect.corrupted !== undefined) {
      this.corrupt = true
      this.onEffect('corrupted-message')
    }
  }

  /** Whether any bandwidth limit is active, so that latency depends on message size. */
  get isNarrow(): boolean {
    return this.narrowings > 0 || this.bytesPerSecond < Infinity
  }

  private identityOf(type: TypeInfo, message: Tagged): number {
    return type.identity === hashOf ? this.broadcast.hashOf(message) : type.identity(message)
  }

  /** The random key for one stream message. */
  streamLuck(from: Endpoint, to: Endpoint, type: TypeInfo, message: Tagged): number {
    const identity = this.identityOf(type, message) | 0
    const key = mix(mix(mix(from.key, to.key), type.key), identity)
    const occurrence = this.occurrences.next(key)
    this.onName?.(nameOf(from, to, type, identity, occurrence))
    this.streamDelayUs = this.messageEffects.isEmpty ? 0 : this.findStreamDelayUs(key, occurrence)
    return mix(mix(this.seed, key), occurrence)
  }

  /** A stream neither loses nor repeats a message, so only a delay applies to it. */
  private findStreamDelayUs(key: number, occurrence: number): number {
    const slow = this.messageEffects.find(key, occurrence)?.slow
    if (slow?.kind !== 'slow-message') return 0
    this.onEffect('slow-message')
    return Math.round(slow.byMs * 1000)
  }

  /**
   * The latency of a stream segment. Loss appears as a retransmission delay. `bytes` is 0 for a handshake, which is not
   * counted in fault statistics. Faults on one link compound, but their total delay is capped, because a real sender
   * would retransmit soon after they end.
   */
  streamLatencyUs(
    from: Endpoint,
    to: Endpoint,
    randomKey: number,
    nowUs: number,
    bytes: number,
    message?: { readonly type?: TypeInfo; readonly sentUs?: number },
  ): number {
    const plainUs = this.latencyUs(from, to, randomKey, nowUs)
    let latencyUs = plainUs
    let maxDelayUs = MAX_STREAM_DELAY_US
    for (const active of this.active) {
      if (!touches(active, from, to)) continue
      if (active.select !== undefined) {
        const { type, sentUs = nowUs } = message ?? {}
        if (type === undefined || !isSelected(active, from, to, type, sentUs, this.seed)) continue
      }
      const { kind, delay, id, probability } = active
      const own = mix(randomKey, id)
      const hit = draw(own, 0) * UNIT < probability
      const beforeUs = latencyUs
      if (kind === 'loss' && hit) latencyUs += RETRANSMISSION_US
      if (kind === 'delay' && hit) latencyUs += delayUs(delay, draw(own, 1))
      if (kind === 'slow-link') latencyUs = Math.round(latencyUs * active.factor)
      if (latencyUs > beforeUs && bytes > 0) this.onEffect(active.effect)
      if (kind === 'delay' && hit && active.fault.aim !== undefined) maxDelayUs = MAX_AIMED_DELAY_US
    }
    const delayedUs = plainUs + Math.min(latencyUs - plainUs, maxDelayUs)
    this.narrowedUs = 0
    if (bytes === 0) return delayedUs
    const passedUs = this.passUs(from, to, bytes, nowUs)
    this.narrowedUs = Math.max(0, this.passNarrowedUs(from, to, bytes, nowUs) - passedUs)
    return delayedUs + passedUs + this.narrowedUs
  }

  /** The queueing and transmission time at the network's configured bandwidth. */
  private passUs(from: Endpoint, to: Endpoint, bytes: number, nowUs: number): number {
    return this.bytesPerSecond === Infinity ? 0 : this.ownWidth.pass(from, to, bytes, nowUs, this.bytesPerSecond)
  }

  private distance(from: Endpoint, to: Endpoint): Distance {
    return this.zones === undefined ? this.everywhere : this.zones.distance(from, to)
  }

  leastLatencyUs(from: Endpoint, to: Endpoint): number {
    return this.distance(from, to).leastUs
  }

  private copyLaterUs(from: Endpoint, to: Endpoint, drawn: number): number {
    const { leastUs, spanUs } = this.distance(from, to)
    return within(drawn, 0, leastUs + spanUs)
  }

  private latencyUs(from: Endpoint, to: Endpoint, randomKey: number, nowUs: number): number {
    const { leastUs, spanUs } = this.distance(from, to)
    if (this.order !== undefined) return this.order.latencyUs(leastUs, spanUs, nowUs)
    const latencyUs = leastUs + Math.floor(draw(randomKey, 1) * UNIT * (spanUs + 1))
    return this.anyOrder ? Math.ceil(latencyUs * ORDER_FACTORS[draw(randomKey, 4) >>> 29]!) : latencyUs
  }

  isClogged(from: Endpoint, to: Endpoint): boolean {
    if (this.clogs === 0) return false
    return this.active.some((active) => active.kind === 'clog' && touches(active, from, to))
  }

  /** Whether a partition blocks the link. */
  isClosed(from: number, to: number): boolean {
    return this.closed.has(from, to)
  }

  /** Whether a partition or a clog blocks the link. */
  isBlocked(from: Endpoint, to: Endpoint): boolean {
    return this.isClosed(from.index, to.index) || this.isClogged(from, to)
  }

  /** Adds (1) or removes (−1) one partition on the link. */
  close(from: number, to: number, by: 1 | -1): void {
    this.closed.close(from, to, by)
  }

  /** Ends `inOrder`. A protocol may need differing latencies to break a tie. */
  stopOrdering(): void {
    this.order = undefined
  }

  /** Ends the loss that the network has without any fault. */
  stopBackgroundLoss(): void {
    this.lossBelow = 0
  }

  begin(fault: DrawnLinkFault): void {
    this.active.push(toActiveFault(fault))
    if (fault.kind === 'clog') this.clogs++
    if (fault.kind === 'bandwidth') this.narrowings++
  }

  end(fault: DrawnLinkFault): void {
    const index = this.active.findIndex((active) => active.fault === fault)
    if (index < 0) return
    this.active.splice(index, 1)
    if (fault.kind === 'clog') this.clogs--
    if (fault.kind === 'bandwidth' && --this.narrowings === 0) this.narrowed.clear()
  }

  /** Registers a fault on one message. It needs no start time, because it identifies the message exactly. */
  target(fault: Extract<Fault, { readonly message: MessageName }>): void {
    this.messageEffects.add(fault)
  }

  /** The queueing and transmission time under bandwidth faults. */
  private passNarrowedUs(from: Endpoint, to: Endpoint, bytes: number, nowUs: number): number {
    const narrowest = this.narrowest(from, to)
    if (narrowest === Infinity) return 0
    this.onEffect('bandwidth')
    return this.narrowed.pass(from, to, bytes, nowUs, narrowest)
  }

  /** The lowest bandwidth that a fault imposes on the link, in bytes per second, or Infinity. */
  narrowest(from: Endpoint, to: Endpoint): number {
    let narrowest = Infinity
    for (const active of this.active) {
      if (active.kind === 'bandwidth' && touches(active, from, to))
        narrowest = Math.min(narrowest, active.bytesPerSecond)
    }
    return narrowest
  }

  private recordCopy(copyAtUs: number, nowUs: number): void {
    this.onFate?.({
      kind: 'doubled-message',
      byMs: (copyAtUs - this.unhinderedUs) / 1000,
      message: this.name!,
      atMs: nowUs / 1000,
    })
  }

  private record(effect: string, kind: FateRecord['kind'], byMs: number, nowUs: number): void {
    this.onEffect(effect)
    this.onFate?.({ kind, byMs, message: this.name!, atMs: nowUs / 1000 })
  }
}

function nameOf(from: Endpoint, to: Endpoint, type: TypeInfo, identity: number, occurrence: number): MessageName {
  const storedIdentity = type.identity === hashOf ? identity : identity | 0
  return { from: from.id, to: to.id, type: type.name, identity: storedIdentity, occurrence }
}

/** Latency factors for `anyOrder`, indexed by the top three bits of a draw. */
const ORDER_FACTORS = [0.1, 0.25, 0.5, 1, 1, 2, 4, 10] as const

/** How long a stream takes to notice a lost segment and send it again. */
const RETRANSMISSION_US = 200_000
