import { precedes, type QueuedEvent } from './queued-event.ts'

/** A binary heap of events, with no limit on their number or time range. */
export class EventHeap {
  first: QueuedEvent | undefined
  readonly events: QueuedEvent[] = []

  add(event: QueuedEvent): void {
    const { events } = this
    let hole = events.push(event) - 1
    while (hole > 0) {
      const parent = (hole - 1) >> 1
      if (!precedes(event, events[parent]!)) break
      events[hole] = events[parent]!
      hole = parent
    }
    events[hole] = event
    if (hole === 0) this.first = event
  }

  removeFirst(): void {
    const { events } = this
    const last = events.pop()!
    const { length } = events
    if (length === 0) {
      this.first = undefined
      return
    }
    let hole = 0
    for (let child = 1; child < length; child = 2 * hole + 1) {
      if (child + 1 < length && precedes(events[child + 1]!, events[child]!)) child++
      if (precedes(last, events[child]!)) break
      events[hole] = events[child]!
      hole = child
    }
    events[hole] = last
    this.first = events[0]
  }
}
