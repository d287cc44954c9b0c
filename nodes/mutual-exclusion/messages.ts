import { z } from 'zod'
import type { NodeId } from '../../sim/machine/machine.ts'
import { protocol, type Protocol, type Schema } from '../../sim/machine/protocol.ts'

/** A fencing token, which identifies one acquisition of the lock. Tokens are ordered by number, then by holder. */
export interface Token {
  readonly number: number
  readonly holder: NodeId
}

/** Requests permission to enter the critical section. */
interface Request {
  readonly type: 'Request'
  readonly number: number
}

/** Grants permission to enter the critical section. */
interface Reply {
  readonly type: 'Reply'
  /** The number of the request being granted. */
  readonly number: number
}

export type LockMessage = Request | Reply

/** A client's request to add `id` to the register. */
interface Add {
  readonly type: 'Add'
  readonly id: number
}

interface Added {
  readonly type: 'Added'
  readonly id: number
}

/** The lock holder's request to read the register. The reply is `Contents`. */
interface Read {
  readonly type: 'Read'
  readonly token: Token
}

interface Contents {
  readonly type: 'Contents'
  readonly token: Token
  readonly items: readonly number[]
}

interface Write {
  readonly type: 'Write'
  readonly token: Token
  readonly items: readonly number[]
}

interface Written {
  readonly type: 'Written'
  readonly token: Token
}

/** Rejects a request because the register has seen a higher token. */
interface Refused {
  readonly type: 'Refused'
  readonly token: Token
}

export type RegisterMessage = Read | Contents | Write | Written | Refused

export type Message = LockMessage | RegisterMessage | Add | Added

type SchemaOf<Type extends Message['type']> = Schema<Extract<Message, { readonly type: Type }>>

const number = z.int().nonnegative()
const token = z.strictObject({ number, holder: z.string().min(1).max(128) })
const items = z.array(number).max(100_000)

const asked = <Type extends 'Request' | 'Reply'>(type: Type): SchemaOf<Type> =>
  z.strictObject({ type: z.literal(type), number }) as unknown as SchemaOf<Type>
const ofClient = <Type extends 'Add' | 'Added'>(type: Type): SchemaOf<Type> =>
  z.strictObject({ type: z.literal(type), id: number }) as unknown as SchemaOf<Type>
const fenced = <Type extends 'Read' | 'Written' | 'Refused'>(type: Type): SchemaOf<Type> =>
  z.strictObject({ type: z.literal(type), token }) as unknown as SchemaOf<Type>
const withItems = <Type extends 'Contents' | 'Write'>(type: Type): SchemaOf<Type> =>
  z.strictObject({ type: z.literal(type), token, items }) as unknown as SchemaOf<Type>

const byNumber = (message: { readonly number: number }): number => message.number
const byToken = (message: { readonly token: Token }): number => message.token.number

export const exclusionProtocol: Protocol<Message> = protocol<Message>({
  Request: { transport: 'datagram', schema: asked('Request'), identity: byNumber },
  Reply: { transport: 'datagram', schema: asked('Reply'), identity: byNumber },
  Add: { transport: 'stream', schema: ofClient('Add'), identity: ({ id }) => id, open: true },
  Added: { transport: 'stream', schema: ofClient('Added'), identity: ({ id }) => id },
  Read: { transport: 'datagram', schema: fenced('Read'), identity: byToken },
  Contents: { transport: 'datagram', schema: withItems('Contents'), identity: byToken },
  Write: { transport: 'datagram', schema: withItems('Write'), identity: byToken },
  Written: { transport: 'datagram', schema: fenced('Written'), identity: byToken },
  Refused: { transport: 'datagram', schema: fenced('Refused'), identity: byToken },
})
