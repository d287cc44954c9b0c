import type { PageFile, SendingRequest } from './dom.ts'
import type { PageTools, Refusal } from './tools.ts'

/**
 * The result of an upload. `taken` means that a different file, with this hash, exists at its path. `unknown` means that
 * the upload was stopped after its last part had been sent without an answer.
 */
export type Outcome =
  | { readonly kind: 'stored'; readonly problem?: string | undefined }
  | { readonly kind: 'taken'; readonly hash: string }
  | { readonly kind: 'there already' | 'unknown' }

interface StoredFile {
  readonly hash: string
  readonly sizeBytes: number
  readonly modified: string
}

export type Stage = 'sending' | 'storing' | 'interrupted'

interface Place {
  readonly upload: string
  readonly received: number
  readonly pieceBytes: number
}

interface Begun {
  readonly upload: string
  readonly sinceMs: number
}

/** Uploads one file. It can resume after an interruption, even across a page reload. */
export class Transfer {
  readonly tools: PageTools
  readonly file: PageFile
  readonly path: string
  readonly tell: (stage: Stage, sentBytes: number) => void
  /** The node deletes incomplete uploads after a day. */
  readonly keptMs = 24 * 3_600_000
  readonly longestWaitMs = 10_000
  /** Browsers can hash a file only in one piece, in memory. */
  readonly maxHashedBytes = 128 << 20
  /** The last part cannot be stopped, so it is kept short. */
  readonly maxLastPartBytes = 64 << 10
  /** The hash of the stored file that the user has agreed to replace. */
  replaces: string | undefined = undefined
  sha256: string | undefined = undefined
  isStopped = false
  isSendingLastPart = false
  /** Set once a last part has gone without a definite answer. */
  mayBeStored = false
  waitMs = 500
  request: SendingRequest | undefined = undefined

  constructor(tools: PageTools, file: PageFile, path: string, tell: Transfer['tell']) {
    this.tools = tools
    this.file = file
    this.path = path
    this.tell = tell
  }

  get modified(): string {
    return new Date(this.file.lastModified).toISOString()
  }

  /** The node may already be storing a last part, so its answer is awaited. */
  stop(): void {
    this.isStopped = true
    if (!this.isSendingLastPart) this.request?.abort()
  }

  /** Retries transient failures and throws on permanent ones. */
  async send(): Promise<Outcome> {
    for (;;) {
      try {
        return await this.attempt()
      } catch (error) {
        const { status, mayHaveEffect } = error as Refusal
        this.mayBeStored ||= this.isSendingLastPart && mayHaveEffect
        this.isSendingLastPart = false
        if (this.isStopped && this.mayBeStored) return { kind: 'unknown' }
        if (this.isStopped) throw this.tools.refusal(-1, 'stopped')
        // Another upload has taken the name meanwhile, which the next attempt finds out.
        if (status === 412) continue
        if (![0, 404, 409, 502, 503, 504].includes(status)) throw error
        this.tell('interrupted', 0)
        await this.tools.pause(this.waitMs)
        this.waitMs = Math.min(2 * this.waitMs, this.longestWaitMs)
      }
    }
  }

  async attempt(): Promise<Outcome> {
    this.sha256 ??= await this.hash()
    const there = await this.look()
    // An earlier attempt may have succeeded, although its response was lost.
    if (there !== undefined && this.isSameAs(there)) return { kind: this.mayBeStored ? 'stored' : 'there already' }
    if (there !== undefined && there.hash !== this.replaces) return { kind: 'taken', hash: there.hash }
    const { upload, received, pieceBytes } = await this.begin()
    for (let offset = received; ;) {
      const bytes = await this.read(offset, this.endOfPart(offset, pieceBytes))
      if (this.isStopped) throw this.tools.refusal(-1, 'stopped')
      const answer = await this.put(`/api/uploads/${upload}?offset=${offset}`, bytes, offset, there?.hash)
      this.waitMs = 500
      offset = answer.received
      if (answer.id === undefined) continue
      this.remember(undefined)
      return { kind: 'stored', problem: answer.problem }
    }
  }

  endOfPart(offset: number, pieceBytes: number): number {
    const { size } = this.file
    return size - offset <= this.maxLastPartBytes ? size : Math.min(offset + pieceBytes, size - 1)
  }

