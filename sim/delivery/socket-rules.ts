import type { EventQueue } from '../events/event-queue.ts'
import type { Address, NodeId, Tagged } from '../machine/machine.ts'
import type { Protocol } from '../machine/protocol.ts'
import { linkLimits } from '../network/link-limits.ts'
import type { TypeInfo } from '../network/type-info.ts'
import type { SimulatedNode } from '../node/node.ts'
import { type Carrier, carrierOf, findRejection, undeclaredError } from '../sockets/acceptance.ts'
import type { Deployment, SimulatedLimits } from '../sockets/deployment.ts'
import type { Broadcast } from '../network/broadcast.ts'
import { describeBadName, maxDatagramPayloadBytes } from '../sockets/sizes.ts'
import { UsageError } from '../validation/usage-error.ts'
import { examineDecodedCopy } from './decoded-copy.ts'
import { Reach } from './reach.ts'
import { describeRefusal, isTransient, type Refusal, SOCKETS_PROPERTY, type SocketRule } from './refusals.ts'

/** The time in which news of a node must reach the nodes that it sends to. Gossip takes a few rounds. */
const INTRODUCTION_GRACE_US = 5_000_000

/** The parts of the world that the socket rules use. */
export interface SocketHost {
  readonly nodes: readonly SimulatedNode[]
  readonly nowUs: number
  readonly queue: EventQueue
  /** Whether the run is still one without faults. */
  readonly isUndisturbed: boolean
  find(id: NodeId): SimulatedNode | undefined
  finding(property: string, summary: string, node: SimulatedNode): void
}

export interface SocketOptions {
  readonly protocol: Protocol
  readonly socketRules?: boolean | undefined
  readonly deployment?: Deployment | undefined
}

/** The rules by which a node refuses an arriving message, with the words of the trace. */
export type ArrivalRule = Extract<SocketRule, 'not open' | 'wrong address'>

/**
 * Applies the rules of `sim/sockets` to simulated nodes, so that a message meets the fate that it would have on sockets.
 * A refusal fails the run, unless a fault explains it.
 */
export class SocketRules {
  /** The first refusal for each rule and type of message. */
  readonly refusals: Refusal[] = []
  readonly reach: Reach
  /** False if refused messages are delivered. */
  readonly areEnforced: boolean
  readonly limits: SimulatedLimits
  private readonly reported = new Set<string>()
  private readonly host: SocketHost
  private readonly protocol: Protocol
  private readonly hasTls: boolean
  /** A catch-all protocol, such as Maelstrom's, is not meant for the runtime. */
  private readonly isCatchAll: boolean

  constructor(host: SocketHost, { protocol, socketRules, deployment = {} }: SocketOptions) {
    this.host = host
    this.protocol = protocol
    this.isCatchAll = '*' in protocol
    this.areEnforced = socketRules !== false && !this.isCatchAll
    this.hasTls = deployment.tls === true
    this.limits = deployment.limits === undefined ? linkLimits : { ...linkLimits, ...deployment.limits }
    this.reach = new Reach(host, deployment, this.limits.outsiders)
  }

  /** Whether a message between these nodes passes through the runtime's sockets. A program brings its own. */
  govern(from: SimulatedNode, to: SimulatedNode): boolean {
    return from !== to && this.isHosted(from) && this.isHosted(to)
  }

  carrierOf({ transport }: TypeInfo): Carrier {
    return carrierOf(transport as Carrier, this.hasTls)
  }

  /** Call once a node has its machine, which shows whether the runtime would host it. */
  checkName(node: SimulatedNode): void {
    const problem = this.areEnforced && this.isHosted(node) ? describeBadName(node.id) : undefined
    if (problem !== undefined) throw new UsageError('bad-scenario', `${problem}.`)
  }

  introduce(node: SimulatedNode, peer: NodeId, address: Address | undefined): void {
    this.reach.introduce(node, peer, address)
    const other = this.host.find(peer)
    if (address === undefined || other === undefined || other.spec.address !== undefined) return
    // A branch has the nodes of a recording, whose addresses were real.
    const isRecorded = other.spec.absentPeers !== undefined
    if (isRecorded || !this.areEnforced || !this.isHosted(node)) return
    const problem = `${node.id} introduces ${peer} at ${address.host}:${address.port}, which Petrel cannot check.`
    node.doubts.set(problem, `Give the node ${peer} its address in the scenario's topology.`)
  }

  /** Call within the sender's handler, where a real node throws. */
  checkDeclared(node: SimulatedNode, to: NodeId, type: string): void {
    if (Object.hasOwn(node.protocol ?? this.protocol, type) || !this.areEnforced || !this.isHosted(node)) return
    this.list({ rule: 'undeclared', type, from: node.id, to })
    throw undeclaredError(type)
  }

