import type { DropReason } from '../../nodes/broker/state/handling.ts'
import type { StoredContent } from '../../nodes/broker/state/state.ts'
import { decodeProperties, encodeProperties } from '../../sim/protocols/amqp/frames.ts'
import type { Properties } from '../../sim/protocols/amqp/methods.ts'
import { encodeValue, type Field, fieldOf, plainTable } from '../../sim/protocols/amqp/values.ts'

/** What AMQP adds to a message. The broker stores it as the message's id, where it does not count towards size limits. */
export interface Envelope {
  readonly properties: Properties
  /** Wall clock time, so that a message keeps ageing while the broker is down. */
  readonly enqueuedAtMs: number
}

export function seal({ properties, enqueuedAtMs }: Envelope): string {
  return `${enqueuedAtMs} ${Buffer.from(encodeProperties(properties)).toString('base64')}`
}

export function envelopeOf({ messageId }: StoredContent): Envelope {
  const [time, encoded] = messageId.split(' ')
  return { enqueuedAtMs: Number(time), properties: decodeProperties(Buffer.from(encoded!, 'base64')) }
}

/** `x-death` has one counted entry for each pair of queue and reason, with the latest first. */
export function withDeath(content: StoredContent, queue: string, reason: DropReason, nowMs: number): StoredContent {
  const { expiration, ...properties } = envelopeOf(content).properties
  const headers = new Map(properties.headers)
  const history = headers.get('x-death')
  const entries = history !== undefined && 'items' in history ? history.items.filter((item) => 'table' in item) : []
  const earlier = entries.find(({ table }) => {
    const entry = plainTable(table)
    return entry['queue'] === queue && entry['reason'] === reason
  })
  const table = new Map<string, Field>(earlier?.table)
  table.set('count', fieldOf(Number(plainTable(table)['count'] ?? 0) + 1))
  if (earlier === undefined) {
    for (const [name, value] of Object.entries({ reason, queue, exchange: content.exchange })) {
      table.set(name, fieldOf(value))
      if (history === undefined) headers.set(`x-first-death-${name}`, fieldOf(value))
    }
    table.set('time', { type: 'T', bytes: encodeValue(8, Math.floor(nowMs / 1000)) })
    table.set('routing-keys', { items: [fieldOf(content.routingKey)] })
    if (expiration !== undefined) table.set('original-expiration', fieldOf(expiration))
  }
  headers.set('x-death', { items: [{ table }, ...entries.filter((entry) => entry !== earlier)] })
  return { ...content, messageId: seal({ properties: { ...properties, headers }, enqueuedAtMs: nowMs }) }
}
