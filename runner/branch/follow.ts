import { roleOf } from '../../reports/trace/roles.ts'
import type { Millis, NodeId, PlainData, Tagged } from '../../sim/machine/machine.ts'
import type { Transport } from '../../sim/machine/protocol.ts'
import type { RecordedIncarnation } from '../../runtime/recording/read-recording.ts'
import type { ReplayedEvent, ReplayNode } from '../../runtime/recording/replay/replay-node.ts'
import { RecordedOutputs, type SaidMessage } from './outputs.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'

/** A sent or received message. `place` is the zero-based index of the node's event. */
export interface Passage {
  readonly place: number
  /** The receiver or sender. */
  readonly peer: NodeId
  readonly transport: Transport
  /** A hash of the content. */
  readonly key: number
}

/** One node's events across all its incarnations. */
export interface NodeLog {
  readonly self: NodeId
  /** The wall-clock time of each event. */
  readonly wallClocks: Millis[]
  /** The index of each incarnation's first event. */
  readonly starts: number[]
  readonly incarnations: RecordedIncarnation[]
  /** The events during which the process crashed or exited. */
  readonly ends: Set<number>
  readonly sent: Passage[]
  readonly heard: Passage[]
  /** The names that it has sent HTTP requests to. */
  readonly called: Set<NodeId>
  readonly streams: { readonly place: number; readonly peer: NodeId; readonly status: 'up' | 'down' }[]
}

/** Builds one node's log during a replay. */
export class Follower {
  readonly log: NodeLog
  outputs!: RecordedOutputs
  /** The latest trace note that announced the node's role in this incarnation. */
  role: { readonly event: string; readonly detail?: PlainData } | undefined
  /** Whether this incarnation has been told to stop. */
  isStopping = false
  private readonly onSent: ((message: SaidMessage, nth: number) => void) | undefined
  private transportOf: (type: string) => Transport = () => 'datagram'
  private selfHeard = 0
  private selfSent = 0

  /** `onSent` is called with each message and its zero-based index when it leaves the node. */
  constructor(self: NodeId, onSent?: (message: SaidMessage, nth: number) => void) {
    this.log = {
      self,
      wallClocks: [],
      starts: [],
      incarnations: [],
      ends: new Set(),
      sent: [],
      heard: [],
      called: new Set(),
      streams: [],
    }
    this.onSent = onSent
  }

  /** The number of events replayed so far. */
  get count(): number {
    return this.log.wallClocks.length
  }

  follow(replayed: ReplayedEvent, node: ReplayNode, incarnation: RecordedIncarnation): void {
    const { log } = this
    if (log.incarnations.at(-1) !== incarnation) this.begin(node, incarnation)
    const { event, effects, outputs } = replayed
    log.wallClocks.push(event.wallClock)
    this.take(replayed)
    const threw = event.outcome?.threw
    if (threw === undefined) this.outputs.emit(effects)
    else this.outputs.abandon(effects)
    if (event.outcome === undefined || threw !== undefined || this.outputs.exitReason !== undefined)
      log.ends.add(this.count - 1)
    for (const output of outputs) if (output.kind === 'note' && roleOf(output) !== undefined) this.role = output
  }

  private begin(node: ReplayNode, incarnation: RecordedIncarnation): void {
    const { head, image } = incarnation.segments[0]!
    this.transportOf = (type) => node.protocol[type]?.transport ?? 'datagram'
    this.outputs = new RecordedOutputs(image.files, { atStart: head.segment === 0, waiting: image.waiting }, (said) =>
      this.left(said),
    )
    this.role = undefined
    this.isStopping = false
    this.selfHeard = 0
    this.selfSent = 0
    this.log.starts.push(this.count)
    this.log.incarnations.push(incarnation)
  }

  private take({ event: { input }, given }: ReplayedEvent): void {
    const { log } = this
    const place = this.count - 1
    if (input.kind === 'synced') this.outputs.synced()
    if (input.kind === 'stop') this.isStopping = true
    if (input.kind === 'peer') log.streams.push({ place, peer: input.peer, status: input.status })
    if (input.kind !== 'message') return
    const key = keyOf(input.bytes)
    if (input.from === log.self && ++this.selfHeard > this.selfSent) this.outputs.catchUp()
    log.heard.push({ place, peer: input.from, transport: this.transportOf((given as unknown as Tagged).type), key })
  }

  private left(said: SaidMessage): void {
    const { log } = this
    if (said.to === log.self) this.selfSent++
    if (said.type === 'http/request') log.called.add(said.to)
    this.onSent?.(said, log.sent.length)
    const transport = this.transportOf(said.type)
    log.sent.push({ place: this.count - 1, peer: said.to, transport, key: keyOf(said.bytes) })
  }
}

/** Hashes a message. The chance that two different ones collide is about 1 in 2^32. */
function keyOf(bytes: Uint8Array): number {
  return crc32(bytes) * 2 ** 20 + (bytes.length % 2 ** 20)
}