  /** Returns undefined if the file is too large, or the page was not loaded over HTTPS. */
  async hash(): Promise<string | undefined> {
    const { subtle } = this.tools.window.crypto
    if (subtle === undefined || this.file.size > this.maxHashedBytes) return undefined
    const digest = await subtle.digest('SHA-256', await this.read(0, this.file.size))
    return Array.from(new Uint8Array(digest), (byte) => byte.toString(16).padStart(2, '0')).join('')
  }

  /** Without a hash, size and time decide, so that uploading a folder again only sends what is missing. */
  isSameAs({ hash, sizeBytes, modified }: StoredFile): boolean {
    if (this.sha256 !== undefined) return hash === this.sha256
    return sizeBytes === this.file.size && modified === this.modified
  }

  /** Returns the file that is stored at the path, if there is one. */
  async look(): Promise<StoredFile | undefined> {
    try {
      return (await this.tools.ask(`/api/files/${this.tools.fileId('uploads', this.path)}`)) as StoredFile
    } catch (error) {
      // An invalid path is reported when the upload begins.
      if (![400, 404, 431].includes((error as Refusal).status)) throw error
      return undefined
    }
  }

  async begin(): Promise<Place> {
    const begun = this.remembered()[this.key]
    if (begun !== undefined) {
      try {
        return (await this.tools.ask(`/api/uploads/${begun.upload}`)) as Place
      } catch (error) {
        if ((error as Refusal).status !== 404) throw error
      }
    }
    const announced = { path: this.path, sizeBytes: this.file.size, modified: this.modified, sha256: this.sha256 }
    const place = (await this.tools.ask('/api/uploads', { method: 'POST', body: JSON.stringify(announced) })) as Place
    this.remember(place.upload)
    return place
  }

  /** Reads before sending, so that an unreadable file is not mistaken for a lost connection. */
  async read(from: number, to: number): Promise<ArrayBuffer> {
    try {
      return await this.file.slice(from, to).arrayBuffer()
    } catch {
      throw this.tools.refusal(-1, 'it can’t be read, or has changed since it was chosen')
    }
  }

  put(address: string, bytes: ArrayBuffer, offset: number, replacedHash: string | undefined): Promise<Progress> {
    const { window } = this.tools
    const request = new window.XMLHttpRequest()
    this.request = request
    const isLast = offset + bytes.byteLength >= this.file.size
    this.isSendingLastPart = isLast
    this.tell(isLast && bytes.byteLength === 0 ? 'storing' : 'sending', offset)
    return new Promise((resolve, reject) => {
      const lost = (): void => reject(this.tools.refusal(0, 'the connection was lost'))
      request.upload.addEventListener('progress', ({ loaded }) =>
        this.tell(isLast && loaded >= bytes.byteLength ? 'storing' : 'sending', offset + loaded),
      )
      request.addEventListener('error', lost)
      request.addEventListener('abort', lost)
      request.addEventListener('load', () => {
        try {
          resolve(this.tools.taken(address, request.status, JSON.parse(request.responseText)) as Progress)
        } catch (error) {
          reject(error as Error)
        }
      })
      request.open('PUT', address)
      if (replacedHash !== undefined) request.setRequestHeader('if-match', `"${replacedHash}"`)
      request.send(bytes)
    })
  }

  // Resuming after a reload

  get key(): string {
    return `${this.path}\n${this.file.size}\n${this.file.lastModified}\n${this.sha256 ?? ''}`
  }

  remembered(): Record<string, Begun> {
    try {
      const begun = JSON.parse(this.tools.window.localStorage.getItem('uploads') ?? '{}') as Record<string, Begun>
      const isFresh = ([, { sinceMs }]: readonly [string, Begun]): boolean => Date.now() - sinceMs < this.keptMs
      return Object.fromEntries(Object.entries(begun).filter(isFresh))
    } catch {
      return {}
    }
  }

  remember(upload: string | undefined): void {
    const { [this.key]: _before, ...others } = this.remembered()
    const begun = upload === undefined ? others : { ...others, [this.key]: { upload, sinceMs: Date.now() } }
    try {
      this.tools.window.localStorage.setItem('uploads', JSON.stringify(begun))
    } catch {
      // Without storage, the upload cannot resume after a reload.
    }
  }
}

interface Progress {
  readonly received: number
  readonly id?: string
  readonly problem?: string
}
