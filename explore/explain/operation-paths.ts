import type { History, Operation } from '../../checks/history.ts'
import { samePlain } from '../../checks/plain.ts'
import { isTcp, type TraceEvent } from '../../sim/events/trace.ts'
import { isRecord } from '../../sim/machine/records.ts'

/** Follows operations through the messages of state machines. Bytes on TCP cannot be followed. */
export class OperationPaths {
  readonly events: readonly TraceEvent[]
  readonly clients: ReadonlySet<string | undefined>
  private readonly history: History
  private readonly deliveries: readonly TraceEvent[]

  /** `events` must be the whole trace, so that an event's number gives its index. */
  constructor(events: readonly TraceEvent[], history: History) {
    this.events = events
    this.history = history
    this.clients = new Set(events.filter(({ kind }) => kind === 'invoke').map(({ node }) => node))
    this.deliveries = events.filter((event) => event.kind === 'deliver' && !isTcp(event))
  }

  /** The arrivals of the messages that the client sent during the operation, and that contain its input. */
  listRequests(operation: Operation): readonly TraceEvent[] {
    const invoke = this.event(operation.invokedAtEvent)
    if (invoke === undefined) return []
    const end = this.events.find(({ kind, operation: id }) => kind === 'return' && id === operation.id)
    const isDuring = ({ cause }: TraceEvent): boolean => cause >= invoke.number && cause < (end?.number ?? Infinity)
    const sent = this.deliveries.filter((event) => event.peer === invoke.node && isDuring(event))
    return sent.filter(({ body }) => contains(body, operation.input) || this.hasOwnValue(body, operation))
  }

  /** The operation's requests, and the arrivals of the messages with its input that they led to, such as a proxy's. */
  listHops(operation: Operation): readonly TraceEvent[] {
    const requests = new Set(this.listRequests(operation))
    const isForward = (event: TraceEvent): boolean =>
      contains(event.body, operation.input) && this.listCauses(event, operation).some((cause) => requests.has(cause))
    return this.since(operation).filter((event) => requests.has(event) || isForward(event))
  }

  /** The hops at which a node stored the request. Those that follow from one of them only copy it. */
  listStores(operation: Operation): readonly TraceEvent[] {
    const writes = new Set(this.listHops(operation).filter(({ wrote }) => wrote === true))
    return [...writes].filter((write) => !this.listCauses(write, operation).some((cause) => writes.has(cause)))
  }

  /**
   * The event in which the operation's result was decided: where the request was first stored or last passed on to. If
   * that is the node that replied, it is the sending of the reply.
   */
  findDecision(operation: Operation): TraceEvent | undefined {
    const [reply, ...earlier] = this.listReplyChain(operation)
    if (reply === undefined) return undefined
    const hops = earlier.filter(({ body }) => contains(body, operation.input)).reverse()
    const firstStore = hops.findIndex(({ wrote }) => wrote === true)
    const passedTo = firstStore < 0 ? hops.at(-1) : hops[firstStore]
    return passedTo === undefined || passedTo.node === reply.peer ? this.event(reply.cause) : passedTo
  }

  /** Whether news of the first event can have reached the second through messages between servers. */
  hasReached(origin: TraceEvent, target: TraceEvent): boolean {
    const informedSince = new Map([[origin.node, origin.number]])
    for (const { node, peer, cause, number } of this.deliveries) {
      const isNews = cause >= (informedSince.get(peer) ?? Infinity) && number <= target.number
      if (isNews && !this.clients.has(node) && !informedSince.has(node)) informedSince.set(node, number)
    }
    return informedSince.has(target.node)
  }

  /** The arrivals of all messages that certainly contain the operation, including those between servers. */
  listCarriers(operation: Operation): readonly TraceEvent[] {
    const requests = this.listHops(operation)
    const isUnique = !this.history.some((other) => other !== operation && samePlain(other.input, operation.input))
    const carries = ({ body }: TraceEvent): boolean =>
      (isUnique && contains(body, operation.input)) || this.hasOwnValue(body, operation)
    return this.since(operation).filter((event) => requests.includes(event) || carries(event))
  }

  /** The arrivals of the messages that may contain the operation, perhaps encoded or as a part of a longer text. */
  listPossibleCarriers(operation: Operation): readonly TraceEvent[] {
    const value = valueOf(operation)
    const mayBeValue = (part: unknown): boolean =>
      ArrayBuffer.isView(part) || (value !== undefined && mayHold(part, value))
    return this.since(operation).filter(({ body }) => contains(body, operation.input) || somePart(body, mayBeValue))
  }

  /** The arrivals that led to the operation's result since it began, latest first. The first is the reply. */
  listReplyChain({ invokedAtEvent = 0, returnedAtEvent }: Operation): readonly TraceEvent[] {
    const chain: TraceEvent[] = []
    let event = this.event(this.event(returnedAtEvent)?.cause)
    if (event?.kind !== 'deliver' || isTcp(event)) return []
    while (event !== undefined && event.number > invokedAtEvent) {
      if (event.kind === 'deliver') chain.push(event)
      event = this.event(event.cause)
    }
    return chain
  }

  /** The causes of an event since the operation began, nearest first. */
  private listCauses(event: TraceEvent, { invokedAtEvent = 0 }: Operation): readonly TraceEvent[] {
    const causes: TraceEvent[] = []
    for (let cause = this.event(event.cause); cause && cause.number > invokedAtEvent; cause = this.event(cause.cause))
      causes.push(cause)
    return causes
  }

  private since({ invokedAtEvent = 0 }: Operation): readonly TraceEvent[] {
    return this.deliveries.filter(({ cause }) => cause >= invokedAtEvent)
  }

  /** Only a string identifies an operation. A number in a message may as well be a term or an index. */
  private hasOwnValue(body: unknown, operation: Operation): boolean {
    const value = valueOf(operation)
    if (typeof value !== 'string' || !contains(body, value)) return false
    return !this.history.some((other) => other !== operation && contains(other.input, value))
  }

  private event(number: number | undefined): TraceEvent | undefined {
    return number === undefined ? undefined : this.events[number - 1]
  }
}

function valueOf({ input }: Operation): unknown {
  return (input as { readonly value?: unknown } | null)?.value
}

function mayHold(part: unknown, value: unknown): boolean {
  return samePlain(part, value) || (typeof part === 'string' && part.includes(String(value)))
}

/** Whether the data has the value as a part. An object may have further fields, such as an id beside an input's. */
export function contains(data: unknown, value: unknown): boolean {
  if (!isRecord(value)) return somePart(data, (part) => samePlain(part, value))
  const fields = Object.entries(value)
  return somePart(data, (part) => isRecord(part) && fields.every(([name, field]) => samePlain(part[name], field)))
}

export function somePart(data: unknown, matches: (part: unknown) => boolean): boolean {
  if (matches(data)) return true
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false
  const parts = data instanceof Map || data instanceof Set ? [...data] : Object.values(data)
  return parts.some((part) => somePart(part, matches))
}
