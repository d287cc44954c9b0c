import type { NodeId } from '../../sim/machine/machine.ts'
import { messagesUnderWay } from '../../sim/delivery/under-way.ts'
import type { TraceEvent, TraceKind } from '../../sim/events/trace.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import { Follower, type SentData } from './edits.ts'
import { Bytes, DeltaLog } from './delta-log.ts'
import { type NodeRecord, Segment } from './segment.ts'

/** Events that can pause or disconnect any node. */
const OF_ALL: ReadonlySet<TraceKind> = new Set(['fault', 'heal', 'calm'])

/** Captures a segment of a run, starting at the world's current event. */
export class StateCapture {
  private readonly world: World
  private readonly from: number
  private readonly past: readonly TraceEvent[]
  private readonly events: TraceEvent[] = []
  private readonly store = new Bytes()
  private readonly follower: Follower
  private readonly logs: DeltaLog[] = []
  private cutOff: readonly (readonly NodeId[])[] = []

  constructor(world: World, past: readonly TraceEvent[], sent: SentData) {
    this.world = world
    this.follower = new Follower(sent)
    this.from = world.hash.events
    this.past = past
    this.captureAll(this.from)
  }

  happened(latest: readonly TraceEvent[]): void {
    for (const event of latest) this.events.push(event)
    const now = latest.at(-1)!.number
    if (latest.some(({ kind }) => OF_ALL.has(kind))) {
      this.captureAll(now)
      return
    }
    for (const { kind, node } of latest)
      if (kind === 'crash' || kind === 'synced' || kind === 'sync-failed') this.take(this.world.node(node!), now)
  }

  segment(): Segment {
    const { world, events, past } = this
    const leftOver = messagesUnderWay(world).map(({ number, cause, from, to, message }) => {
      return { number, from: from.id, to: to.id, message, saidAt: cause, ends: undefined }
    })
    const logs = world.nodes.map(({ id, role, index }) => ({ id, role, log: this.logOf(index) }))
    return new Segment(this.from, { events, past, logs, leftOver })
  }

  private captureAll(event: number): void {
    const { nodes, network } = this.world
    this.cutOff = nodes.map((from) =>
      nodes.filter((to) => to !== from && network.isBlocked(from, to)).map(({ id }) => id),
    )
    for (const node of nodes) this.take(node, event)
  }

  /** Records the state of a node after an event. */
  take(node: SimulatedNode, event: number): void {
    const { up, paused, incarnation, syncing, state, index } = node
    // A node has no state before its first start.
    if (incarnation === 0) return
    const timers = new Map<string, number>()
    if (up) for (const { key, deadlineUs } of node.timers.values()) if (deadlineUs >= 0) timers.set(key, deadlineUs)
    const cutOffFrom = this.cutOff[index] ?? []
    const record = { up, paused, incarnation, syncing, cutOffFrom, timers, state } satisfies Record<
      keyof NodeRecord,
      unknown
    >
    this.logOf(index).take(event, record)
  }

  private logOf(node: number): DeltaLog {
    return (this.logs[node] ??= new DeltaLog(this.store, this.follower))
  }
}
