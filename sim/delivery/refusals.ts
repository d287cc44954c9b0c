import type { NodeId } from '../machine/machine.ts'

export type SocketRule =
  | 'undeclared'
  | 'not open'
  | 'no address'
  | 'no connection'
  | 'wrong address'
  | 'too large'
  | 'invalid'
  | 'stripped'
  | 'changed'

/** A message that would not arrive as it was sent if the machines ran on sockets. */
export interface Refusal {
  readonly rule: SocketRule
  /** The type of the message. */
  readonly type: string
  readonly from: NodeId
  readonly to: NodeId
  /** The error of the encoder or the schema, the field or the transport. */
  readonly detail?: string | undefined
}

/** The property that fails if a message is refused, and no fault explains that. */
export const SOCKETS_PROPERTY = 'sockets carry every message'

/** Whether a correct protocol can break this rule now and then, as when it answers a client after a restart. */
export function isTransient({ rule }: Refusal): boolean {
  return rule === 'not open' || rule === 'no address' || rule === 'no connection' || rule === 'wrong address'
}

export function describeRefusal({ rule, type, from, to, detail = '' }: Refusal): string {
  switch (rule) {
    case 'undeclared':
      return `On sockets, ${from} would fail when it sends "${type}". Declare that type in the protocol`
    case 'not open':
      return `On sockets, ${to} would drop "${type}" from the ${detail} ${from}, which is not its peer. Declare that type with open: true, or introduce the sender`
    case 'no address':
      return `On sockets, ${from} could not send "${type}" to the ${detail} ${to}, which is not its peer and has sent it no datagram. Reply on the transport of the request, and through the node that was asked`
    case 'no connection':
      return `On sockets, ${from} could not send "${type}" to the ${detail} ${to}, which is not its peer and has no stream open to it. Reply on the transport of the request, and through the node that was asked`
    case 'wrong address':
      return `On sockets, "${type}" from ${from} would not reach ${to}, because one has introduced the other at a wrong address. Correct that address`
    case 'too large':
      return `"${type}" from ${from} is too large for a ${detail}, and sockets drop it. Split it`
    case 'invalid':
      return `On sockets, "${type}" from ${from} would not reach ${to}: ${detail.replaceAll(/\s+/g, ' ')}. Send plain data that its schema accepts`
    case 'stripped':
      return `On sockets, "${type}" would arrive without its field "${detail}". Add the field to its schema`
    case 'changed':
      return `On sockets, "${type}" would arrive with another value or class in its field "${detail}". Send what its schema returns, and a Uint8Array instead of a Buffer`
  }
}
