import { bytesToHex } from '@noble/hashes/utils.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { remembered } from '../../remembered.ts'
import { versionSchema } from './version-schema.ts'

/** Identifies a file by its source node and its path there. */
export interface FileName {
  readonly node: string
  readonly path: string
}

/**
 * Whether a name belongs to a system record. These are replicated like files but hidden from searches. No host name
 * starts with a dot.
 */
export function isOfSystem({ node }: Pick<FileName, 'node'>): boolean {
  return node.startsWith('.')
}

/** The reserved node name of accounts, revoked tokens, public folders and rate limits. */
export const ACCESS_NODE = '.access'

export interface FileContent {
  /** The file type used by filters, such as `pdf`. */
  readonly type: string
  readonly sizeBytes: number
  readonly modifiedMs: number
  /** The hex SHA-256 of the whole file. `pieces` has those of its chunks, in order. */
  readonly hash: string
  readonly pieces: readonly string[]
  /** The chunk size. The last chunk may be shorter. */
  readonly pieceBytes: number
  /** The extracted text to index. */
  readonly text: string
}

/** An immutable version of a file. */
export interface FileVersion extends FileName {
  /** Higher than any revision that the writer had seen. Ordering by wall clock would lose writes. */
  readonly revision: number
  /** The unique upload id, under which the chunks are stored. */
  readonly upload: string
  /** Null for a tombstone, which stops a stale copy from resurrecting the file. */
  readonly content: FileContent | null
}

export type VersionName = Pick<FileVersion, 'revision' | 'upload'>

export const FILE_KEY_PREFIX = 'file/'

/** A file's storage key. The length prefix keeps different node and path pairs from colliding. */
export function fileKey({ node, path }: FileName): string {
  return `${FILE_KEY_PREFIX}${node.length}:${node}${path}`
}

export function isFileKey(key: string): boolean {
  return key.startsWith(FILE_KEY_PREFIX)
}

export function sha256Of(bytes: Uint8Array): string {
  return bytesToHex(sha256(bytes))
}

/** Whether `one` supersedes `other`. The upload id breaks ties, so all nodes agree on concurrent writes. */
export function isLater(one: VersionName, other: VersionName): boolean {
  return one.revision === other.revision ? one.upload > other.upload : one.revision > other.revision
}

export function encodeVersion(version: FileVersion): string {
  return JSON.stringify(version)
}

/** Returns the latest version among a key's values, if any. */
export function latestOf(values: readonly unknown[]): FileVersion | undefined {
  let latest: FileVersion | undefined
  for (const version of versionsIn(values)) if (latest === undefined || isLater(version, latest)) latest = version
  return latest
}

/** Parses file versions, skipping invalid values. */
export function versionsIn(values: readonly unknown[]): readonly FileVersion[] {
  return values.flatMap((value) => (typeof value === 'string' ? (versionIn(value) ?? []) : []))
}

const versionIn = remembered(
  (text): FileVersion | undefined => {
    try {
      return versionSchema.safeParse(JSON.parse(text)).data
    } catch {
      return undefined
    }
  },
  { texts: 1_024, characters: 1_024 },
)
