import { deserialize, serialize } from 'node:v8'
import { decodePlain } from '../../sim/encoding/encoding.ts'
import { decodeMessage } from '../../sim/encoding/wire.ts'
import type { NodeId, PlainData, Tagged } from '../../sim/machine/machine.ts'
import type { NodePast, PastOutput, RunningPast } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { RecordedIncarnation } from '../../runtime/recording/read-recording.ts'
import type { RecordedCode, ReplayedEvent, ReplayNode } from '../../runtime/recording/replay/replay-node.ts'
import { replayIncarnations, type ReplayRecordingOptions } from '../../runtime/recording/replay/replay-recording.ts'
import { defaultLimits } from '../../runtime/net/limits.ts'
import type { Cut } from './cut.ts'
import { Follower } from './follow.ts'
import type { SaidMessage, Waiting } from './outputs.ts'
import { OutsideCalls, type OutsideMessage } from './outside-calls.ts'
import type { Survey } from './survey.ts'
import { Traffic, type NodeTraffic } from './under-way.ts'

/** A snapshot of a recorded node at a cut. */
export interface NodeMoment {
  readonly id: NodeId
  /** How many of its events are before the cut. */
  readonly events: number
  readonly isRunning: boolean
  /** Set if the node had exited without being told to stop. It is not restarted. */
  readonly exitReason: string | undefined
  readonly code: RecordedCode
  /** The durable contents of its disk. */
  readonly disk: ReadonlyMap<string, Uint8Array>
  /** Creates a fresh copy of the state to resume from. Undefined if the node had not started. */
  readonly past: (() => NodePast) | undefined
  /** Its last known state, for inspection. Undefined if the node had not started. */
  readonly state: unknown
  /** The number of its messages in flight. `behindSync` counts those held back by a pending sync. */
  readonly underWay: number
  readonly behindSync: number
  /** Its messages to unrecorded names that have taken effect there, or may have. */
  readonly handledOutside: readonly OutsideMessage[]
  /** False if the recording starts during a sync. All earlier writes are then assumed durable. */
  readonly isDiskKnown: boolean
}

/** Returns snapshots of all recorded nodes at a cut. */
export function momentAt(
  incarnations: readonly RecordedIncarnation[],
  codeOf: ReplayRecordingOptions['codeOf'],
  survey: Survey,
  cut: Cut,
): readonly NodeMoment[] {
  const traffic = new Traffic(survey, cut)
  const captures = new Map<NodeId, Capture>()
  for (const self of survey.logs.keys()) captures.set(self, new Capture(self, cut, survey, traffic))
  let open = [...captures.values()].filter(({ isOver }) => !isOver).length
  replayIncarnations(incarnations, {
    codeOf,
    onEvent: (replayed, _number, node, incarnation) => {
      const capture = captures.get(replayed.self)!
      if (open === 0) return false
      if (capture.isOver) return true
      capture.follow(replayed, node, incarnation)
      if (capture.isOver) {
        capture.take(node)
        open--
      }
      return open > 0
    },
  })
  return [...captures.values()].map((capture) => capture.moment(codeOf))
}

/** Replays one node up to the cut and captures its state. */
class Capture {
  private readonly follower: Follower
  private readonly self: NodeId
  private readonly events: number
  private readonly cut: Cut
  private readonly survey: Survey
  private readonly traffic: NodeTraffic | undefined
  private readonly isRunning: boolean
  private readonly underWay: SaidMessage[] = []
  private readonly lost: SaidMessage[] = []
  private readonly outside = new OutsideCalls()
  private state: Buffer | undefined
  private clocks = { nowUs: 0, wallClock: 0 }
  private timers: RunningPast['timers'] = []

  constructor(self: NodeId, cut: Cut, survey: Survey, traffic: Traffic) {
    this.self = self
    this.cut = cut
    this.survey = survey
    this.events = cut.places.get(self)!
    this.isRunning = traffic.isRunning(self)
    this.traffic = this.isRunning ? traffic.of(self) : undefined
    this.follower = new Follower(self, (said, nth) => {
      if (this.traffic?.underWay.has(nth) === true) this.underWay.push(said)
      if (this.traffic?.lost.has(nth) === true) this.lost.push(said)
      if (!survey.logs.has(said.to)) this.outside.sent(said, this.follower.log.wallClocks.at(-1)!)
    })
  }

  get isOver(): boolean {
    return this.follower.count >= this.events
  }

