import { z } from 'zod'
import { protocol, type Protocol, type Schema } from '../../sim/machine/protocol.ts'

/** A client's request to the front end. */
interface Request {
  readonly type: 'Request'
  readonly id: number
}

interface Response {
  readonly type: 'Response'
  readonly id: number
  /** False if no back end replied in time. */
  readonly isServed: boolean
}

/** The front end's request to a back end. */
interface Query {
  readonly type: 'Query'
  readonly id: number
}

interface Answer {
  readonly type: 'Answer'
  readonly id: number
}

export type Message = Request | Response | Query | Answer

const id = z.int().nonnegative()
const plain = <Type extends 'Request' | 'Query' | 'Answer'>(type: Type): Schema<Extract<Message, { type: Type }>> =>
  z.strictObject({ type: z.literal(type), id }) as unknown as Schema<Extract<Message, { type: Type }>>
const response = z.strictObject({
  type: z.literal('Response'),
  id,
  isServed: z.boolean(),
}) as unknown as Schema<Response>

const byId = (message: { readonly id: number }): number => message.id

export const frontEndProtocol: Protocol<Message> = protocol<Message>({
  Request: { transport: 'stream', schema: plain('Request'), identity: byId, open: true },
  Response: { transport: 'stream', schema: response, identity: byId },
  Query: { transport: 'datagram', schema: plain('Query'), identity: byId },
  Answer: { transport: 'datagram', schema: plain('Answer'), identity: byId },
})
