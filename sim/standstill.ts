import { EventKind } from './events/event-queue.ts'
import type { QueuedEvent } from './events/queued-event.ts'
import type { Tagged } from './machine/machine.ts'
import type { ArmedTimer, SimulatedNode } from './node/node.ts'
import { Parcel } from './delivery/parcel.ts'

/** More events than this at one instant of virtual time count as a livelock. */
export const MOST_EVENTS_AT_ONCE = 200_000

export interface StandstillHost {
  readonly processes: { stop(node: SimulatedNode, reason: string): void }
  readonly observe: ((node: SimulatedNode) => void) | undefined
  finding(property: string, summary: string, node: SimulatedNode): void
}

/** Reports a livelock that keeps virtual time from advancing, and stops the node. */
export function endStandstill(host: StandstillHost, node: SimulatedNode, last: QueuedEvent): void {
  const words = `time stands still: ${MOST_EVENTS_AT_ONCE} events at one moment, the last of them ${describeEvent(last)}`
  host.finding('time goes on', words, node)
  node.ended = true
  host.processes.stop(node, words)
  host.observe?.(node)
}

function describeEvent({ kind, body }: QueuedEvent): string {
  if (kind === EventKind.timer) return `the timer ${(body as ArmedTimer).key}`
  if (kind !== EventKind.deliver) return kind === EventKind.start ? 'a start' : 'of a stream or a disk'
  const sent = body as Tagged | Parcel
  return `the message ${sent instanceof Parcel ? sent.message.type : sent.type}`
}
