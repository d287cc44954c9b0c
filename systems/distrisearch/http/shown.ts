import type { FileName, FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import type { FoundFile, SearchEvent, ShownNode } from '../../../nodes/distrisearch/messages/requests.ts'
import { type Reliability, reliabilityOf } from '../../../nodes/distrisearch/roster/reliability.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { fileId } from '../../../nodes/distrisearch/files/file-id.ts'
import { resourceId } from '../files/resource-id.ts'
import { extractionOf } from '../files/upload-id.ts'
import { problemMessage } from '../extraction/extracted-text.ts'

/** A file's representation in the HTTP API. */
export interface ShownFile extends FileName {
  /** The resource id, which is the same for all versions. */
  readonly id: string
  /** The id of this version. */
  readonly fileId: string
  readonly type: string
  readonly sizeBytes: number
  readonly modified: string
  /** SHA-256 of the content. */
  readonly hash: string
  readonly revision: number
  /** Why not all of its text is searchable. */
  readonly problem?: string | undefined
}

export function shownFile(file: FileVersion): ShownFile {
  const { node, path, revision } = file
  const { type, sizeBytes, modifiedMs, hash } = file.content!
  const modified = shownTime(modifiedMs)
  return {
    id: resourceId(file),
    fileId: fileId(file, hash),
    node,
    path,
    type,
    sizeBytes,
    modified,
    hash,
    revision,
    problem: problemMessage(extractionOf(file.upload)),
  }
}

export interface ShownHit extends Pick<
  ShownFile,
  'id' | 'fileId' | 'node' | 'path' | 'type' | 'sizeBytes' | 'modified' | 'problem'
> {
  readonly snippet: string
  readonly marked: FoundFile['marked']
  readonly score: number
}

export function shownHit(hit: FoundFile): ShownHit {
  const { node, path, type, sizeBytes, modifiedMs, snippet, marked, score } = hit
  return {
    id: resourceId(hit),
    fileId: fileId(hit, hit.hash),
    node,
    path,
    type,
    sizeBytes,
    modified: shownTime(modifiedMs),
    snippet,
    marked,
    score,
    problem: problemMessage(extractionOf(hit.upload)),
  }
}

/** The largest time that a `Date` can represent. */
export const LAST_TIME_MS = 8.64e15

export function shownTime(timeMs: number): string {
  return new Date(Math.max(-LAST_TIME_MS, Math.min(timeMs, LAST_TIME_MS))).toISOString()
}

export interface ListedNode extends Pick<ShownNode, 'name' | 'url' | 'status' | 'isCoordinator' | 'files' | 'bytes'> {
  readonly role: 'COORDINATOR' | 'WORKER' | 'HYBRID'
  /** Null: the coordinator does not know the node yet. */
  readonly reliability: (Reliability & { readonly failures: number; readonly observedMs: Millis }) | null
}

/**
 * A node's representation in the HTTP API. The coordinator is listed as such, although it also keeps its other role.
 */
export function shownNode({ isWorker, isSelf: _isSelf, record, ...node }: ShownNode): ListedNode {
  const role = node.isCoordinator ? 'COORDINATOR' : isWorker ? 'WORKER' : 'HYBRID'
  if (record === null) return { ...node, role, reliability: null }
  const { failures, upMs, downMs } = record
  return { ...node, role, reliability: { ...reliabilityOf(record), failures, observedMs: upMs + downMs } }
}

/** The name and data of a server-sent event. */
export function shownEvent({ type, ...event }: SearchEvent): readonly [name: string, data: object] {
  return [type, 'path' in event ? { id: resourceId(event), ...event } : event]
}
