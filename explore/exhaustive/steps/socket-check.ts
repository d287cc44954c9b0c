import type { Violation } from '../../../checks/verdict.ts'
import { examineDecodedCopy } from '../../../sim/delivery/decoded-copy.ts'
import { isConfiguredPeer } from '../../../sim/delivery/reach.ts'
import { describeRefusal, type Refusal, SOCKETS_PROPERTY } from '../../../sim/delivery/refusals.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { linkLimits } from '../../../sim/network/link-limits.ts'
import { type Carrier, carrierOf, findRejection } from '../../../sim/sockets/acceptance.ts'
import type { Deployment } from '../../../sim/sockets/deployment.ts'
import { maxDatagramPayloadBytes } from '../../../sim/sockets/sizes.ts'
import type { Envelope } from '../state/network.ts'
import type { SmallSystem } from '../system.ts'
import { violationOf } from './violation.ts'

type BrokenRule = Pick<Refusal, 'rule' | 'detail'>

/**
 * Applies the socket rules in the search of every order. Who knows whom is no part of a state, because that would multiply
 * the states. A node knows another once it has done so in any state, so a message that is refused here is refused on
 * sockets too.
 */
export class SocketCheck {
  private readonly system: SmallSystem
  private readonly deployment: Deployment
  /** By the index of the node that has introduced them. */
  private readonly introduced: readonly Set<NodeId>[]
  /** Who has sent to whom, as `routeOf` names it. */
  private readonly usedRoutes = new Set<string>()
  /** The ids of the envelopes that have passed a check, which therefore pass it in every later state. */
  private readonly sendable = new Set<number>()

  constructor(system: SmallSystem) {
    this.system = system
    this.deployment = system.deployment ?? {}
    this.introduced = system.nodes.map(() => new Set())
  }

  introduce(node: number, peer: NodeId): void {
    this.introduced[node]!.add(peer)
  }

  checkSent(sent: readonly Envelope[]): Violation | undefined {
    for (const envelope of sent) {
      if (this.sendable.has(envelope.id)) continue
      const broken = this.findRoutingRule(envelope) ?? this.findContentRule(envelope)
      if (broken !== undefined) return this.violationOf(envelope, broken)
      this.sendable.add(envelope.id)
      this.usedRoutes.add(routeOf(envelope.from, envelope.to, this.carrierOf(envelope)))
    }
    return undefined
  }

  /** Call before the receiver's handler, which could introduce the sender. */
  checkArrival(envelope: Envelope): Violation | undefined {
    const { from, to, message } = envelope
    const { transport, open } = this.system.protocol[message.type]!
    const hasTls = this.deployment.tls === true
    const type = { transport, isOpen: open === true }
    const rejection = findRejection(type, this.carrierOf(envelope), hasTls, this.isPeer(to, from))
    // Nodes that introduce each other do so in any order, so the first message can be merely early.
    const mayBeEarly = this.introduced[from]!.has(this.system.nodes[to]!.id)
    if (rejection !== 'not open' || mayBeEarly) return undefined
    return this.violationOf(envelope, { rule: rejection, detail: this.system.nodes[from]!.role })
  }

  private findRoutingRule(envelope: Envelope): BrokenRule | undefined {
    const { from, to } = envelope
    const carrier = this.carrierOf(envelope)
    if (this.isPeer(from, to) || this.usedRoutes.has(routeOf(to, from, carrier))) return undefined
    return { rule: carrier === 'stream' ? 'no connection' : 'no address', detail: this.system.nodes[to]!.role }
  }

  private findContentRule(envelope: Envelope): BrokenRule | undefined {
    const { from, to, message } = envelope
    const { bytes, problem } = examineDecodedCopy(message, this.system.protocol)
    if (problem !== undefined || from === to) return problem
    const { datagramBytes, frameBytes } = { ...linkLimits, ...this.deployment.limits }
    const carrier = this.carrierOf(envelope)
    const sender = this.system.nodes[from]!.id
    const maxBytes = carrier === 'stream' ? frameBytes : maxDatagramPayloadBytes(sender, datagramBytes)
    return bytes > maxBytes ? { rule: 'too large', detail: carrier } : undefined
  }

  private isPeer(node: number, other: number): boolean {
    const { nodes } = this.system
    if (node === other || this.introduced[node]!.has(nodes[other]!.id)) return true
    return isConfiguredPeer(nodes[node]!, nodes[other]!, this.deployment)
  }

  private carrierOf({ transport }: Envelope): Carrier {
    return carrierOf(transport as Carrier, this.deployment.tls === true)
  }

  private violationOf({ from, to, message }: Envelope, broken: BrokenRule): Violation {
    const [sender, receiver] = [this.system.nodes[from]!.id, this.system.nodes[to]!.id]
    const summary = describeRefusal({ ...broken, type: message.type, from: sender, to: receiver })
    return violationOf(SOCKETS_PROPERTY, summary, sender)
  }
}

function routeOf(from: number, to: number, carrier: Carrier): string {
  return `${from} ${to} ${carrier}`
}