  /** Records what encoding and the receiver's schema would do to a message. */
  checkContent(from: SimulatedNode, to: SimulatedNode, type: TypeInfo, message: Tagged, broadcast: Broadcast): void {
    const protocol = (to.upgraded ? to.spec.upgradedProtocol : to.spec.protocol) ?? this.protocol
    const { bytes, problem } = examineDecodedCopy(message, protocol, () => broadcast.encodingOf(message))
    if (problem !== undefined) this.record(problem.rule, from, to, type.name, problem.detail)
    if (from !== to && bytes > this.maxBytes(from, type))
      this.record('too large', from, to, type.name, this.carrierOf(type))
  }

  /** The size of the largest encoded message of this type that a node can send. */
  maxBytes(from: SimulatedNode, type: TypeInfo): number {
    const { datagramBytes, frameBytes } = this.limits
    return this.carrierOf(type) === 'stream' ? frameBytes : maxDatagramPayloadBytes(from.id, datagramBytes)
  }

  /** The node that gets a datagram, which is another one after a wrong introduction. Undefined if it is lost. */
  routeDatagram(from: SimulatedNode, to: SimulatedNode, type: TypeInfo): SimulatedNode | undefined {
    const receiver = this.reach.findReceiver(from, to)
    if (receiver === to) return to
    this.record(this.reach.isPeer(from, to) ? 'wrong address' : 'no address', from, to, type.name, to.role)
    return this.areEnforced ? receiver : to
  }

  /** Whether a message gets onto its stream. One for an outsider needs a connection that the outsider has opened. */
  routeStream(from: SimulatedNode, to: SimulatedNode, type: TypeInfo, isConnected: boolean): boolean {
    if (isConnected || this.reach.canDial(from, to)) return true
    const isPeer = this.reach.isPeer(from, to)
    this.record(isPeer ? 'wrong address' : 'no connection', from, to, type.name, to.role)
    // A peer at a wrong address is dialled in vain.
    return isPeer || !this.areEnforced
  }

  /** Call when a message arrives. Returns the rule by which the node refuses it, if that rule is enforced. */
  admit(node: SimulatedNode, from: SimulatedNode, type: TypeInfo): ArrivalRule | undefined {
    const carrier = this.carrierOf(type)
    const isPeer = this.reach.isPeer(node, from)
    const rule = this.findArrivalRule(node, from, type, isPeer)
    if (rule !== undefined) this.record(rule, from, node, type.name, from.role)
    if (rule !== undefined && this.areEnforced) return rule
    if (!isPeer && carrier === 'datagram') this.reach.learn(node, from)
    return undefined
  }

  record(rule: SocketRule, from: SimulatedNode, to: SimulatedNode, type: string, detail?: string): void {
    if (!this.areEnforced || !this.isHosted(from)) return
    const refusal = { rule, type, from: from.id, to: to.id, detail }
    this.list(refusal)
    if (!this.host.isUndisturbed && mayFollowFault(refusal, from, to)) return
    // Nodes that introduce each other do so at different times, so the first message can be merely early.
    if (rule === 'not open' && this.reach.hasIntroduced(from, to))
      this.host.queue.pushIntroductionDue(this.host.nowUs + INTRODUCTION_GRACE_US, refusal)
    else this.fail(refusal)
  }

  /** Call when the receiver of an early message has had time to introduce its sender. */
  checkIntroduced(refusal: Refusal): void {
    const isIntroduced = this.reach.isPeer(this.host.find(refusal.to)!, this.host.find(refusal.from)!)
    if (!isIntroduced && this.host.isUndisturbed) this.fail(refusal)
  }

  private fail(refusal: Refusal): void {
    const summary = describeRefusal(refusal)
    if (this.reported.has(summary)) return
    this.reported.add(summary)
    this.host.finding(SOCKETS_PROPERTY, summary, this.host.find(refusal.from)!)
  }

  private list(refusal: Refusal): void {
    if (!this.refusals.some(({ rule, type }) => rule === refusal.rule && type === refusal.type))
      this.refusals.push(refusal)
  }

  private findArrivalRule(
    node: SimulatedNode,
    from: SimulatedNode,
    type: TypeInfo,
    isPeer: boolean,
  ): ArrivalRule | undefined {
    const carrier = this.carrierOf(type)
    // The sender of a stream was checked when it connected.
    if (carrier === 'datagram' && !this.reach.believes(node, from, carrier)) return 'wrong address'
    return findRejection(type, carrier, this.hasTls, isPeer) === 'not open' ? 'not open' : undefined
  }

  /** Whether the runtime would host this node. */
  isHosted(node: SimulatedNode): boolean {
    return !this.isCatchAll && node.machine?.onKernel === undefined
  }
}

/**
 * Whether a fault can explain the refusal. A refusal of the content needs two versions or a damaged disk. Any other must
 * fail this run, because the runs without faults may not encode their messages, and so may never show it.
 */
function mayFollowFault(refusal: Refusal, from: SimulatedNode, to: SimulatedNode): boolean {
  return isTransient(refusal) || from.upgraded !== to.upgraded || from.diskHarmed
}
