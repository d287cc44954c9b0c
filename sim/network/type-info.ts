import { hashPlain } from '../encoding/hash.ts'
import { Sizes } from '../encoding/size.ts'
import type { Tagged } from '../machine/machine.ts'
import type { MessageType, Transport } from '../machine/protocol.ts'
import { mixText } from '../random/mix.ts'

/** What a message type is to the network, looked up once a message. */
export interface TypeInfo {
  readonly name: string
  readonly number: number
  readonly key: number
  readonly transport: Transport
  readonly identity: (message: Tagged) => number
  readonly sizes: Sizes
  /** How many were said. */
  said: number
}

export function typeInfo(name: string, number: number, declared: MessageType<Tagged>): TypeInfo {
  return {
    name,
    number,
    key: mixText(1, name),
    transport: declared.transport,
    identity: declared.identity ?? hashOf,
    sizes: new Sizes(declared.sizeBytes),
    said: 0,
  }
}

/** The identity of a message whose type declares none. */
export function hashOf(message: Tagged): number {
  return hashPlain(message, 0)
}
