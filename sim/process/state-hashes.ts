import { hashPlain } from '../encoding/hash.ts'
import { orTooDeep } from '../encoding/nesting.ts'
import type { TraceHash } from '../events/run-record.ts'
import type { SimulatedNode } from '../node/node.ts'

/** Hashing this many values costs less than a usual event. */
const VALUES_PER_EVENT = 100
/** Hashing this many characters or bytes costs about as much as one other value. */
const BYTES_PER_VALUE = 8

/** A large state is hashed after only some of its events, so that an event's cost does not grow with it. */
export interface StateSampling {
  /** The first and the last number of the events after which every state is hashed all the same. */
  readonly exactEvents?: readonly [first: number, last: number]
}

/** Adds the states of nodes to the hashes by which two runs are compared. */
export class StateHashes {
  /** Undefined hashes every state. */
  sampling: StateSampling | undefined
  /** The most events that have passed between a change of a state and the next hash of it. */
  longestLagEvents = 0
  /** The number of events to skip before a node's state is hashed again, by the node's index. */
  private readonly eventsToSkip: number[] = []
  /** The number of the first event that a node's last hash does not cover, by the node's index. */
  private readonly firstSkipped: (number | undefined)[] = []

  add(node: SimulatedNode, hash: TraceHash): void {
    const { sampling } = this
    if (sampling === undefined) return addState(node, hash)
    const [firstExact, lastExact] = sampling.exactEvents ?? [0, 0]
    const isExact = hash.events >= firstExact && hash.events <= lastExact
    const eventsToSkip = this.eventsToSkip[node.index] ?? 0
    if (isExact) this.addSample(node, hash)
    else if (eventsToSkip > 0) {
      this.eventsToSkip[node.index] = eventsToSkip - 1
      this.firstSkipped[node.index] ??= hash.events
    } else {
      this.addSample(node, hash)
      this.eventsToSkip[node.index] = Math.floor(countValues(node.state) / VALUES_PER_EVENT)
    }
  }

  /** Call this at the end of a run, because the sampling may have skipped the last events of a node. */
  addFinal(nodes: readonly SimulatedNode[], hash: TraceHash): void {
    for (const node of nodes) if (this.firstSkipped[node.index] !== undefined) this.addSample(node, hash)
  }

  private addSample(node: SimulatedNode, hash: TraceHash): void {
    addState(node, hash)
    const lagEvents = hash.events - (this.firstSkipped[node.index] ?? hash.events)
    this.longestLagEvents = Math.max(this.longestLagEvents, lagEvents)
    this.firstSkipped[node.index] = undefined
  }
}

function addState(node: SimulatedNode, hash: TraceHash): void {
  try {
    hash.addContent(hashPlain(node.state as object, 0))
  } catch (error) {
    throw orTooDeep(error, node.state, `the state of ${node.id}`)
  }
}

function countValues(value: unknown): number {
  if (typeof value === 'string') return 1 + value.length / BYTES_PER_VALUE
  if (typeof value !== 'object' || value === null) return 1
  if (ArrayBuffer.isView(value)) return 1 + value.byteLength / BYTES_PER_VALUE
  const isCollection = Array.isArray(value) || value instanceof Map || value instanceof Set
  let count = 1
  for (const item of isCollection ? value : Object.values(value)) count += countValues(item)
  return count
}
