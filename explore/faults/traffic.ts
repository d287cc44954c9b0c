import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import { isTcp, type TraceEvent } from '../../sim/events/trace.ts'

/** What the nodes of a scenario were seen to send, and how long they wait. */
export interface Traffic {
  readonly types: readonly TrafficType[]
  /** The median duration of an operation without faults. */
  readonly operationMs: Millis
  /** The median duration of each timer that a server sets. */
  readonly timeoutsMs: readonly Millis[]
}

export interface TrafficType {
  readonly name: string
  readonly isBetweenServers: boolean
  /** Whether a handler has sent it to several servers at once. */
  readonly isBroadcast: boolean
  /** A node that broadcasts only to the others usually counts itself towards the majority. */
  readonly isSentToSelf: boolean
  /** Whether it is frequent without faults, once the system has started. */
  readonly isRoutine: boolean
}

/** The events of a sample run, with its nodes that faults may affect. */
export interface TrafficSample {
  readonly events: readonly TraceEvent[]
  readonly servers: ReadonlySet<NodeId>
  readonly nodes: ReadonlySet<NodeId>
}

/** Three round trips on the default network, for a scenario without operations. */
const FALLBACK_OPERATION_MS = 30

/** A type that is rarer than this, beside the most frequent one, repairs something even in a run without faults. */
const ROUTINE_SHARE = 0.1

/** Summarises a run without faults and some with faults, in which timeouts fire and recovery messages are sent. */
export function trafficOf(quiet: TrafficSample, faulty: readonly TrafficSample[]): Traffic {
  const samples = [quiet, ...faulty]
  return {
    types: typesOf(samples, listRoutineTypes(quiet)),
    operationMs: median(operationDurationsMs(quiet.events)) ?? FALLBACK_OPERATION_MS,
    timeoutsMs: timeoutsOf(samples),
  }
}

/** The first half of the run is left out, because it has the first election. */
function listRoutineTypes({ events }: TrafficSample): ReadonlySet<string> {
  const deliveries = events.slice(events.length / 2).filter(({ kind }) => kind === 'deliver')
  const counts = new Map<string, number>()
  for (const { label } of deliveries) counts.set(label, (counts.get(label) ?? 0) + 1)
  const minCount = ROUTINE_SHARE * Math.max(...counts.values())
  return new Set([...counts].filter(([, count]) => count >= minCount).map(([label]) => label))
}

function typesOf(samples: readonly TrafficSample[], routine: ReadonlySet<string>): readonly TrafficType[] {
  const types = new Map<string, { -readonly [Field in keyof TrafficType]: TrafficType[Field] }>()
  for (const { events, servers, nodes } of samples) {
    const sentBy = new Map<number, TraceEvent[]>()
    for (const event of events) {
      const { kind, label: name, cause, node = '', peer = '' } = event
      if ((kind !== 'deliver' && kind !== 'drop') || !nodes.has(node) || !nodes.has(peer)) continue
      if (isTcp(event)) continue
      const type = types.get(name) ?? {
        name,
        isBetweenServers: false,
        isBroadcast: false,
        isSentToSelf: false,
        isRoutine: routine.has(name),
      }
      types.set(name, type)
      if (!servers.has(node)) continue
      const siblings = sentBy.get(cause) ?? []
      type.isBetweenServers ||= servers.has(peer)
      type.isSentToSelf ||= node === peer
      type.isBroadcast ||= siblings.some((other) => other.label === name && other.node !== node)
      siblings.push(event)
      sentBy.set(cause, siblings)
    }
  }
  return [...types.values()]
}

function operationDurationsMs(events: readonly TraceEvent[]): readonly Millis[] {
  const invokedUs = new Map(events.filter(({ kind }) => kind === 'invoke').map((one) => [one.operation, one.atUs]))
  return events
    .filter(({ kind }) => kind === 'return')
    .map(({ operation, atUs }) => (atUs - invokedUs.get(operation)!) / 1000)
}

/** Each timer counts once, because heartbeats would otherwise outnumber the timeouts that matter. */
function timeoutsOf(samples: readonly TrafficSample[]): readonly Millis[] {
  const durationsMs = new Map<unknown, Millis[]>()
  for (const { events, servers } of samples) {
    for (const { kind, node, body, cause, atUs } of events) {
      const setBy = events[cause - 1]
      if (kind !== 'timer' || setBy === undefined || !servers.has(node!)) continue
      const name = typeof body === 'string' ? body.replaceAll(/\d+/g, '') : (body as { type?: unknown } | null)?.type
      if (!durationsMs.has(name)) durationsMs.set(name, [])
      durationsMs.get(name)!.push((atUs - setBy.atUs) / 1000)
    }
  }
  return [...durationsMs.values()].map((list) => median(list)!)
}

function median(values: readonly number[]): number | undefined {
  return [...values].sort((a, b) => a - b)[values.length >> 1]
}
