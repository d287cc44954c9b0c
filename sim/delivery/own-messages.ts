import { EventKind } from '../events/event-queue.ts'
import type { Tagged } from '../machine/machine.ts'
import type { SimulatedNode } from '../node/node.ts'
import { BURST_EVENTS } from '../sockets/burst.ts'
import type { DeliveryHost } from './delivery-host.ts'
import type { Parcel } from './parcel.ts'

/** The time that a burst of events takes, so that a node which keeps sending to itself does not stop the clock. */
const BURST_US = 1_000

/**
 * The datagrams and stream messages that a node sends to itself. A real node queues them in
 * order, so no fault or size limit applies.
 */
export class OwnMessages {
  private readonly host: DeliveryHost
  /** The arrival time of each node's latest message to itself, by node index. */
  private readonly lastArrivalUs: number[] = []
  /** The incarnation of each node that has got `up` for its stream to itself, by node index. */
  private readonly announcedTo: number[] = []

  constructor(host: DeliveryHost) {
    this.host = host
  }

  send({ index, incarnation }: SimulatedNode, message: Tagged | Parcel, number: number, cause: number): void {
    const { nowUs, eventsNow, queue } = this.host
    const atUs = Math.max(this.lastArrivalUs[index] ?? 0, nowUs + (eventsNow < BURST_EVENTS ? 0 : BURST_US))
    this.lastArrivalUs[index] = atUs
    queue.push(atUs, EventKind.deliver, index, incarnation, index, number, cause, message)
  }

  /** Reports `up` before a process gets its first stream message. Returns whether the process has survived that. */
  announceStream(node: SimulatedNode): boolean {
    if (this.announcedTo[node.index] === node.incarnation) return true
    this.announcedTo[node.index] = node.incarnation
    this.host.handlers.peerChanged(node, node, 'up')
    return node.up
  }
}
