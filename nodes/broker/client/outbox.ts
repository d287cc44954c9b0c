import { invariant } from '../../../sim/machine/machine.ts'
import { utf8Length } from '../../../sim/encoding/utf8.ts'
import { BATCH_BYTES, MAX_BATCH, MAX_BODY_BYTES, MAX_NAME_BYTES } from '../limits.ts'
import type { Publish, Published } from '../messages.ts'

/** Unconfirmed messages. After a reconnect, all of them are published again in order. */
export interface Outbox {
  /** Messages not yet sent, by `messageId`. */
  waiting: Map<string, Published>
  /** Messages in flight, by sequence number. */
  sent: Map<number, Published>
  sentBytes: number
  /** Nacked messages waiting for a retry, by `messageId`. */
  refused: Map<string, Published>
  /** The ids and total body size of all unconfirmed messages. */
  readonly ids: Set<string>
  bytes: number
  nextNumber: number
  isBlocked: boolean
}

/** Limits the body bytes in flight, so that a stalled broker is not flooded. */
const WINDOW_BYTES = 8 * 1024 * 1024

export function newOutbox(): Outbox {
  return {
    waiting: new Map(),
    sent: new Map(),
    sentBytes: 0,
    refused: new Map(),
    ids: new Set(),
    bytes: 0,
    nextNumber: 1,
    isBlocked: false,
  }
}

/** Queues messages, skipping any whose id is already unconfirmed. */
export function post(outbox: Outbox, messages: readonly Published[]): void {
  for (const message of messages) {
    checkMessage(message)
    const { messageId, body } = message
    if (outbox.ids.has(messageId)) continue
    outbox.ids.add(messageId)
    outbox.bytes += body.length
    outbox.waiting.set(messageId, { mandatory: true, ...message })
  }
}

function checkMessage({ exchange, routingKey, messageId, body }: Published): void {
  invariant(messageId !== '', 'a message to a broker needs a messageId of its own, by which it is confirmed')
  invariant(
    body.length <= MAX_BODY_BYTES,
    `message ${messageId} has ${body.length} bytes: ${MAX_BODY_BYTES} are allowed`,
  )
  for (const name of [exchange, routingKey, messageId])
    invariant(utf8Length(name) <= MAX_NAME_BYTES, `'${name}' is too long a name: ${MAX_NAME_BYTES} bytes are allowed`)
}

/** Returns the next batch to send, or undefined if there is none, the window is full or the broker is blocking. */
export function nextBatch(outbox: Outbox, connection: number): Publish | undefined {
  if (outbox.isBlocked || outbox.sentBytes >= WINDOW_BYTES || outbox.waiting.size === 0) return undefined
  const first = outbox.nextNumber
  const messages: Published[] = []
  let bytes = 0
  for (const [id, message] of outbox.waiting) {
    if (messages.length > 0 && (bytes + message.body.length > BATCH_BYTES || messages.length === MAX_BATCH)) break
    outbox.waiting.delete(id)
    outbox.sent.set(outbox.nextNumber++, message)
    messages.push(message)
    bytes += message.body.length
  }
  outbox.sentBytes += bytes
  return { type: 'basic.publish', connection, first, messages }
}

/** Removes confirmed or returned messages and returns their ids. Unknown numbers were already returned. */
export function settle(outbox: Outbox, numbers: readonly number[]): readonly string[] {
  const ids: string[] = []
  for (const number of numbers) {
    const message = takeSent(outbox, number)
    if (message === undefined) continue
    outbox.ids.delete(message.messageId)
    outbox.bytes -= message.body.length
    ids.push(message.messageId)
  }
  return ids
}

export function refuse(outbox: Outbox, numbers: readonly number[]): void {
  for (const number of numbers) {
    const message = takeSent(outbox, number)
    if (message !== undefined) outbox.refused.set(message.messageId, message)
  }
}

function takeSent(outbox: Outbox, number: number): Published | undefined {
  const message = outbox.sent.get(number)
  if (message === undefined) return undefined
  outbox.sent.delete(number)
  outbox.sentBytes -= message.body.length
  return message
}

/** Moves nacked messages to the front of the queue. */
export function retryRefused(outbox: Outbox): void {
  outbox.waiting = new Map([...outbox.refused, ...outbox.waiting])
  outbox.refused = new Map()
}

/** Requeues the messages in flight, whose confirms will never arrive. Sequence numbers restart at 1. */
export function connectionLost(outbox: Outbox): void {
  retryRefused(outbox)
  const again = [...outbox.sent.values()].map((message) => [message.messageId, message] as const)
  outbox.waiting = new Map([...again, ...outbox.waiting])
  outbox.sent = new Map()
  outbox.sentBytes = 0
  outbox.nextNumber = 1
  outbox.isBlocked = false
}
