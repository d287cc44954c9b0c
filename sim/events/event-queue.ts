import type { Endpoint } from '../network/endpoint.ts'
import type { Fault } from '../faults/faults.ts'
import type { TypeInfo } from '../network/network.ts'
import { EventHeap } from './event-heap.ts'
import { precedes, type QueuedEvent } from './queued-event.ts'
import { TimingWheel, WHEEL_SPAN_US } from './timing-wheel.ts'

/** The kinds of queued events. */
export const EventKind = {
  deliver: 1,
  timer: 2,
  start: 3,
  synced: 4,
  fault: 5,
  heal: 6,
  calm: 7,
  stream: 8,
  peerUp: 9,
  peerDown: 10,
  resume: 11,
  probe: 12,
  silence: 13,
  connection: 14,
  fileSynced: 15,
  signal: 16,
  graceOver: 17,
  introductionDue: 18,
} as const

/** The node index of events that belong to no node. */
const NOWHERE = -1

/** A node and its current incarnation, which is 0 before its first start. */
interface Incarnation {
  readonly index: number
  readonly incarnation: number
}

interface Armed {
  readonly generation: number
  readonly cause: number
}

/** Added to the sequence number in `hurry`, so that such events precede all others with the same time. */
const HURRIED = -(1 << 30)

/** The sequence numbers that are kept free behind the faults of a plan, for those that are added to it later. */
const RESERVED_FOR_FAULTS = 1 << 20

/** Pending events, ordered by time and then sequence number. Near events are in a timing wheel, the rest in a heap. */
export class EventQueue {
  length = 0
  private soon = new TimingWheel()
  private later = new EventHeap()
  private firstFree: QueuedEvent | undefined
  private nextSequence = 0
  private nextReservedSequence = 0
  /** The latest time of an event that was popped. */
  private reachedUs = 0

  /** All pending events, in no particular order. */
  get waiting(): readonly QueuedEvent[] {
    return [...this.soon.events, ...this.later.events]
  }

  /** The time of the next event, in microseconds; Infinity if there is none. */
  get nextAtUs(): number {
    return Math.min(this.soon.first?.atUs ?? Infinity, this.later.first?.atUs ?? Infinity)
  }

  /** Whether a pending event passes the test. This is quick if the next one does. */
  some(test: (event: QueuedEvent) => boolean): boolean {
    const { first } = this.soon
    return (first !== undefined && test(first)) || this.waiting.some(test)
  }

  /** Whether any event is due at or before `untilUs`. */
  hasDue(untilUs: number): boolean {
    const soon = this.soon.first
    const later = this.later.first
    return (soon !== undefined && soon.atUs <= untilUs) || (later !== undefined && later.atUs <= untilUs)
  }

  push(
    atUs: number,
    kind: number,
    node: number,
    incarnation: number,
    peer: number,
    number: number,
    cause: number,
    body: unknown,
    type?: TypeInfo,
  ): void {
    const event = this.firstFree ?? blankEvent()
    this.firstFree = event.next
    event.kind = kind
    event.node = node
    event.incarnation = incarnation
    event.peer = peer
    event.number = number
    event.cause = cause
    event.body = body
    event.type = type
    event.isDelayed = false
    this.pushAt(atUs, event)
  }

  /** Schedules a start, which is ignored if the node has been started by then. */
  pushStart(atUs: number, { index, incarnation }: Incarnation, cause: number, request?: unknown): void {
    this.push(atUs, EventKind.start, index, incarnation, 0, 0, cause, request)
  }

  /** Schedules the completion of a sync. */
  pushSynced(atUs: number, { index, incarnation }: Incarnation, cause: number): void {
    this.push(atUs, EventKind.synced, index, incarnation, 0, 0, cause, undefined)
  }

  /** Schedules a timer event, which is ignored if the timer's generation has changed by then. */
  pushTimer(atUs: number, { index, incarnation }: Incarnation, timer: Armed): void {
    this.push(atUs, EventKind.timer, index, incarnation, 0, timer.generation, timer.cause, timer)
  }

  /** Schedules the end of a pause. */
  pushResume(atUs: number, { index }: Incarnation, timersLast: boolean): void {
    this.push(atUs, EventKind.resume, index, 0, 0, 0, 0, timersLast)
  }

  pushFault(atUs: number, fault: Fault): void {
    this.push(atUs, EventKind.fault, NOWHERE, 0, 0, 0, 0, fault)
  }

  /** Call when the faults of the plan have been queued. */
  reserveForLateFaults(): void {
    this.nextReservedSequence = this.nextSequence
    this.nextSequence += RESERVED_FOR_FAULTS
  }

  /** Schedules a fault as if it had been queued with those of the plan, so that it wins the same ties as in a replay. */
  pushLateFault(atUs: number, fault: Fault): void {
    const event = blankEvent()
    event.atUs = atUs
    event.sequence = this.nextReservedSequence++
    event.kind = EventKind.fault
    event.node = NOWHERE
    event.body = fault
    this.length++
    // The wheel would put it behind the events with the same time.
    this.later.add(event)
  }

  /** Schedules the end of a fault. */
  pushHeal(atUs: number, fault: Fault): void {
    this.push(atUs, EventKind.heal, NOWHERE, 0, 0, 0, 0, fault)
  }

  pushIntroductionDue(atUs: number, refusal: unknown): void {
    this.push(atUs, EventKind.introductionDue, NOWHERE, 0, 0, 0, 0, refusal)
  }

  pushCalm(atUs: number): void {
    this.push(atUs, EventKind.calm, NOWHERE, 0, 0, 0, 0, undefined)
  }

  /** Schedules an event at `to` that concerns its link from `from`. */
  pushLinkEvent(atUs: number, kind: number, to: Endpoint, from: Endpoint, body: unknown, number = 0): void {
    this.push(atUs, kind, to.index, 0, from.index, number, 0, body)
  }

  /** Schedules an event object. This can also requeue an event that was popped. */
  pushAt(atUs: number, event: QueuedEvent): void {
    // The value is unchanged, but V8 stores a small integer inline instead of boxing it.
    event.atUs = (atUs | 0) === atUs ? atUs | 0 : atUs
    event.sequence = this.nextSequence++
    this.length++
    const aheadUs = atUs - this.reachedUs
    if (!(aheadUs >= 0 && aheadUs < WHEEL_SPAN_US && this.soon.add(event))) this.later.add(event)
  }

  /** Moves a queued event to `atUs`, ahead of other events with that time. */
  hurry(event: QueuedEvent, atUs: number): void {
    const { waiting } = this
    event.atUs = atUs
    event.sequence = HURRIED + this.nextSequence++
    this.soon = new TimingWheel()
    this.later = new EventHeap()
    for (const one of waiting) this.later.add(one)
  }

  /** The next event; the queue must not be empty. */
  pop(): QueuedEvent {
    let event = this.soon.first
    const later = this.later.first
    if (event !== undefined && (later === undefined || precedes(event, later))) this.soon.removeFirst()
    else {
      event = later!
      this.later.removeFirst()
    }
    this.length--
    if (event.atUs > this.reachedUs) this.reachedUs = event.atUs
    return event
  }

  /** Returns a popped event to the free list. */
  free(event: QueuedEvent): void {
    event.body = undefined
    event.next = this.firstFree
    this.firstFree = event
  }
}

function blankEvent(): QueuedEvent {
  return {
    atUs: 0,
    sequence: 0,
    kind: 0,
    node: 0,
    incarnation: 0,
    peer: 0,
    number: 0,
    cause: 0,
    body: undefined,
    type: undefined,
    isDelayed: false,
    next: undefined,
  }
}
