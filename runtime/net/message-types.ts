import { crc32 } from 'node:zlib'
import type { Tagged } from '../../sim/machine/machine.ts'
import type { Protocol, Schema, Transport } from '../../sim/machine/protocol.ts'

export interface WireType {
  readonly transport: Transport
  readonly schema: Schema<Tagged> | undefined
  readonly isOpen: boolean
}

const REFUSED: Schema<never> = {
  safeParse: () => ({ success: false, error: { message: 'a type that this node does not take' } }),
}

/** A protocol as the edge of a node uses it: what may come in, how, and from whom. */
export class MessageTypes {
  /** Of the names and transports of all types. */
  readonly hash: number
  private readonly types: ReadonlyMap<string, WireType>

  /** The messages of services are left out of the hash, which the first release requires to match. */
  constructor(protocol: Protocol, ofServices: Protocol = {}) {
    const entries = Object.entries({ ...protocol, ...ofServices }).map(
      ([name, { transport, schema, open }]) => [name, { transport, schema, isOpen: open === true }] as const,
    )
    this.types = new Map(entries)
    const words = Object.entries(protocol)
      .map(([name, { transport }]) => `${name} ${transport}`)
      .sort()
    this.hash = crc32(words.join('\n'))
  }

  /** Undefined where the protocol has no such type. */
  find(name: string): WireType | undefined {
    return this.types.get(name)
  }

  /** What validates a message that came by this transport; what refuses it where none may come that way. */
  schemaFor(
    transport: Transport,
    isPeer: boolean,
    carriesDatagrams = false,
  ): (name: string) => Schema<Tagged> | undefined {
    return (name) => {
      const type = this.types.get(name)
      if (type === undefined) return REFUSED
      const isCarried = type.transport === transport || (carriesDatagrams && type.transport === 'datagram')
      if (!isCarried || !(isPeer || type.isOpen)) return REFUSED
      return type.schema
    }
  }
}
