import type { Tagged } from '../machine/machine.ts'
import { EventKind, type EventQueue } from '../events/event-queue.ts'
import type { Endpoint } from '../network/endpoint.ts'
import type { SimulatedNode } from '../node/node.ts'
import type { Clogs } from './clogs.ts'
import { Parcel } from './parcel.ts'
import type { Streams } from './streams.ts'

/** A message in flight. */
export interface MessageUnderWay {
  /** Its sequence number in sending order. */
  readonly number: number
  /** The number of the event that sent it. */
  readonly cause: number
  readonly from: Endpoint
  readonly to: Endpoint
  readonly message: Tagged
}

/** The parts of the world that can hold in-flight messages. */
export interface MessageHost {
  readonly queue: EventQueue
  readonly nodes: readonly SimulatedNode[]
  readonly streams: Streams
  readonly delivery: { readonly clogs: Clogs }
}

/** All in-flight messages, in sending order. Messages that still wait for the sender's sync are not included. */
export function messagesUnderWay({ queue, nodes, streams, delivery }: MessageHost): readonly MessageUnderWay[] {
  const found: MessageUnderWay[] = []
  const add = (
    from: Endpoint,
    to: Endpoint,
    body: unknown,
    { number, cause }: { number: number; cause: number },
  ): void =>
    void found.push({ number, cause, from, to, message: body instanceof Parcel ? body.message : (body as Tagged) })
  // Paused nodes hold events outside the queue.
  for (const event of [...queue.waiting, ...nodes.flatMap(({ held }) => held)]) {
    if (event.kind === EventKind.deliver) add(nodes[event.peer]!, nodes[event.node]!, event.body, event)
  }
  for (const datagram of delivery.clogs.all) add(datagram.from, datagram.to, datagram.body, datagram)
  for (const { pipes, ends } of streams.all) {
    for (const { from, to, segments } of pipes) for (const segment of segments) add(from, to, segment.body, segment)
    for (const { node, peer, kept } of ends) for (const segment of kept) add(node, peer, segment.body, segment)
  }
  return found.sort((a, b) => a.number - b.number)
}
