import type { WorldIntervention } from './delivery/forks.ts'
import type { Streams } from './delivery/streams.ts'
import { EventKind, type EventQueue } from './events/event-queue.ts'
import type { FaultNow } from './faults/faults.ts'
import type { NodeId } from './machine/machine.ts'
import type { SimulatedNode } from './node/node.ts'
import type { Processes } from './process/processes.ts'
import type { Timers } from './process/timers.ts'

/** The parts of the world that interventions use. */
export interface InterventionHost {
  readonly nowUs: number
  readonly queue: EventQueue
  readonly streams: Streams
  readonly timers: Timers
  readonly processes: Processes
  readonly faultDriver: { mendLinks(): void }
  readonly hash: { readonly events: number }
  find(id: NodeId): SimulatedNode | undefined
  inject(fault: FaultNow): void
}

/** Applies a manual change. Does nothing if its message, timer or node no longer exists. */
export function intervene(world: InterventionHost, intervention: WorldIntervention): void {
  switch (intervention.kind) {
    case 'deliver':
      deliverNext(world, intervention.message)
      break
    case 'fire-timer': {
      const node = world.find(intervention.node)
      if (node?.up === true) world.timers.fireNow(node, intervention.timer)
      break
    }
    case 'start': {
      const node = world.find(intervention.node)
      if (node !== undefined)
        world.processes.startIfDue(node, node.incarnation, { cause: world.hash.events, disk: 'kept' })
      break
    }
    case 'inject':
      world.inject(intervention.fault)
      break
    case 'mend-links':
      world.faultDriver.mendLinks()
  }
}

/** Delivers a message next. On a stream, the messages ahead of it are delivered too. */
function deliverNext({ queue, streams, nowUs }: InterventionHost, message: number): void {
  // If the message was duplicated, take the copy that is due first.
  const [event] = queue.waiting
    .filter(({ kind, number }) => kind === EventKind.deliver && number === message)
    .sort((one, other) => one.atUs - other.atUs)
  if (event !== undefined) {
    queue.hurry(event, nowUs)
    return
  }
  for (const { pipes } of streams.all) {
    for (const pipe of pipes) {
      const place = pipe.segments.findIndex(({ number }) => number === message)
      if (place < 0) continue
      for (const segment of pipe.segments.slice(0, place + 1)) segment.atUs = nowUs
      streams.wake(pipe, nowUs, pipe.segments[0]!.cause)
    }
  }
}