  follow(replayed: ReplayedEvent, node: ReplayNode, incarnation: RecordedIncarnation): void {
    const { input } = replayed.event
    if (this.follower.log.incarnations.at(-1) !== incarnation) this.outside.abandonOpenCalls()
    if (input.kind === 'message') this.outside.heard(input.from, replayed.given as unknown as Tagged)
    this.follower.follow(replayed, node, incarnation)
  }

  /** Captures the node after its last event before the cut. */
  take(node: ReplayNode): void {
    if (!this.isRunning) this.outside.abandonOpenCalls()
    const idleMs = Math.max(0, this.cut.wallClock - node.wallClock)
    const nowUs = node.nowUs + 1000 * idleMs
    this.clocks = { nowUs, wallClock: node.wallClock + idleMs }
    this.state = serialize(node.state)
    this.timers = [...node.timers.values()].map(({ timer, deadlineUs, draws }) => ({
      timer,
      leftMs: deadlineUs === undefined ? undefined : Math.max(0, deadlineUs - nowUs) / 1000,
      draws,
    }))
  }

  moment(codeOf: ReplayRecordingOptions['codeOf']): NodeMoment {
    const { self, events, isRunning, survey } = this
    const { incarnations } = survey.logs.get(self)!
    const { head, image } = incarnations[0]!.segments[0]!
    const common = {
      id: self,
      events,
      isRunning,
      code: codeOf(head),
      underWay: this.underWay.length + this.outside.unanswered.length,
      handledOutside: this.outside.handled,
    }
    const { state } = this
    if (state === undefined) {
      if (head.segment > 0) throw notYet(self, survey)
      const nothing = { exitReason: undefined, behindSync: 0, isDiskKnown: true, past: undefined, state: undefined }
      return { ...common, ...nothing, disk: image.files }
    }
    const { outputs, log, isStopping } = this.follower
    const exitReason = isRunning || isStopping ? undefined : outputs.exitReason
    const unfinished = outputs.unfinished()
    const said = [...this.refusedOnStreams(codeOf), ...this.underWay, ...this.outside.unanswered, ...unfinished]
    return {
      ...common,
      exitReason,
      disk: isRunning ? outputs.durableFiles() : this.diskWhileDown(),
      past: () => ({
        incarnation: log.incarnations.length,
        running: isRunning ? this.running(deserialize(state), said) : undefined,
        exitReason,
      }),
      state: deserialize(state) as unknown,
      behindSync: isRunning ? unfinished.filter(({ kind }) => kind === 'send').length : 0,
      isDiskKnown: outputs.isKnown,
    }
  }

  /**
   * The recent messages that broke their stream because the receiver's schema refused them. They are sent again, or an
   * early fault could end an outage before the branch has shown it.
   */
  private refusedOnStreams(codeOf: ReplayRecordingOptions['codeOf']): readonly SaidMessage[] {
    return [...Map.groupBy(this.lost, ({ to }) => to)].flatMap(([to, messages]) => {
      const { protocol } = codeOf(this.survey.logs.get(to)!.incarnations.at(-1)!.segments[0]!.head)
      return messages.findLast(({ bytes }) => !decodeMessage(bytes, (type) => protocol[type]?.schema).ok) ?? []
    })
  }

  private running(state: unknown, said: readonly Waiting[]): RunningPast {
    const { role, isStopping } = this.follower
    return {
      state,
      monotonicMs: this.clocks.nowUs / 1000,
      wallClockMs: this.clocks.wallClock,
      timers: this.timers,
      graceMs: isStopping ? defaultLimits.stopMs : undefined,
      streams: this.traffic!.streams,
      ...(role === undefined ? {} : { role }),
      said: said.map(outputOf),
    }
  }

  /** The disk at the node's next start if that was recorded, or else the disk that a kill would leave. */
  private diskWhileDown(): ReadonlyMap<string, Uint8Array> {
    const { outputs, log } = this.follower
    const next = this.survey.logs.get(this.self)!.incarnations[log.incarnations.length]?.segments[0]
    return next?.head.segment === 0 ? next.image.files : outputs.filesAfterKill()
  }
}

/** Converts pending output for the simulator. */
function outputOf(said: Waiting): PastOutput {
  switch (said.kind) {
    case 'send':
      return { kind: 'send', to: said.to, message: decodePlain(said.bytes) as PlainData as unknown as Tagged }
    case 'write': {
      const { path, offset, bytes } = said
      return said.append ? { kind: 'append', path, bytes } : { kind: 'write', path, offset, bytes }
    }
    default:
      return said
  }
}

function notYet(self: NodeId, { order }: Survey): UsageError {
  return new UsageError(
    'branch-too-early',
    `The retained recording of ${self} begins at event #${order.indexOf(self) + 1}. Branch there or later.`,
  )
}
