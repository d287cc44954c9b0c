import type { Millis, NodeId, PlainData, TimerName } from '../../../sim/machine/machine.ts'
import type { DrawCounts } from '../../host/incarnation/counted-random.ts'
import type { RefusedInput, TimerLook } from '../../host/incarnation/input-tap.ts'

/**
 * A recording has one directory per node, with segment files named by incarnation and number:
 *
 *     n1/1763720000000-5eed1f.000000.rec
 *
 * A segment has a magic word, a format version and blocks of records. The first two records are a header and a snapshot
 * of the node, so earlier segments can be deleted. Events follow, each with its input, written before it has any
 * effect, and digests of its outputs.
 */
export const MAGIC = 'PTREC'
export const FORMAT_VERSION = 7
/** Up to this version, the events' wall clock is in whole milliseconds, and not in microseconds. */
export const MILLISECONDS_VERSION = 4
/** The oldest version that can be read. */
export const OLDEST_VERSION = 3
export const PREAMBLE_BYTES = MAGIC.length + 1

export const RecordKind = { head: 1, image: 2, input: 3, outcome: 4, end: 5 } as const

/** A segment's header, stored in the canonical encoding. */
export interface SegmentHead {
  readonly self: NodeId
  /** The system name and configuration from which a replay recreates the machine. */
  readonly system: string
  readonly configuration: PlainData
  readonly code: string
  readonly petrel: string
  readonly node: string
  readonly seed: number
  readonly startedAt: Millis
  readonly segment: number
  /** The number of the segment's first event in its incarnation, from 1. */
  readonly firstEvent: number
  /** The base for the first event's time deltas: monotonic microseconds, and the wall clock. */
  readonly nowUs: number
  readonly wallClock: Millis
}

/** A snapshot of a node between two events. It uses V8 serialization to preserve shared references. */
export interface SegmentImage {
  readonly state: unknown
  readonly timers: readonly TimerLook[]
  readonly draws: DrawCounts
  readonly files: ReadonlyMap<string, Uint8Array>
  /** The number of outputs that wait for a sync. */
  readonly waiting: number
}

export type RecordedInput =
  | { readonly kind: 'start' }
  | {
      readonly kind: 'message'
      readonly from: NodeId
      /** Whether the message came from the network and so passed through its schema. */
      readonly isWired: boolean
      readonly bytes: Uint8Array
    }
  | { readonly kind: 'timer'; readonly timer: TimerName }
  | { readonly kind: 'peer'; readonly peer: NodeId; readonly status: 'up' | 'down' }
  | { readonly kind: 'stop' }
  | RefusedInput
  | { readonly kind: 'synced' }

/** Whether the machine handles this input. Any other has no outcome record. */
export function hasHandler({ kind }: Pick<RecordedInput, 'kind'>): boolean {
  return kind !== 'synced' && kind !== 'refused'
}

/** One output of a handler, or one result that it received. */
export type RecordedStep =
  | { readonly kind: 'said'; readonly what: string; readonly digest: number; readonly delayUs: number | undefined }
  | { readonly kind: 'failed'; readonly path: string; readonly code: string }
  | { readonly kind: 'read' | 'listed'; readonly digest: number }
  | { readonly kind: 'durable length' | 'outbox length' | 'begun' | 'free bytes'; readonly answer: number }

export interface RecordedEvent {
  readonly number: number
  readonly nowUs: number
  readonly wallClock: Millis
  readonly input: RecordedInput
  /** Undefined if the process stopped before the handler returned. */
  readonly outcome: RecordedOutcome | undefined
}

export interface RecordedOutcome {
  readonly steps: readonly RecordedStep[]
  /** What the handler threw: name and message. */
  readonly threw: string | undefined
}

/** Encodes a node name as a safe directory name. */
export function folderOf(self: NodeId): string {
  return encodeURIComponent(self).replaceAll('.', '%2E')
}

export function segmentName(incarnation: string, segment: number): string {
  return `${incarnation}.${String(segment).padStart(6, '0')}.rec`
}

const SEGMENT_NAME = /^(\d+-[0-9a-f]+)\.(\d{6,})\.rec$/

/** Parses a segment's file name. Returns undefined for other files. */
export function parseSegmentName(name: string): { readonly incarnation: string; readonly segment: number } | undefined {
  const match = SEGMENT_NAME.exec(name)
  return match === null ? undefined : { incarnation: match[1]!, segment: Number(match[2]) }
}
