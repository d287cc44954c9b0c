import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Position } from '../../ring/ring.ts'
import type { Service } from '../control/registry.ts'
import type { FileAnswer, FileRequest, FoundFile, Holding, ReadCheckpoint, Search, SearchEvent } from './requests.ts'
import type { Statistics } from '../../full-text/statistics.ts'

/** The ring interval (after, upTo], which is the whole ring if the ends are equal. */
export type Arc = readonly [after: Position, upTo: Position]

/** Asks a member to search these arcs. Like storage requests, it is valid only for one view and member id. */
export interface Look {
  readonly type: 'Look'
  /** The ids of the search and of this sub-request. */
  readonly id: number
  readonly part: number
  readonly view: string
  readonly to: string
  readonly arcs: readonly Arc[]
  readonly search: Search
}

export interface Seen {
  readonly type: 'Seen'
  readonly id: number
  readonly part: number
  readonly view: string
  readonly hits: readonly FoundFile[]
  /** False if this member's results may be incomplete, so that other replicas must be asked. */
  readonly isWhole: boolean
  /** Set if a file that is not among the hits could match by text that is not indexed. */
  readonly hasUnsearchedText?: boolean
}

/** Asks for the statistics of the search's words in each arc. */
export interface Count extends Omit<Look, 'type'> {
  readonly type: 'Count'
}

export interface Counted extends Omit<Seen, 'type' | 'hits' | 'hasUnsearchedText'> {
  readonly type: 'Counted'
  /** One item for each arc. */
  readonly counts: readonly Statistics[]
}

/** Like `Look`, with the statistics of the whole cluster to score by. */
export interface Rank extends Omit<Look, 'type'> {
  readonly type: 'Rank'
  readonly statistics: Statistics
}

export type SubRequest = Look | Count | Rank

/** The coordinator's broadcast of all nodes' status and storage use, with its fencing token. */
export interface RosterMessage {
  readonly type: 'Roster'
  readonly token: number
  readonly services: ReadonlyMap<NodeId, Service>
  readonly clockMs: Millis
  readonly holdings: ReadonlyMap<NodeId, Holding>
}

/** A node's name and storage use, sent in reply to a Roster. */
export interface HoldingMessage {
  readonly type: 'Holding'
  readonly holding: Holding
}

/** Subscribes to events for a limited time. Members get the receiver's own events, and others get all events. */
export interface Subscribe {
  readonly type: 'Subscribe'
}

export interface Happened {
  readonly type: 'Happened'
  readonly event: SearchEvent
}

/** Sent to self once the fencing token is durable. */
export interface Heeded {
  readonly type: 'Heeded'
  readonly token: number
}

/**
 * A Chandy-Lamport marker, which separates the messages before the checkpoint from those after it. It also lists the
 * checkpoint's view and members.
 */
export interface Marker {
  readonly type: 'Marker'
  readonly checkpoint: number
  readonly initiator: NodeId
  readonly view: string
  readonly members: readonly string[]
}

/** Tells the initiator that this member has received all markers and stored its part. */
export interface Recorded {
  readonly type: 'Recorded'
  readonly checkpoint: number
}

/** Requests data from another member's part of a checkpoint. */
export interface ReadPart {
  readonly type: 'ReadPart'
  readonly id: number
  readonly request: ReadCheckpoint
}

export interface PartRead {
  readonly type: 'PartRead'
  readonly id: number
  readonly answer: FileAnswer
}

export interface FileRequestMessage {
  readonly type: 'Request'
  readonly id: number
  readonly request: FileRequest
}

export interface FileAnswerMessage {
  readonly type: 'Answer'
  readonly id: number
  readonly answer: FileAnswer
}

export type SearchMessage =
  | Look
  | Seen
  | Count
  | Counted
  | Rank
  | RosterMessage
  | HoldingMessage
  | Subscribe
  | Happened
  | Heeded
  | Marker
  | Recorded
  | ReadPart
  | PartRead
  | FileRequestMessage
  | FileAnswerMessage
