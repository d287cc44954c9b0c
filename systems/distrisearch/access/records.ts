import { createHash, randomUUID } from 'node:crypto'
import { ACCESS_NODE, type FileVersion, type FileName } from '../../../nodes/distrisearch/files/version.ts'
import type { FileAnswer } from '../../../nodes/distrisearch/messages/requests.ts'
import type { Desk } from '../files/desk.ts'
import { insist, patience } from '../files/patience.ts'
import { Unavailable, listFiles } from '../files/lookup.ts'

const TIMEOUT_MS = 5_000
const MAX_ATTEMPTS = 10

export interface SystemRecord<Value> {
  readonly value: Value
  /** A version id that changes with every write. */
  readonly state: string
}

const CLUSTER_ID = 'cluster-id'

/** False for records that describe one running cluster, and mean nothing in another. */
export function isRestorable({ node, path }: FileName): boolean {
  return node !== ACCESS_NODE || !(path === CLUSTER_ID || /^(?:attempts|requests|watched)\//.test(path))
}

/** Small JSON documents shared by all nodes. They are stored as files, but on more replicas in a large cluster. */
export class Records {
  private readonly desk: Pick<Desk, 'ask'>

  constructor(desk: Pick<Desk, 'ask'>) {
    this.desk = desk
  }

  async find<Value>(path: string): Promise<SystemRecord<Value> | undefined> {
    const file = await this.fileAt(path)
    return file?.content ? { value: JSON.parse(file.content.text) as Value, state: file.upload } : undefined
  }

  /**
   * Replaces a record with the result of `next`, where null deletes it. Retries after a concurrent change, so `next`
   * may be called several times. If it returns undefined, nothing changes and the result is false.
   */
  async change<Value>(path: string, next: (value: Value | undefined) => Value | null | undefined): Promise<boolean> {
    let lastRevision = 0
    for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
      const known = await this.fileAt(path)
      const value = next(known?.content ? (JSON.parse(known.content.text) as Value) : undefined)
      if (value === undefined) return false
      if (known === undefined && value === null) return true
      const file = versionOf(path, value, Math.max(lastRevision, known?.revision ?? 0) + 1)
      const answer = await this.ask({ type: 'STORE FILE', file })
      if (answer.status === 409) {
        // Reads do not return a tombstone, but the new revision must exceed its revision.
        const isDeletion = answer.file?.content === null
        lastRevision = isDeletion ? answer.file!.revision : 0
      } else if (answer.status !== 200) throw unavailable(answer)
      // Only one of two concurrent writes wins, so read back to see whether it was this one.
      else if ((await this.fileAt(path))?.upload === (value === null ? undefined : file.upload)) return true
    }
    throw new Unavailable('the record is being changed concurrently; try again')
  }

  /** The names of the records in a folder. */
  async list(folder: string): Promise<readonly string[]> {
    const names: string[] = []
    for await (const { path } of listFiles(this.desk, { node: ACCESS_NODE, path: `${folder}/` }))
      names.push(path.slice(folder.length + 1))
    return names
  }

  /** The id of the cluster's data. The cluster key is no substitute, because a rebuilt cluster may reuse it. */
  async clusterId(): Promise<string> {
    const known = await this.find<string>(CLUSTER_ID)
    if (known !== undefined) return known.value
    await this.change<string>(CLUSTER_ID, (id = randomUUID()) => id)
    return this.clusterId()
  }

  private async fileAt(path: string): Promise<FileVersion | undefined> {
    const answer = await this.ask({ type: 'FIND FILE', node: ACCESS_NODE, path })
    if (answer.status === 404) return undefined
    if (answer.file === undefined) throw unavailable(answer)
    return answer.file
  }

  private ask(request: Parameters<Desk['ask']>[0]): Promise<FileAnswer> {
    return insist(this.desk, request, patience(TIMEOUT_MS))
  }
}

function unavailable({ message = 'no answer' }: FileAnswer): Unavailable {
  return new Unavailable(`accounts are temporarily unavailable: ${message}`)
}

function versionOf(path: string, value: unknown, revision: number): FileVersion {
  const text = JSON.stringify(value)
  const hash = createHash('sha256').update(text).digest('hex')
  const content = {
    type: 'json',
    sizeBytes: text.length,
    modifiedMs: Date.now(),
    hash,
    pieces: [],
    pieceBytes: 1,
    text,
  }
  return { node: ACCESS_NODE, path, revision, upload: randomUUID(), content: value === null ? null : content }
}
