import type { Confirm, Deliver, Delivered, Published } from '../../../nodes/broker/messages.ts'
import type { TestClient } from './stage.ts'

export interface Received extends Delivered {
  readonly consumer: string
  readonly tag: number
}

/** A small message with defaults for the omitted fields. */
export function published(message: Partial<Published>): Published {
  return { exchange: '', routingKey: '', messageId: 'm', body: Uint8Array.of(1), ...message }
}

export function receivedBy({ heard }: TestClient): readonly Received[] {
  return heard
    .filter((message): message is Deliver => message.type === 'basic.deliver')
    .flatMap(({ consumer, first, messages }) =>
      messages.map((message, place) => ({ ...message, consumer, tag: first + place })),
    )
}

export function idsOf(client: TestClient): readonly string[] {
  return receivedBy(client).map(({ messageId }) => messageId)
}

export function tagOf(client: TestClient, id: string): number {
  return receivedBy(client).find(({ messageId }) => messageId === id)!.tag
}

/** Merges all confirms that a client has received. */
export function confirmsOf({ heard }: TestClient): Confirm {
  const confirms = heard.filter((message): message is Confirm => message.type === 'basic.confirm')
  return {
    type: 'basic.confirm',
    connection: 0,
    acked: confirms.flatMap(({ acked }) => acked),
    nacked: confirms.flatMap(({ nacked }) => nacked),
  }
}
