/** Removes the keys and the data of clusters that earlier releases stored from watched folders. */
import { createHash } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { posix } from 'node:path'
import type { FileName } from '../../../nodes/distrisearch/files/version.ts'
import type { FoundFile } from '../../../nodes/distrisearch/messages/requests.ts'
import type { PeerService } from '../../../runtime/host/services.ts'
import type { Log } from '../../../runtime/log/log.ts'
import { keyIn } from '../../../runtime/tls/key-file.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { Records } from '../access/records.ts'
import type { Desk } from '../files/desk.ts'
import type { FileStore } from '../files/file-store.ts'
import { findFile, listFiles, Unavailable } from '../files/lookup.ts'
import { patience } from '../files/patience.ts'
import { HEAD_BYTES, inPrivateFolders, isWatchedCopy, MARKS, type Secret, secretIn } from '../watching/private-files.ts'
import { keepTrying } from './keep-trying.ts'

export interface StoredSecretsOptions {
  readonly desk: Desk
  readonly store: FileStore
  readonly records: Records
  readonly keyFile: string
  readonly log: Log
}

export const OWN_KEY_EXPOSED =
  'This file held the cluster key, and was removed. Whoever downloaded it is an administrator: stop all nodes and replace access.key.'
const KEY_EXPOSED = 'This file held a key, and was removed. Any user could download it: replace that key.'

const CONCURRENT_REMOVALS = 16
const REMOVE_TIMEOUT_MS: Millis = 60_000
/** A cluster key has 43 characters, and may have a byte order mark and a line end. */
const KEY_FILE_BYTES = { min: 43, max: 48 } as const
const KEY_TYPES: ReadonlySet<string> = new Set(['key', 'pem'])

/** Sweeps the cluster when its node starts. */
export class StoredSecrets implements PeerService {
  private readonly options: StoredSecretsOptions
  private readonly closing = new AbortController()
  private running: Promise<void> | undefined
  /** Whether a sweep has reported and removed the stored keys. */
  hasRemovedKeys = false

  constructor(options: StoredSecretsOptions) {
    this.options = options
    // Every removal in flight listens to this signal.
    setMaxListeners(0, this.closing.signal)
  }

  async start(): Promise<void> {
    // Not awaited: a sweep needs the machine, which starts after its peer services.
    this.running = keepTrying('Looking for stored keys', this.options.log, this.closing.signal, () => this.sweep())
  }

  receive(): void {}

  async stop(): Promise<void> {
    this.closing.abort()
    await this.running
  }

  /** The cluster key, as its file has it. */
  get ownKey(): string {
    return Buffer.from(keyIn(this.options.keyFile)).toString('base64url')
  }

  /** Tells the operator that a key was stored. Call it before the file is removed, so that a crash cannot hide that. */
  async reportStored({ node, path }: FileName, secret: Secret): Promise<void> {
    if (secret === 'data') return
    if (secret === 'own key')
      await this.options.records.change<FileName>(this.exposureRecord, (first) => first ?? { node, path })
    const detail = { path: `${node}/${path}`, problem: secret === 'own key' ? OWN_KEY_EXPOSED : KEY_EXPOSED }
    this.options.log.error({ note: 'folder/key was stored', detail }, `${detail.path}: ${detail.problem}`)
  }

  /** The file in which the current cluster key was stored, if it ever was. */
  async exposure(): Promise<FileName | undefined> {
    return (await this.options.records.find<FileName>(this.exposureRecord))?.value
  }

  /** The record is named after the key, so it stops counting once the key is replaced. */
  private get exposureRecord(): string {
    return `exposed/${createHash('sha256').update(this.ownKey).digest('hex')}`
  }

  private async sweep(): Promise<void> {
    const files: FoundFile[] = []
    for await (const file of listFiles(this.options.desk)) {
      if (isWatchedCopy(file)) files.push(file)
    }
    // Keys go first, because the rest can be thousands of files.
    for (const file of files.filter(mayBeKey)) {
      const secret = await this.secretOf(file)
      if (secret === undefined) continue
      await this.reportStored(file, secret)
      await this.remove(file)
    }
    this.hasRemovedKeys = true
    // The marks go last, so that a sweep that was interrupted still recognizes their folders.
    const unwanted = inPrivateFolders(files)
    const isMark = ({ path }: FoundFile): boolean => MARKS.has(posix.basename(path))
    await this.removeAll(unwanted.filter((file) => !isMark(file)))
    await this.removeAll(unwanted.filter(isMark))
    if (unwanted.length > 0) this.options.log.warn({}, `Removed ${unwanted.length} stored files that belong to Petrel.`)
  }

  /** All nodes sweep at the same time after an upgrade, so each starts at another file. */
  private async removeAll(files: readonly FoundFile[]): Promise<void> {
    const first = Math.floor(Math.random() * files.length)
    const rotated = [...files.slice(first), ...files.slice(0, first)]
    for (let from = 0; from < rotated.length; from += CONCURRENT_REMOVALS) {
      await Promise.all(rotated.slice(from, from + CONCURRENT_REMOVALS).map((file) => this.remove(file)))
    }
  }

  private async remove({ node, path, revision }: FoundFile): Promise<void> {
    const { desk, store } = this.options
    const { status } = await findFile(desk, { node, path })
    if (status !== 404) await store.remove({ node, path }, revision, patience(REMOVE_TIMEOUT_MS, this.closing.signal))
  }

  private async secretOf({ node, path }: FileName): Promise<Secret | undefined> {
    // The record has the text of such a file, and unlike a chunk it cannot be lost by itself.
    const { status, message, file } = await findFile(this.options.desk, { node, path })
    if (status === 404) return undefined
    if (file === undefined) throw new Unavailable(message)
    return secretIn(Buffer.from(file.content!.text), this.ownKey)
  }
}

function mayBeKey({ sizeBytes, type }: FoundFile): boolean {
  const hasSizeOfKey = sizeBytes >= KEY_FILE_BYTES.min && sizeBytes <= KEY_FILE_BYTES.max
  return hasSizeOfKey || (KEY_TYPES.has(type) && sizeBytes <= HEAD_BYTES)
}
