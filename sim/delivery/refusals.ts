import type { NodeId, Tagged } from '../machine/machine.ts'
import type { TypeInfo } from '../network/type-info.ts'
import type { SimulatedNode } from '../node/node.ts'

export type RefusalReason = 'undeclared' | 'not open' | 'no address' | 'too large' | 'invalid' | 'stripped'

/** The socket rules, each with the coarser reason that released programs read. */
const REASONS = {
  undeclared: 'undeclared',
  'not open': 'not open',
  'no address': 'no address',
  'no connection': 'no address',
  'wrong address': 'no address',
  'unchecked address': 'no address',
  'too large': 'too large',
  invalid: 'invalid',
  'node name': 'invalid',
  stripped: 'stripped',
  changed: 'stripped',
} as const satisfies Record<string, RefusalReason>

export type SocketRule = keyof typeof REASONS

/** A message that would not arrive as it was sent if the machines ran on sockets. */
export interface Refusal {
  readonly reason: RefusalReason
  /** The rule that the message breaks, which is more precise than `reason`. */
  readonly rule?: SocketRule
  /** The type of the message. Empty if the rule concerns a name or an introduction. */
  readonly type: string
  readonly from: NodeId
  readonly to: NodeId
  /** The error of the encoder or the schema, the field, the transport or the address. */
  readonly detail?: string | undefined
}

/** The parts of the socket rules to which the deprecated members of {@link Refusals} lead. */
interface Rules {
  readonly reach: { clientsArePeers: boolean; introduceRightly(node: SimulatedNode, peer: NodeId): void }
  record(rule: SocketRule, from: SimulatedNode, to: SimulatedNode, type: string, detail?: string): void
  checkDeclared(node: SimulatedNode, to: NodeId, type: string): void
  checkContent(from: SimulatedNode, to: SimulatedNode, type: TypeInfo, message: Tagged): void
  govern(from: SimulatedNode, to: SimulatedNode): boolean
  routeDatagram(from: SimulatedNode, to: SimulatedNode, type: TypeInfo): unknown
  admit(node: SimulatedNode, from: SimulatedNode, type: TypeInfo): unknown
}

/** The socket rules that a run has broken, whether or not it enforces them. */
export class Refusals {
  /** The first message for each rule and type. */
  readonly found: Refusal[] = []
  /** Whether to compare each message with its decoded copy, which takes longer than simulating it. */
  checksContents = false
  private readonly rules: Rules

  constructor(rules: Rules) {
    this.rules = rules
  }

  record(rule: SocketRule, from: SimulatedNode, to: NodeId, type: string, detail?: string): void {
    if (this.found.some((one) => one.rule === rule && one.type === type)) return
    this.found.push({ reason: REASONS[rule], rule, type, from: from.id, to, detail })
  }

  /** @deprecated Set the world's option `deployment.clientsArePeers`. */
  get clientsArePeers(): boolean {
    return this.rules.reach.clientsArePeers
  }

  set clientsArePeers(arePeers: boolean) {
    this.rules.reach.clientsArePeers = arePeers
  }

  /** @deprecated Use `record`. */
  add(reason: RefusalReason, from: SimulatedNode, to: SimulatedNode, type: TypeInfo, detail?: string): void {
    this.rules.record(reason, from, to, type.name, detail)
  }

  /** @deprecated List the peer in the node's `peers`. */
  introduce(node: SimulatedNode, peer: NodeId): void {
    this.rules.reach.introduceRightly(node, peer)
  }

  /** @deprecated The world checks every message that it delivers. */
  check(from: SimulatedNode, to: SimulatedNode, type: TypeInfo, message: Tagged): void {
    this.rules.checkDeclared(from, to.id, type.name)
    if (!this.rules.govern(from, to)) return
    this.rules.routeDatagram(from, to, type)
    this.rules.admit(to, from, type)
    if (this.checksContents) this.rules.checkContent(from, to, type, message)
  }
}

/** Whether a correct protocol can break this rule now and then, as when it answers a client after a restart. */
export function isTransient({ rule }: Refusal): boolean {
  return rule === 'not open' || rule === 'no address' || rule === 'no connection' || rule === 'wrong address'
}

export function describeRefusal({ reason, rule = reason, type, from, to, detail = '' }: Refusal): string {
  switch (rule) {
    case 'undeclared':
      return `On sockets, ${from} would fail when it sends "${type}". Declare that type in the protocol`
    case 'not open':
      return `On sockets, ${to} would drop "${type}" from the ${detail} ${from}, which is not its peer. Declare that type with open: true`
    case 'no address':
      return `On sockets, ${from} could not send "${type}" to the ${detail} ${to}, which is not its peer and has sent it no datagram. Reply on the transport of the request, and through the node that was asked`
    case 'no connection':
      return `On sockets, ${from} could not send "${type}" to the ${detail} ${to}, which is not its peer and has no stream open to it. Reply on the transport of the request, and through the node that was asked`
    case 'wrong address':
      return `On sockets, "${type}" from ${from} would not reach ${to}, because one has introduced the other at a wrong address`
    case 'unchecked address':
      return `${from} introduces ${to} at ${detail}, which Petrel cannot check. Give the node ${to} its address`
    case 'too large':
      return `"${type}" from ${from} is too large for a ${detail}, and sockets drop it. Split it`
    case 'invalid':
      return `On sockets, "${type}" from ${from} would not reach ${to}: ${detail.replaceAll(/\s+/g, ' ')}`
    case 'node name':
      return `On sockets, a node would not start: ${detail}`
    case 'stripped':
      return `On sockets, "${type}" would arrive without its field "${detail}". Add the field to its schema`
    case 'changed':
      return `On sockets, "${type}" would arrive with another value or class in its field "${detail}". Send what its schema returns, and a Uint8Array instead of a Buffer`
  }
}
