import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { recordedCodeHash } from '../code.ts'
import { fieldsOf } from './other-fields.ts'
import { readRecording, type RecordedIncarnation } from '../read-recording.ts'
import { ReplayNode, type RecordedCode, type ReplayedEvent } from './replay-node.ts'

/** Identifies the machine that a recording belongs to. */
export interface RecordedMachine {
  readonly self: NodeId
  readonly system: string
  readonly configuration: PlainData
}

export type CodeFile = string | undefined | ((recorded: RecordedMachine) => string | undefined)

export interface ReplayRecordingOptions {
  /** Recreates a recorded machine. */
  readonly codeOf: (recorded: RecordedMachine) => RecordedCode
  /** The `codeFile` passed to `recordTo`, or a function that returns it for each machine. */
  readonly codeFile?: CodeFile
  /** Called after each replayed event. `number` counts events across all nodes, from 1. Return false to stop. */
  readonly onEvent?: (
    replayed: ReplayedEvent,
    number: number,
    node: ReplayNode,
    incarnation: RecordedIncarnation,
  ) => boolean | void
}

export interface ReplayOutcome {
  /** The number of replayed events across all nodes, including the one that diverged, if any. */
  readonly events: number
  readonly incarnations: readonly RecordedIncarnation[]
  readonly divergence: RecordingDivergence | undefined
  /** Set if different code made the recording, such as an older version of Petrel or of the machine. */
  readonly otherCode?: RecordedByOther | undefined
}

export interface RecordedByOther {
  /** The hash of the code, as 7 hex digits. */
  readonly code: string
  readonly here: string
  /** The version of Petrel that recorded. */
  readonly petrel: string
}

export interface RecordingDivergence {
  readonly self: NodeId
  /** The event's number across all nodes, from 1. */
  readonly number: number
  /** The event's number since this node last started. */
  readonly event: number
  /** Describes the handler's input, such as "the message Vote of n2". */
  readonly handler: string
  /** Describes the replayed and the recorded behavior. */
  readonly difference: string
  /** Describes the output fields that differ, if they can be determined. */
  readonly fields?: readonly string[]
}

/**
 * Replays the events recorded in a folder in wall-clock order and compares every output. Stops at the first event that
 * differs. The recording may come from a different version of the code.
 *
 * @throws UsageError if the recording is damaged or incomplete.
 */
export function replayRecording(directory: string, options: ReplayRecordingOptions): ReplayOutcome {
  const incarnations = readRecording(directory)
  return { ...replayIncarnations(incarnations, options), otherCode: otherCodeOf(incarnations, options.codeFile) }
}

/** Like `replayRecording`, for a recording that is already loaded. */
export function replayIncarnations(
  incarnations: readonly RecordedIncarnation[],
  options: Pick<ReplayRecordingOptions, 'codeOf' | 'onEvent'>,
): ReplayOutcome {
  const tracks = incarnations.map((incarnation) => new Track(incarnation, options.codeOf))
  let events = 0
  for (let track = earliest(tracks); track !== undefined; track = earliest(tracks)) {
    const replayed = track.next()
    events++
    if (replayed.divergence !== undefined) {
      const { self, event, divergence: difference } = replayed
      options.onEvent?.(replayed, events, track.node, track.incarnation)
      const divergence = { self, number: events, event: event.number, handler: handlerOf(replayed), difference }
      const fields = fieldsOf(replayed, incarnations)
      return { events, incarnations, divergence: fields.length === 0 ? divergence : { ...divergence, fields } }
    }
    if (options.onEvent?.(replayed, events, track.node, track.incarnation) === false) break
  }
  return { events, incarnations, divergence: undefined }
}

/** Describes an event's input. */
export function handlerOf({ event: { input }, given }: ReplayedEvent): string {
  switch (input.kind) {
    case 'start':
      return 'its start'
    case 'message':
      return `the message ${(given as { readonly type: string }).type} of ${input.from}`
    case 'timer':
      return `the timer ${typeof input.timer === 'string' ? input.timer : input.timer.type}`
    case 'peer':
      return `the connection to ${input.peer}, which is ${input.status}`
    case 'stop':
      return 'the request to stop'
    case 'refused':
      return `refuses a message of ${input.from}: ${input.reason}`
    case 'synced':
      return 'the end of a sync'
  }
}

/** Describes the first incarnation that different code recorded, if any. */
export function otherCodeOf(
  incarnations: readonly RecordedIncarnation[],
  codeFile: CodeFile,
): RecordedByOther | undefined {
  const hashes = new Map<string | undefined, string>()
  const hashOf = (file: string | undefined): string => hashes.getOrInsertComputed(file, recordedCodeHash)
  for (const { segments } of incarnations) {
    const { head } = segments[0]!
    const file = typeof codeFile === 'function' ? codeFile(head) : codeFile
    const here = hashOf(file)
    // A recording that was made without a `codeFile` has the hash of Petrel's code alone.
    if (head.code !== here && head.code !== hashOf(undefined)) return { code: head.code, here, petrel: head.petrel }
  }
  return undefined
}

/** The events of one incarnation, segment after segment. */
class Track {
  readonly node: ReplayNode
  readonly incarnation: RecordedIncarnation
  private segment = 0
  private place = 0

  constructor(incarnation: RecordedIncarnation, codeOf: ReplayRecordingOptions['codeOf']) {
    this.incarnation = incarnation
    const { head, image } = incarnation.segments[0]!
    this.node = new ReplayNode(head, image, checked(codeOf(head), head))
    this.skipEmpty()
  }

  /** The wall-clock time of the next event, or undefined at the end. */
  get nextAt(): number | undefined {
    return this.incarnation.segments[this.segment]?.events[this.place]?.wallClock
  }

  next(): ReplayedEvent {
    const replayed = this.node.step(this.incarnation.segments[this.segment]!.events[this.place++]!)
    return this.skipEmpty() ? replayed : { ...replayed, divergence: replayed.divergence ?? OTHER_STATE }
  }

  /** Moves past finished segments. Returns false if the node's state differs from a new segment's snapshot. */
  private skipEmpty(): boolean {
    const { segments } = this.incarnation
    let isSame = true
    while (segments[this.segment] !== undefined && this.place === segments[this.segment]!.events.length) {
      this.segment++
      this.place = 0
      const next = segments[this.segment]
      if (next !== undefined) isSame &&= this.node.standsAs(next.image)
    }
    return isSame
  }
}

/** Validates the result of the user's `codeOf`, which may not have been type-checked. */
function checked(code: RecordedCode, { self, system }: RecordedMachine): RecordedCode {
  if (typeof code?.machine === 'function' && typeof code.protocol === 'object') return code
  throw new UsageError(
    'no-machine',
    `Cannot create ${self} of the system "${system}": the function must return { machine, protocol }, where machine is a factory function.`,
  )
}

const OTHER_STATE =
  'its state differs from the snapshot in the next segment, although all outputs since the previous snapshot match'

function earliest(tracks: readonly Track[]): Track | undefined {
  let first: Track | undefined
  for (const track of tracks) {
    const at = track.nextAt
    if (at !== undefined && (first === undefined || at < first.nextAt!)) first = track
  }
  return first
}
