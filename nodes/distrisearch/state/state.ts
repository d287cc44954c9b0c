import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { ComposedMessage, ComposedState, ComposedTimer } from '../../../sim/machine/compose.ts'
import type { Circuits } from '../../circuit-breaker/circuit-breaker.ts'
import type { dhtNode } from '../../dht/node.ts'
import type { Member } from '../../dht/messages/member.ts'
import type { Homes, StoredItem } from '../../dht/state/state.ts'
import type { Recordings } from '../../distributed-snapshot/chandy-lamport.ts'
import type { IndexedFile } from '../../full-text/full-text-index.ts'
import type { Position } from '../../ring/ring.ts'
import type { controlNode } from '../control/control-node.ts'
import type { Service } from '../control/registry.ts'
import type { FileName, FileVersion } from '../files/version.ts'
import type { Arc, SearchMessage } from '../messages/messages.ts'
import type {
  FileAnswer,
  FileRequest,
  FoundFile,
  Holding,
  ReadCheckpoint,
  Search,
  StoreFile,
} from '../messages/requests.ts'
import type { Arrivals } from '../../phi-accrual/phi-accrual.ts'
import type { Statistics } from '../../full-text/statistics.ts'
import type { MerkleTree } from '../../merkle/tree.ts'

/** The machines that a node is composed of. */
export type SearchParts = {
  /** Stores files and their chunks. */
  readonly storage: ReturnType<typeof dhtNode>
  /** Replicates or queries the node registry. */
  readonly control: ReturnType<typeof controlNode>
}

export type SearchNodeMessage = SearchMessage | ComposedMessage<SearchParts>
export type SearchNodeTimer =
  | ComposedTimer<SearchParts>
  | 'roster'
  | 'index'
  | 'uploads'
  | { readonly type: 'search'; readonly id: number }
  /** Checkpoint timers: the recording timeout, the expiry, and the timeout of a read. */
  | { readonly type: 'markers' | 'checkpoint' | 'reading'; readonly id: number }
export type SearchContext = Context<SearchNodeMessage, SearchNodeTimer>

export interface Requester {
  readonly node: NodeId
  readonly id: number
}

/** The purpose of a pending storage request. */
export type Task =
  | { readonly kind: 'read'; readonly asker: Requester; readonly request: FileRequest }
  /** Writes a chunk or, with `file`, a version that supersedes those in `replaced`. */
  | {
      readonly kind: 'write'
      readonly asker: Requester
      readonly file?: FileVersion
      readonly replaced: readonly FileVersion[]
    }
  /** Checks whether a file's upload was marked as abandoned. */
  | { readonly kind: 'admit'; readonly asker: Requester; readonly request: StoreFile }
  /** Marks an upload as abandoned. */
  | { readonly kind: 'mark'; readonly upload: string }
  /** Finds which nodes hold which version of a file. */
  | { readonly kind: 'copies'; readonly asker: Requester }
  /** Deletes unreferenced chunks, one at a time. */
  | { readonly kind: 'forget'; readonly keys: readonly string[] }
  | { readonly kind: 'look up'; readonly search: number; readonly hit: FoundFile }

/** An arc whose keys all have the same replicas in every ring in force. */
export interface Section {
  readonly arc: Arc
  readonly homes: Homes
  /** The distinct replicas across all rings. */
  readonly members: readonly Member[]
}

/** A search's sub-request to one member, with the indices of its sections. */
export interface Part {
  readonly member: Member
  readonly sections: readonly number[]
  outcome: 'awaited' | 'answered' | 'silent'
  /** The upload ids that it returned, by file key. */
  readonly shown: Map<string, string>
  /** Hits of a member that may be behind. They are used only if the result is incomplete anyway. */
  fallback?: readonly FoundFile[]
  /** Set while its reply is overdue, but may still come. */
  isLate?: boolean
  /** Its reply in the counting round, with one item for each section. */
  counts?: readonly Statistics[]
}

/** A ranked search first counts, and then scores with the totals. */
export type Round =
  | { readonly kind: 'counting' }
  | { readonly kind: 'scoring'; readonly statistics: Statistics; readonly hasAllCounts: boolean }

export interface Gathering {
  readonly id: number
  readonly asker: Requester
  readonly search: Search
  /** Absent if the search has only one round. */
  readonly round?: Round
  readonly untilMs: Millis
  /** The view that `sections` was computed for. A view change restarts the search. */
  view: string
  sections: readonly Section[]
  parts: Part[]
  /** The merged hits, by file key. */
  readonly found: Map<string, FoundFile>
  /** The number of hits still being verified. Null while members are being queried. */
  lookUps: number | null
  /** Whether the replies covered the whole ring. */
  isWhole: boolean
  /** Set once a member has reported text that it could not search. */
  hasUnsearchedText?: true
}

/** An indexed file with the extra fields that a hit needs. */
export interface IndexedVersion extends IndexedFile {
  readonly file: FileName
  readonly revision: number
  readonly upload: string
  readonly hash: string
  /** Set if the file has text that the index lacks. */
  readonly isPartlyIndexed?: true
}

