import { z } from 'zod'
import type { NodeId } from '../../sim/machine/machine.ts'
import { protocol, type Protocol, type Schema } from '../../sim/machine/protocol.ts'

/** A transfer's effect on one account. A negative amount is a withdrawal. */
export interface Posting {
  /** The participant that keeps the account. */
  readonly node: NodeId
  readonly account: string
  readonly amount: number
}

/** A client's transfer request. Its unique id is also the transaction id. */
interface Transfer {
  readonly type: 'Transfer'
  readonly id: number
  /** At most one posting per participant. */
  readonly postings: readonly Posting[]
}

interface Transferred {
  readonly type: 'Transferred'
  readonly id: number
  readonly committed: boolean
}

/** Phase one: asks a participant to promise that it can commit, even after a crash. */
interface Prepare {
  readonly type: 'Prepare'
  readonly id: number
  readonly account: string
  readonly amount: number
}

interface Vote {
  readonly type: 'Vote'
  readonly id: number
  readonly yes: boolean
}

/** Phase two: announces the transaction's outcome. */
interface Decision {
  readonly type: 'Decision'
  readonly id: number
  readonly committed: boolean
}

/** Acknowledges a commit. The participant will never ask about the transaction again. */
interface Done {
  readonly type: 'Done'
  readonly id: number
}

/** Sent by a participant that has voted yes, to ask for the outcome. */
interface Inquiry {
  readonly type: 'Inquiry'
  readonly id: number
}

export type Message = Transfer | Transferred | Prepare | Vote | Decision | Done | Inquiry

type Schemas = { readonly [Type in Message['type']]: Schema<Extract<Message, { readonly type: Type }>> }

const id = z.int().nonnegative()
const name = z.string().min(1).max(128)
const amount = z.int()
const posting = z.strictObject({ node: name, account: name, amount })

const schemas: Schemas = {
  Transfer: z.strictObject({ type: z.literal('Transfer'), id, postings: z.array(posting).min(1).max(100) }),
  Transferred: z.strictObject({ type: z.literal('Transferred'), id, committed: z.boolean() }),
  Prepare: z.strictObject({ type: z.literal('Prepare'), id, account: name, amount }),
  Vote: z.strictObject({ type: z.literal('Vote'), id, yes: z.boolean() }),
  Decision: z.strictObject({ type: z.literal('Decision'), id, committed: z.boolean() }),
  Done: z.strictObject({ type: z.literal('Done'), id }),
  Inquiry: z.strictObject({ type: z.literal('Inquiry'), id }),
}

const identity = (message: Message): number => message.id

/** Uses streams, because the handlers assume that the network does not duplicate messages. */
export const commitProtocol: Protocol<Message> = protocol<Message>({
  Transfer: { transport: 'stream', schema: schemas.Transfer, identity, open: true },
  Transferred: { transport: 'stream', schema: schemas.Transferred, identity },
  Prepare: { transport: 'stream', schema: schemas.Prepare, identity },
  Vote: { transport: 'stream', schema: schemas.Vote, identity },
  Decision: { transport: 'stream', schema: schemas.Decision, identity },
  Done: { transport: 'stream', schema: schemas.Done, identity },
  Inquiry: { transport: 'stream', schema: schemas.Inquiry, identity },
})
