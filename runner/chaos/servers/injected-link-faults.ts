import { exponential, longTailed } from '../../../sim/faults/delay.ts'
import type { Delay, Fault, Links } from '../../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../../sim/machine/machine.ts'
import type { NetworkOptions } from '../../../explore/scenario/scenario.ts'
import { latencyMsBetween } from '../../../sim/network/zones.ts'
import type { LinkFaults } from '../../../runtime/net/link-faults.ts'

/** An active fault and its remaining duration. */
export interface ActiveFault {
  readonly fault: Fault
  readonly leftMs: Millis
}

interface TimedFault {
  readonly fault: Fault
  /** On this process's monotonic clock. */
  readonly untilMs: Millis
}

type Of<Kind extends Fault['kind']> = Extract<Fault, { readonly kind: Kind }>

/** Streams lose no data, so packet loss appears as this retransmission delay. */
const RETRANSMIT_MS = 200
const UINT32_RANGE = 2 ** 32

/** Applies the plan's network model and active faults to one node's outgoing traffic. */
export class InjectedLinkFaults implements LinkFaults {
  private readonly self: NodeId
  private readonly network: NetworkOptions
  private readonly random: Random
  private readonly present: () => Millis
  private faults: readonly TimedFault[] = []

  constructor(self: NodeId, network: NetworkOptions, random: Random, present: () => Millis = () => performance.now()) {
    this.self = self
    this.network = network
    this.random = random
    this.present = present
  }

  /** Replaces the set of active faults. */
  setActiveFaults(active: readonly ActiveFault[]): void {
    const nowMs = this.present()
    this.faults = active.map(({ fault, leftMs }) => ({ fault, untilMs: nowMs + leftMs }))
  }

  datagram(to: NodeId): readonly Millis[] {
    if (this.isCut(this.self, to) || this.happens('loss', to, this.network.loss)) return []
    const copies = this.happens('duplication', to, this.network.duplication) ? 2 : 1
    return Array.from({ length: copies }, () => this.delayMs(to, true))
  }

  /** Stream data sent during a partition arrives when it heals, unless the connection has timed out by then. */
  frame(to: NodeId): Millis {
    const again = this.happens('loss', to, this.network.loss) ? RETRANSMIT_MS : 0
    const cutMs = Math.max(0, ...this.cuts(this.self, to).map(({ untilMs }) => untilMs - this.present()))
    return this.delayMs(to, false) + again + cutMs
  }

  bytesPerSecond(to: NodeId): number {
    const narrowed = this.on('bandwidth', to).map(({ fault }) => fault.bytesPerSecond)
    return Math.min(this.network.bytesPerSecond ?? Infinity, ...narrowed)
  }

  connects(peer: NodeId): boolean {
    return !this.isCut(this.self, peer) && !this.isCut(peer, this.self)
  }

  private isCut(from: NodeId, to: NodeId): boolean {
    return this.cuts(from, to).length > 0
  }

  private cuts(from: NodeId, to: NodeId): readonly TimedFault[] {
    return this.faults.filter(({ fault }) => {
      if (fault.kind === 'partition') return areApart(fault.groups, from, to)
      return fault.kind === 'one-way-partition' && fault.from.includes(from) && fault.to.includes(to)
    })
  }

  private happens(kind: 'loss' | 'duplication', to: NodeId, always: number): boolean {
    // Draw independently for each cause. Any one of them is enough.
    let happened = this.random.chance(always)
    for (const { fault } of this.on(kind, to)) happened = this.random.chance(fault.probability) || happened
    return happened
  }

  private delayMs(to: NodeId, mayOvertake: boolean): Millis {
    const { random, network } = this
    const [minMs, maxMs] = latencyMsBetween(network, this.self, to)
    let delayMs = minMs + random.float() * (maxMs - minMs)
    if (network.anyOrder === true && mayOvertake) delayMs *= 0.1 * 100 ** random.float()
    for (const { fault } of this.on('slow-link', to)) delayMs *= fault.factor
    for (const { fault } of this.on('delay', to))
      if (random.chance(fault.probability)) delayMs += this.drawn(fault.delay)
    for (const { fault } of mayOvertake ? this.on('reordering', to) : [])
      if (random.chance(fault.probability)) delayMs += random.float() * fault.withinMs
    for (const { untilMs } of this.on('clog', to)) delayMs = Math.max(delayMs, untilMs - this.present())
    return delayMs
  }

  private drawn(delay: Delay): Millis {
    const { random } = this
    switch (delay.shape) {
      case 'constant':
        return delay.ms
      case 'uniform':
        return delay.minMs + random.float() * (delay.maxMs - delay.minMs)
      case 'exponential':
        return delay.meanMs * exponential(Math.floor(random.float() * UINT32_RANGE))
      case 'long-tailed':
        return Math.min(delay.maxMs, delay.minMs * longTailed(Math.floor(random.float() * UINT32_RANGE)))
    }
  }

  /** The faults of a kind on the link to a node. */
  private on<Kind extends 'loss' | 'duplication' | 'delay' | 'reordering' | 'clog' | 'slow-link' | 'bandwidth'>(
    kind: Kind,
    to: NodeId,
  ): readonly { readonly fault: Of<Kind>; readonly untilMs: Millis }[] {
    return this.faults.filter(
      (one): one is { readonly fault: Of<Kind>; readonly untilMs: Millis } =>
        one.fault.kind === kind && touches(one.fault as Links, this.self, to),
    )
  }
}

function touches({ from, to }: Links, sender: NodeId, receiver: NodeId): boolean {
  return (from === undefined || from.includes(sender)) && (to === undefined || to.includes(receiver))
}

/** A node in no group can reach all others, and a node in two groups can reach both. */
function areApart(groups: readonly (readonly NodeId[])[], one: NodeId, other: NodeId): boolean {
  const mine = groups.filter((group) => group.includes(one))
  const theirs = groups.filter((group) => group.includes(other))
  return mine.length > 0 && theirs.length > 0 && !mine.some((group) => theirs.includes(group))
}