/** This node's copy of the coordinator's roster. */
export interface Roster {
  /** The sender and local arrival time of the latest roster, or null before the first. */
  coordinator: { readonly node: NodeId; readonly heardMs: Millis } | null
  /** The latest accepted fencing token. `heeded` is the latest that is durable. */
  token: number
  heeded: number
  services: ReadonlyMap<NodeId, Service>
  /** The registry time in the latest roster. */
  clockMs: Millis
  holdings: ReadonlyMap<NodeId, Holding>
  /** The pending registry command. `term` is set if it requests a token for that term, and is otherwise 0. */
  question: { readonly id: number; readonly term: number } | null
  /** On the coordinator: its Raft term, its token, and the offset from its clock to registry time. */
  leadership: { readonly term: number; readonly token: number; readonly behindMs: Millis } | null
}

/** This node's part of a checkpoint, and the list of participants. */
export interface CheckpointPart {
  readonly members: readonly Member[]
  readonly sections: readonly Section[]
  /** A shallow copy. Items are immutable, and their files are pinned. */
  readonly items: ReadonlyMap<Position, StoredItem>
  /** The sorted positions of the file records. Computed on first use. */
  files: readonly Position[] | null
}

/** A checkpoint read in progress. */
export interface Reading {
  readonly id: number
  readonly asker: Requester
  readonly request: ReadCheckpoint
  readonly part: CheckpointPart
  /** The replies, by member id. */
  readonly answers: Map<string, FileAnswer>
  /** The members not yet asked. */
  readonly left: Member[]
}

export interface Checkpoints {
  /** The checkpoints that are still waiting for markers. */
  readonly recordings: Recordings<never, CheckpointPart>
  /** Messages to non-members, held until all markers have arrived. */
  readonly unsaid: { readonly to: NodeId; readonly message: SearchNodeMessage }[]
  /** The checkpoints that this node initiated, with their client and the members that have not confirmed. */
  readonly begun: Map<number, { readonly asker: Requester; readonly awaited: Set<NodeId> }>
  /** Parts that can be read. */
  readonly parts: Map<number, CheckpointPart>
  /** The ids of all checkpoints seen since startup, so that a late marker does not restart one. */
  readonly known: Set<number>
  readonly readings: Map<number, Reading>
}

/** A replica from which missed writes are fetched, one page of digests at a time. */
export interface CatchUpSource {
  readonly member: Member
  after: Position | ''
  /** Where the following page starts; null after the last one. */
  next: Position | null
  /** The items of this page that differ here, with their digests. */
  readonly wanted: Map<Position, string>
  isDone: boolean
  askedMs: Millis
}

export interface CatchUp {
  isDone: boolean
  view: string
  sources: Map<string, CatchUpSource>
  /** Whether this node hears from a quorum for each of its arcs, and when it last did. */
  hasQuorum: boolean
  inContactMs: Millis
  /** Set if catching up ended during a ring change, until the ring has settled. */
  endedDuringChange?: boolean
}

export interface SearchNodeState extends ComposedState<SearchParts> {
  readonly catchUp: CatchUp
  /** Recent heartbeat intervals by member id. */
  readonly arrivals: Map<string, Arrivals>
  /** Since when each member has been down while the others could do without it. Absent without failover. */
  readonly downSinceMs?: Map<string, Millis>
  /** The indexed local files, by key position. */
  readonly files: Map<Position, IndexedVersion>
  readonly catalog: Catalog
  /** Whether an indexing backlog is waiting for the `index` timer. */
  isCatchingUp: boolean
  nextId: number
  readonly tasks: Map<number, Task>
  readonly searches: Map<number, Gathering>
  /** The circuit breakers for searches, by member id. */
  readonly circuits: Circuits
  readonly roster: Roster
  readonly checkpoints: Checkpoints
  /** The event subscribers, with their expiry times. */
  readonly subscribers: Map<NodeId, Millis>
  /**
   * The uploads whose chunks this node owns: the chunk count, the last activity, and when each was marked abandoned.
   */
  readonly uploads: Map<string, Upload>
  /** The latest query for which of these uploads have a file. */
  usage: { readonly id: number; readonly uploads: readonly string[] } | null
  /** Counters for coverage properties. */
  readonly tally: SearchTally
}

/** See `catalog.ts`. */
export interface Catalog {
  /** The total size of the indexed files. */
  bytes: number
  /** The positions of the indexed files. */
  readonly tree: MerkleTree
  /** All records in the order of their keys, including those of deleted files and of the system. */
  readonly records: (readonly [key: string, position: Position])[]
  readonly keys: Map<Position, string>
}

export interface Upload {
  readonly pieces: number
  readonly sinceMs: Millis
  readonly markedMs: Millis | null
}

export interface SearchTally {
  /** Abandoned uploads whose chunks were deleted. */
  abandoned: number
  searches: number
  /** Searches in which others answered for a member that did not. */
  stoodIn: number
  /** The times that a circuit breaker made a search skip a member. */
  spared: number
  /** Searches that ended without an answer for some part of the ring. */
  inPart: number
  /** Hits that a look-up showed to be outdated. */
  outdated: number
  /** Rosters rejected because of an old fencing token. */
  staleTokens: number
  /** Checkpoints that were begun here and that all members have recorded. */
  checkpoints: number
  /** Messages held back during a checkpoint. */
  keptBack: number
}
