import { z } from 'zod'
import { protocol, type Protocol, type Schema } from '../../sim/machine/protocol.ts'
import type { Change, Document } from './document.ts'

/** A client's change, which any replica accepts. */
interface Request {
  readonly type: 'Request'
  readonly id: number
  readonly change: Change
}

interface Done {
  readonly type: 'Done'
  readonly id: number
}

/** A replica's full state, gossiped to another replica. */
interface Merge {
  readonly type: 'Merge'
  readonly number: number
  readonly document: Document
}

export type Message = Request | Done | Merge

const natural = z.int().nonnegative()
const name = z.string().max(128)
const change = z.discriminatedUnion('action', [
  z.strictObject({ action: z.literal('like'), by: z.int() }),
  z.strictObject({ action: z.literal('rename'), title: name }),
  z.strictObject({ action: z.literal('tag'), tag: name }),
  z.strictObject({ action: z.literal('untag'), tag: name }),
])
const clock = z.map(name, natural)
const dots = z.array(z.strictObject({ actor: name, count: natural })).max(1_000)
const document = z.strictObject({
  likes: z.strictObject({ up: clock, down: clock }),
  title: z.strictObject({ value: name, time: natural, by: name }),
  tags: z.strictObject({ known: clock, items: z.map(name, dots) }),
})

type SchemaOf<Type extends Message['type']> = Schema<Extract<Message, { readonly type: Type }>>
const request = z.strictObject({ type: z.literal('Request'), id: natural, change }) as unknown as SchemaOf<'Request'>
const done = z.strictObject({ type: z.literal('Done'), id: natural }) as unknown as SchemaOf<'Done'>
const merge = z.strictObject({ type: z.literal('Merge'), number: natural, document }) as unknown as SchemaOf<'Merge'>

export const replicaProtocol: Protocol<Message> = protocol<Message>({
  Request: { transport: 'stream', schema: request, identity: ({ id }) => id, open: true },
  Done: { transport: 'stream', schema: done, identity: ({ id }) => id },
  Merge: { transport: 'datagram', schema: merge, identity: ({ number }) => number },
})
