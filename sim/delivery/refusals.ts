import { decodeMessage } from '../encoding/wire.ts'
import { encodePlain } from '../encoding/encoding.ts'
import type { NodeId, PlainData, Tagged } from '../machine/machine.ts'
import type { Protocol } from '../machine/protocol.ts'
import type { TypeInfo } from '../network/type-info.ts'
import type { SimulatedNode } from '../node/node.ts'

export type RefusalReason = 'undeclared' | 'not open' | 'no address' | 'too large' | 'invalid' | 'stripped'

/** A message that would not arrive as it was sent if the machines ran on sockets. */
export interface Refusal {
  readonly reason: RefusalReason
  readonly type: string
  readonly from: NodeId
  readonly to: NodeId
  /** The error of the encoder or the schema, or the stripped field. */
  readonly detail?: string | undefined
}

/** Applies the runtime's rules to simulated messages, without changing what happens to them. */
export class Refusals {
  /** The first message for each reason and type. */
  readonly found: Refusal[] = []
  /** Whether to encode and validate messages too, which takes longer than simulating them. */
  checksContents = false
  clientsArePeers = false
  private readonly protocol: Protocol
  /** For each node, by index: the clients that it has introduced, and those that have sent it a message. */
  private readonly introduced: (Set<NodeId> | undefined)[] = []
  private readonly contactedBy: (Set<NodeId> | undefined)[] = []

  constructor(protocol: Protocol) {
    this.protocol = protocol
  }

  introduce(node: SimulatedNode, peer: NodeId): void {
    ;(this.introduced[node.index] ??= new Set()).add(peer)
  }

  check(from: SimulatedNode, to: SimulatedNode, type: TypeInfo, message: Tagged): void {
    if (type.said === 1 && !Object.hasOwn(this.protocol, type.name)) this.add('undeclared', from, to, type)
    if (from === to) return
    if ((from.role === 'client' || to.role === 'client') && !this.clientsArePeers) this.checkClient(from, to, type)
    if (this.checksContents) this.checkContent(from, to, type, message)
  }

  add(reason: RefusalReason, from: SimulatedNode, to: SimulatedNode, { name }: TypeInfo, detail?: string): void {
    // A program brings its own sockets, so the runtime's rules do not apply to it.
    if (from.machine?.onKernel !== undefined) return
    // A catch-all protocol, such as Maelstrom's, is not meant for this runtime.
    if ('*' in this.protocol || this.found.some((one) => one.reason === reason && one.type === name)) return
    this.found.push({ reason, type: name, from: from.id, to: to.id, detail })
  }

  private checkClient(from: SimulatedNode, to: SimulatedNode, type: TypeInfo): void {
    if (from.role === 'client') {
      ;(this.contactedBy[to.index] ??= new Set()).add(from.id)
      if (type.isOpen !== true && this.introduced[to.index]?.has(from.id) !== true) this.add('not open', from, to, type)
    }
    if (to.role !== 'client' || this.contactedBy[from.index]?.has(to.id) === true) return
    if (this.introduced[from.index]?.has(to.id) !== true) this.add('no address', from, to, type)
  }

  private checkContent(from: SimulatedNode, to: SimulatedNode, type: TypeInfo, message: Tagged): void {
    const protocol = (to.upgraded ? to.spec.upgradedProtocol : to.spec.protocol) ?? this.protocol
    try {
      const decoded = decodeMessage(encodePlain(message as unknown as PlainData), (name) => protocol[name]?.schema)
      if (!decoded.ok) return this.add('invalid', from, to, type, decoded.reason)
      const stripped = Object.entries(message).find(
        ([field, value]) => value !== undefined && !(field in decoded.message),
      )
      if (stripped !== undefined) this.add('stripped', from, to, type, stripped[0])
    } catch (error) {
      this.add('invalid', from, to, type, String(error))
    }
  }
}

export function describeRefusal({ reason, type, from, to, detail = '' }: Refusal): string {
  switch (reason) {
    case 'undeclared':
      return `On sockets, ${from} would fail when it sends "${type}". Declare that type in the protocol`
    case 'not open':
      return `On sockets, ${to} would drop "${type}" from the client ${from}. Declare that type with open: true`
    case 'no address':
      return `On sockets, ${from} could not send "${type}" to the client ${to}, which has not contacted it. Reply through the node that the client asked, or set real: { clientsArePeers: true } if clients have fixed addresses`
    case 'too large':
      return `"${type}" from ${from} is too large for a ${detail}, and is dropped in simulation and on sockets. Split it`
    case 'invalid':
      return `On sockets, "${type}" from ${from} would not reach ${to}: ${detail.replaceAll(/\s+/g, ' ')}`
    case 'stripped':
      return `On sockets, "${type}" would arrive without its field "${detail}". Add the field to its schema`
  }
}
