import type { Millis } from '../../../sim/machine/machine.ts'
import type { Position } from '../../ring/ring.ts'
import type { ServiceStatus } from '../control/registry.ts'
import type { Claim } from '../files/claim.ts'
import type { Folder } from '../files/folders.ts'
import type { FileName, FileVersion } from '../files/version.ts'

/** How many replicas an operation waits for: all of them, a majority, or as few as possible. */
export const CONSISTENCY_LEVELS = ['strong', 'quorum', 'eventual'] as const
export type Consistency = (typeof CONSISTENCY_LEVELS)[number]

export interface Search {
  readonly type: 'SEARCH'
  /** The full-text query: words, `"a phrase"` or `prefix*`. */
  readonly words: string
  readonly types?: readonly string[]
  /** Finds the files with these upload ids instead of matching words. */
  readonly uploads?: readonly string[]
  /** Finds the version with this id instead of matching words. */
  readonly fileId?: string
  /** Lists files or system records in key order instead of matching words. Records need a prefix of their own. */
  readonly list?: { readonly keyPrefix: string; readonly afterKey: string }
  /** `PATH` or `NODE/PATH`. */
  readonly folder?: string
  /** The same folder in another Unicode normalization form. */
  readonly folderAlias?: string
  /** Restricts results to these folders, for callers who may not read everything. */
  readonly within?: readonly Folder[]
  readonly minimumBytes?: number
  readonly maximumBytes?: number
  readonly modifiedFromMs?: number
  readonly modifiedUntilMs?: number
  readonly limit: number
  /**
   * Guarantees that every acknowledged change is seen, by querying a read quorum and verifying uncertain hits.
   * Otherwise one replica is enough, which may be briefly stale.
   */
  readonly isThorough?: boolean
  /** The result is complete only if every replica has answered. */
  readonly needsAllReplicas?: boolean
  /** The tracing context, if tracing is enabled. Nodes only pass it on. */
  readonly trace?: TraceContext
}

/** OpenTelemetry propagation headers, such as `traceparent`. */
export type TraceContext = Readonly<Record<string, string>>

/** A client request, which any node accepts. */
export type FileRequest =
  /** Stores a chunk. Chunks are stored before their file, so a visible file always has its content. */
  | { readonly type: 'STORE PIECE'; readonly upload: string; readonly hash: string; readonly bytes: Uint8Array }
  /** Starts deleting the chunks of an upload whose file will never be stored. */
  | { readonly type: 'DROP PIECES'; readonly upload: string; readonly hashes: readonly string[] }
  | { readonly type: 'FETCH PIECE'; readonly upload: string; readonly hash: string }
  /** Stores a new version. Without a revision, it gets the latest revision plus one. */
  | {
      readonly type: 'STORE FILE'
      readonly file: Omit<FileVersion, 'revision'> & { readonly revision?: number }
      /** The upload that must be the latest version, or null if there must be none. */
      readonly follows?: string | null
    }
  | ({ readonly type: 'STORE CLAIM'; readonly claim: Claim } & FileName)
  /** What a writer needs to know: the latest version, even if it is a deletion, and the claims. */
  | ({ readonly type: 'FIND CLAIMS' } & FileName)
  /** Only an `eventual` read settles for a replica that may be stale. */
  | ({ readonly type: 'FIND FILE'; readonly consistency?: Consistency } & FileName)
  /** Which nodes hold the latest version. */
  | ({ readonly type: 'FIND COPIES' } & FileName)
  | { readonly type: 'NODES' }
  /** A digest of all items on the receiving node. */
  | { readonly type: 'MERKLE ROOT' }
  /** The health of the receiving node. */
  | { readonly type: 'HEALTH' }
  | CheckpointRequest
  | Search

/** An administrator's request to take or read a consistent snapshot of all files. */
export type CheckpointRequest = { readonly type: 'TAKE CHECKPOINT' } | ReadCheckpoint

/** Reads a checkpoint through any node that took part in it. */
export type ReadCheckpoint =
  /** Lists a page of files after a ring position. Use '' for the first page. */
  | { readonly type: 'CHECKPOINT FILES'; readonly checkpoint: number; readonly after: Position | '' }
  | {
      readonly type: 'CHECKPOINT PIECE'
      readonly checkpoint: number
      readonly upload: string
      readonly hash: string
    }

export interface Holding {
  readonly name: string
  /** Whether the node is a worker, which serves no clients. */
  readonly isWorker: boolean
  readonly files: number
  readonly bytes: number
}

/** A node's status according to the coordinator or, without one, the responding node. */
export interface ShownNode extends Holding {
  readonly url: string
  readonly status: ServiceStatus
  readonly isCoordinator: boolean
  readonly isSelf: boolean
  /** Null if the node is not registered yet. */
  readonly record: ServiceRecord | null
}

/** A node's total uptime and downtime, including the current period, and its number of failures. */
export interface ServiceRecord {
  readonly upMs: Millis
  readonly downMs: Millis
  readonly failures: number
}

/** A node's report of its own health. */
export interface NodeHealth {
  /** Why the node is not fully operational, or null if it is. */
  readonly problem: string | null
  readonly files: number
  readonly bytes: number
  /** The number of under-replicated files. Each is counted by only one node. */
  readonly filesLackingCopies: number
}

/** An event sent to subscribers. */
export type SearchEvent =
  | { readonly type: 'node_joined' | 'node_left' | 'leader_elected'; readonly node: string; readonly url: string }
  /** A node is down, so its files have one replica fewer. */
  | { readonly type: 'replication_required'; readonly node: string; readonly url: string }
  | ({ readonly type: 'file_indexed' | 'file_deleted' } & FileName)

export type StoreFile = Extract<FileRequest, { readonly type: 'STORE FILE' }>

/** A search hit. */
export interface FoundFile extends FileName {
  readonly revision: number
  readonly upload: string
  readonly hash: string
  readonly type: string
  readonly sizeBytes: number
  readonly modifiedMs: number
  readonly snippet: string
  /** The ranges of the snippet to highlight. */
  readonly marked: readonly (readonly [from: number, to: number])[]
  readonly score: number
}

export interface FileAnswer {
  /** An HTTP status. 409 means that another write is in the way or the upload has expired, and 503 can be retried. */
  readonly status: 200 | 400 | 404 | 409 | 413 | 503 | 507
  /** The error message, if the status is not 200. */
  readonly message?: string
  /** Set on a failure if the request may still take effect. Otherwise it definitely had none. */
  readonly mayTakeEffect?: boolean
  readonly file?: FileVersion
  readonly claims?: readonly Claim[]
  readonly bytes?: Uint8Array
  /** The hits, best first and without duplicates. */
  readonly hits?: readonly FoundFile[]
  /** The names of the members that did not reply. `isWhole` is still true if other replicas covered for them. */
  readonly unanswered?: readonly string[]
  readonly isWhole?: boolean
  /** Set if a file that is not among the hits could match by text that is not indexed. */
  readonly hasUnsearchedText?: boolean
  /** Names of the nodes that hold the file. */
  readonly copies?: readonly string[]
  readonly nodes?: readonly ShownNode[]
  readonly root?: string
  readonly health?: NodeHealth
  /** The id of the new checkpoint. */
  readonly checkpoint?: number
  /** A page of a checkpoint's files, including system records. `next` is the cursor if there are more. */
  readonly files?: readonly FileVersion[]
  readonly next?: Position
}
