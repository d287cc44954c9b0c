import { randomUUID } from 'node:crypto'
import { mkdirSync, readdirSync, statSync } from 'node:fs'
import { type FileHandle, open, readFile, rename, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { extname, join } from 'node:path'
import type { Readable } from 'node:stream'
import { z } from 'zod'
import type { FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import { syncFolder } from '../../../runtime/disk/durable.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'
import { type FileStore, MOST_FILE_BYTES, type Stored, type WriteOptions, WrongContent } from './file-store.ts'
import { NotStored } from './not-stored.ts'
import { whileClientWaits } from './patience.ts'
import { parseJson, sha256OfFile, unlessMissing } from './reading.ts'
import { isIoError } from '../../../runtime/disk/io-error.ts'

/** The node name under which uploaded files are stored, whichever node received them. */
export const UPLOADS = 'uploads'

/** An incomplete upload is deleted after being idle for this long. */
const EXPIRES_AFTER_MS = 24 * 3_600_000
const STORE_TIMEOUT_MS = 60_000

export interface Upload {
  readonly path: string
  readonly modifiedMs: number
  /** Null if the size is unknown until the request ends. */
  readonly sizeBytes: number | null
  /** The SHA-256 that the client has declared, in hex. */
  readonly sha256?: string | undefined
}

/** `received` counts only bytes that are synced. Releases up to 0.9 did not record it, so their uploads start again. */
const savedUploadSchema = z.object({
  path: z.string(),
  modifiedMs: z.number(),
  sizeBytes: z.int().nullable(),
  sha256: z.string().optional(),
  received: z.int().default(0),
})

export interface UploadOptions extends WriteOptions {
  readonly hungUp?: AbortSignal
}

/** The bytes received so far, and the stored file once the upload is complete. */
export interface Progress extends Partial<Stored> {
  readonly received: number
}

/**
 * Resumable uploads. Parts are kept on this node's disk until the file is complete, so an upload survives lost
 * connections and restarts.
 */
export class Uploads {
  private readonly folder: string
  private readonly store: FileStore
  private readonly onStored: (file: FileVersion) => void
  private readonly busy = new Set<string>()

  constructor(folder: string, store: FileStore, onStored: (file: FileVersion) => void = () => {}) {
    this.folder = folder
    this.store = store
    this.onStored = onStored
  }

  async begin(upload: Upload): Promise<string> {
    await this.forgetOld()
    const id = randomUUID()
    mkdirSync(join(this.folder, id), { recursive: true })
    await writeFile(this.contentOf(id, upload), '')
    await writeFile(this.stateOf(id), JSON.stringify({ ...upload, received: 0 }))
    return id
  }

  /** Undefined if the upload is unknown, complete or expired. */
  async find(id: string): Promise<(Upload & Progress) | undefined> {
    if (!/^[\da-f-]{36}$/.test(id)) return undefined
    const text = await unlessMissing(readFile(this.stateOf(id), 'utf8'))
    // A power loss can leave the files of an upload that had not received a part yet empty, or missing.
    const upload = savedUploadSchema.safeParse(parseJson(text ?? '')).data
    const content = upload && (await unlessMissing(stat(this.contentOf(id, upload))))
    return content !== undefined && content.size >= upload!.received ? upload : undefined
  }

  /** Appends the next part. Received bytes are kept even if the connection breaks. */
  async take(id: string, offset: number, bytes: Readable, options?: UploadOptions): Promise<Progress> {
    if (this.busy.has(id)) throw new NotStored({ status: 409, message: 'another request is writing to this upload' })
    this.busy.add(id)
    try {
      const upload = await this.find(id)
      if (upload === undefined) throw new NotStored({ status: 404, message: 'there is no such upload' })
      if (offset !== upload.received) {
        const message = `the upload continues at offset ${upload.received}, not ${offset}`
        throw new NotStored({ status: 409, message })
      }
      const received = await this.append(id, upload, bytes)
      const isComplete = upload.sizeBytes === null || received === upload.sizeBytes
      return isComplete ? await this.finish(id, upload, options) : { received }
    } finally {
      this.busy.delete(id)
    }
  }

  /** Returns the number of bytes that the upload then has. */
  private async append(id: string, upload: Upload & Progress, bytes: Readable): Promise<number> {
    const maxBytes = upload.sizeBytes ?? MOST_FILE_BYTES
    const content = await open(this.contentOf(id, upload), 'a')
    let received = upload.received
    try {
      // Bytes beyond the recorded length were never synced, so a power loss may have turned them into zeros.
      await truncate(this.contentOf(id, upload), received)
      for await (const chunk of bytes as AsyncIterable<Buffer>) {
        if (received + chunk.length > maxBytes) {
          // An oversized part is discarded entirely, because any of it may be wrong.
          received = upload.received
          throw new NotStored({ status: 413, message: 'the upload is larger than its declared size' })
        }
        await content.appendFile(chunk)
        received += chunk.length
      }
    } finally {
      const canResume = upload.sizeBytes !== null && received > upload.received
      try {
        if (canResume) await this.record(id, { ...upload, received }, content)
      } finally {
        await content.close()
      }
    }
    return received
  }

  /** Syncs the content, and only then records its length. */
  private async record(id: string, upload: Upload & Progress, content: FileHandle): Promise<void> {
    const state = this.stateOf(id)
    await content.sync()
    await writeFile(`${state}.new`, JSON.stringify(upload), { flush: true })
    await rename(`${state}.new`, state)
    await syncFolder(join(this.folder, id))
    await syncFolder(this.folder)
  }

  async forget(id: string): Promise<void> {
    await rm(join(this.folder, id), { recursive: true, force: true }).catch((error: unknown) => {
      // The upload's own result must stand. What remains expires like an abandoned upload.
      if (!isIoError(error)) throw error
    })
  }

  private async finish(id: string, upload: Upload, options?: UploadOptions): Promise<Progress> {
    const { path, modifiedMs } = upload
    const absolutePath = this.contentOf(id, upload)
    // With a hash, a name that is taken is refused before any chunk is stored.
    const sha256 = upload.sha256 ?? (await sha256OfFile(absolutePath))
    const stored = await whileClientWaits(STORE_TIMEOUT_MS, options?.hungUp, async (deadline) => {
      const name = await this.store.targetOf({ node: UPLOADS, path }, deadline)
      return this.store.store(name, { absolutePath, modifiedMs, sha256 }, deadline, options)
    }).catch(async (error: unknown) => {
      if (error instanceof WrongContent) await this.forget(id)
      throw error
    })
    await this.forget(id)
    this.onStored(stored.file)
    return { ...stored, received: stored.file.content!.sizeBytes }
  }

  private stateOf(id: string): string {
    return join(this.folder, id, 'upload.json')
  }

  /** The temporary file keeps the extension, which text extraction relies on. */
  private contentOf(id: string, { path }: Upload): string {
    const extension = extname(path)
    return join(this.folder, id, `content${/^\.[\w-]{1,32}$/.test(extension) ? extension : ''}`)
  }

  private async forgetOld(): Promise<void> {
    makePrivateFolder(this.folder)
    const old = readdirSync(this.folder).filter((id) => !this.busy.has(id) && isOld(join(this.folder, id)))
    await Promise.all(old.map((id) => this.forget(id)))
  }
}

/** Other requests create and remove uploads meanwhile, so a folder may still be empty, or already gone. */
function isOld(folder: string): boolean {
  try {
    const files = readdirSync(folder).map((name) => join(folder, name))
    const paths = files.length === 0 ? [folder] : files
    const lastWriteMs = Math.max(...paths.map((path) => statSync(path).mtimeMs))
    return Date.now() - lastWriteMs > EXPIRES_AFTER_MS
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}
