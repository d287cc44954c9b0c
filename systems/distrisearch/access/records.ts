import { createHash, randomUUID } from 'node:crypto'
import { ACCESS_NODE, type FileVersion, type FileName } from '../../../nodes/distrisearch/files/version.ts'
import type { FileAnswer } from '../../../nodes/distrisearch/messages/requests.ts'
import { type NewVersion, writeClaimed, type WriteResult } from '../files/claimed-write.ts'
import type { Desk } from '../files/desk.ts'
import { KeyedQueue } from '../files/keyed-queue.ts'
import { NotStored } from '../files/not-stored.ts'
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
  return node !== ACCESS_NODE || !(path === CLUSTER_ID || /^(?:attempts|exposed|requests|watched)\//.test(path))
}

/** Small JSON documents shared by all nodes. They are stored as files, but on more replicas in a large cluster. */
export class Records {
  private readonly desk: Pick<Desk, 'ask'>
  /** Changes through this node take turns, so that they do not compete for claims. */
  private readonly writes = new KeyedQueue()

  constructor(desk: Pick<Desk, 'ask'>) {
    this.desk = desk
  }

  async find<Value>(path: string): Promise<SystemRecord<Value> | undefined> {
    const file = await this.fileAt(path)
    return file?.content ? { value: JSON.parse(file.content.text) as Value, state: file.upload } : undefined
  }

  /**
   * Replaces a record with the result of `next`, where null deletes it. Retries after a concurrent change, so `next`
   * may be called several times. If it returns undefined, nothing changes and the result is false. Throws
   * {@link NotStored} or `Dropped`.
   */
  async change<Value>(path: string, next: (value: Value | undefined) => Value | null | undefined): Promise<boolean> {
    let isAbsentAsWanted = false
    const nextVersion = (latest: FileVersion | undefined): NewVersion | undefined => {
      const known = latest?.content ? (JSON.parse(latest.content.text) as Value) : undefined
      const value = next(known)
      isAbsentAsWanted = known === undefined && value === null
      return value === undefined || isAbsentAsWanted ? undefined : versionOf(path, value)
    }
    const deadline = patience(TIMEOUT_MS)
    const write = (): Promise<WriteResult> =>
      writeClaimed(this.desk, { node: ACCESS_NODE, path }, nextVersion, deadline)
    for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
      const result = await this.writes.run(path, write, AbortSignal.timeout(TIMEOUT_MS))
      if (result !== 'overtaken') return result !== 'declined' || isAbsentAsWanted
    }
    throw new NotStored({ status: 409, message: 'other changes of the same record keep replacing this one' })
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

function versionOf(path: string, value: unknown): NewVersion {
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
  return { node: ACCESS_NODE, path, upload: randomUUID(), content: value === null ? null : content }
}
