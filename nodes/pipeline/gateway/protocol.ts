import { z } from 'zod'
import { mix, mixText } from '../../../sim/encoding/hash.ts'
import { type MessageType, type Protocol, protocol, type Schema } from '../../../sim/machine/protocol.ts'
import { brokerProtocol } from '../../broker/protocol.ts'
import type { PipelineMessage, SessionMessage } from './messages.ts'

type Type = SessionMessage['type']
type Message<Name extends Type> = Extract<SessionMessage, { readonly type: Name }>

/** The maximum encoded size of a batch. A stage's output for it must still fit in a broker message. */
export const MAX_BATCH_BYTES = 2 * 1024 * 1024
const HEADER = 100

const session = z.string().regex(/^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/)
const count = z.int().nonnegative()
const source = z.string().max(40)
const reason = z.string()

const schemas = {
  'session.open': { part: count, isBegun: z.boolean() },
  'session.batch': {
    source,
    batch: count,
    rows: z.instanceof(Uint8Array).refine((rows) => rows.length <= MAX_BATCH_BYTES),
  },
  'session.leave': { hasAnswers: z.boolean() },
  'session.opened': {},
  'session.refused': { reason },
  'session.taken': { source, batch: count },
  'session.answers': { part: count, isLast: z.boolean(), json: z.string() },
  'session.over': { reason },
  'session.inspect': {},
  'session.sent': { sources: z.array(source) },
  'session.status': {
    version: z.string(),
    sessions: count,
    maxSessions: count,
    problems: z.array(reason),
    queues: z.array(z.strictObject({ queue: z.string(), messages: count, consumers: count })),
  },
}

function type<Name extends Type>(
  name: Name,
  rest: Pick<MessageType<Message<Name>>, 'sizeBytes'> & { readonly number?: (message: Message<Name>) => number } = {},
): MessageType<Message<Name>> {
  const { number = () => 0, sizeBytes = () => HEADER } = rest
  const schema = z.strictObject({ type: z.literal(name), session, ...schemas[name] }) as unknown as Schema<
    Message<Name>
  >
  const identity = (message: Message<Name>): number => mix(mixText(0, message.session), number(message))
  // Open, because clients are not configured peers.
  return { transport: 'stream', open: true, schema, identity, sizeBytes }
}

export const pipelineProtocol: Protocol<PipelineMessage> = protocol<PipelineMessage>({
  ...brokerProtocol,
  'session.open': type('session.open', { number: ({ part }) => part }),
  'session.batch': type('session.batch', {
    number: (message) => mixText(message.batch, message.source),
    sizeBytes: ({ rows }) => HEADER + rows.length,
  }),
  'session.leave': type('session.leave'),
  'session.opened': type('session.opened'),
  'session.refused': type('session.refused'),
  'session.taken': type('session.taken', { number: (message) => mixText(message.batch, message.source) }),
  'session.answers': type('session.answers', {
    number: ({ part }) => part,
    sizeBytes: ({ json }) => HEADER + json.length,
  }),
  'session.over': type('session.over'),
  'session.inspect': type('session.inspect'),
  'session.sent': type('session.sent'),
  'session.status': type('session.status'),
})
