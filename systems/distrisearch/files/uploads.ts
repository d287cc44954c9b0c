import { randomUUID } from 'node:crypto'
import { createWriteStream, mkdirSync, readdirSync, statSync } from 'node:fs'
import { readFile, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { type Readable, Transform } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import { type FileStore, MOST_FILE_BYTES, NotStored, type Stored, type WriteOptions } from './file-store.ts'
import { whileClientWaits } from './patience.ts'
import { makePrivateFolder } from '../../../runtime/disk/make-folder.ts'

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
}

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
    await writeFile(join(this.folder, id, 'upload.json'), JSON.stringify(upload))
    return id
  }

  /** Undefined if the upload is unknown, complete or expired. */
  async find(id: string): Promise<(Upload & Progress) | undefined> {
    if (!/^[\da-f-]{36}$/.test(id)) return undefined
    try {
      const upload = JSON.parse(await readFile(join(this.folder, id, 'upload.json'), 'utf8')) as Upload
      return { ...upload, received: (await stat(this.contentOf(id, upload))).size }
    } catch {
      return undefined
    }
  }

  /** Appends the next part. Received bytes are kept even if the connection breaks. */
  async take(id: string, offset: number, bytes: Readable, options?: UploadOptions): Promise<Progress> {
    if (this.busy.has(id)) throw new NotStored({ status: 409, message: 'another request is writing to this upload' })
    this.busy.add(id)
    try {
      const upload = await this.find(id)
      if (upload === undefined) throw new NotStored({ status: 404, message: 'there is no such upload' })
      const { received, sizeBytes } = upload
      if (offset !== received) {
        throw new NotStored({ status: 409, message: `the upload continues at offset ${received}, not ${offset}` })
      }
      const content = this.contentOf(id, upload)
      const limit = sizeBytes ?? MOST_FILE_BYTES
      await pipeline(
        bytes,
        atMost(limit - received),
        createWriteStream(content, { flags: 'r+', start: received }),
      ).catch(async (error: unknown) => {
        // Discard an oversized part entirely, because any of it may be wrong.
        if (error instanceof NotStored) await truncate(content, received)
        throw error
      })
      const { size } = await stat(content)
      return sizeBytes === null || size === sizeBytes
        ? await this.finish(id, upload, content, options)
        : { received: size }
    } finally {
      this.busy.delete(id)
    }
  }

  async forget(id: string): Promise<void> {
    await rm(join(this.folder, id), { recursive: true, force: true })
  }

  private async finish(
    id: string,
    { path, modifiedMs }: Upload,
    absolutePath: string,
    options?: UploadOptions,
  ): Promise<Progress> {
    const stored = await whileClientWaits(STORE_TIMEOUT_MS, options?.hungUp, async (deadline) => {
      const name = await this.store.targetOf({ node: UPLOADS, path }, deadline)
      return this.store.store(name, { absolutePath, modifiedMs }, deadline, options)
    })
    await this.forget(id)
    this.onStored(stored.file)
    return { ...stored, received: stored.file.content!.sizeBytes }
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

function atMost(mostBytes: number): Transform {
  let left = mostBytes
  return new Transform({
    transform: (chunk: Buffer, _encoding, done) => {
      left -= chunk.length
      if (left >= 0) done(null, chunk)
      else done(new NotStored({ status: 413, message: 'the upload is larger than its declared size' }))
    },
  })
}
