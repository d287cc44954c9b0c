import type { PageFile, SendingRequest } from './dom.ts'
import type { PageTools, Refusal } from './tools.ts'

/** The result of an upload. `taken` means that a different file exists at its path. */
export type Outcome =
  | { readonly kind: 'stored'; readonly problem?: string | undefined }
  | { readonly kind: 'there already' | 'taken' }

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
  mayReplace = false
  isStopped = false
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

  stop(): void {
    this.isStopped = true
    this.request?.abort()
  }

  /** Retries transient failures and throws on permanent ones. */
  async send(): Promise<Outcome> {
    for (;;) {
      try {
        return await this.attempt()
      } catch (error) {
        const { status } = error as Refusal
        if (this.isStopped) throw this.tools.refusal(-1, 'stopped')
        if (![0, 404, 409, 502, 503, 504].includes(status)) throw error
        this.tell('interrupted', 0)
        await this.tools.pause(this.waitMs)
        this.waitMs = Math.min(2 * this.waitMs, this.longestWaitMs)
      }
    }
  }

  async attempt(): Promise<Outcome> {
    const there = await this.look()
    // An earlier attempt succeeded, but its response was lost.
    if (there === 'there already' && this.request !== undefined) return { kind: 'stored' }
    if (there !== 'nothing' && !(there === 'taken' && this.mayReplace)) return { kind: there }
    const { upload, received, pieceBytes } = await this.begin()
    for (let offset = received; ;) {
      if (this.isStopped) throw this.tools.refusal(-1, 'stopped')
      const bytes = await this.read(offset, offset + pieceBytes)
      const answer = await this.put(`/api/uploads/${upload}?offset=${offset}`, bytes, offset)
      this.waitMs = 500
      offset = answer.received
      if (answer.id === undefined) continue
      this.remember(undefined)
      return { kind: 'stored', problem: answer.problem }
    }
  }

  /**
   * Treats a file with the same size and time as identical, so that uploading a folder again only sends what is
   * missing.
   */
  async look(): Promise<'nothing' | 'taken' | 'there already'> {
    try {
      const there = await this.tools.ask(`/api/files/${this.tools.fileId('uploads', this.path)}`)
      const { sizeBytes, modified } = there as { readonly sizeBytes: number; readonly modified: string }
      return sizeBytes === this.file.size && modified === this.modified ? 'there already' : 'taken'
    } catch (error) {
      // An invalid path is reported when the upload begins.
      if (![400, 404, 431].includes((error as Refusal).status)) throw error
      return 'nothing'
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
    const announced = { path: this.path, sizeBytes: this.file.size, modified: this.modified }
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

  put(address: string, bytes: ArrayBuffer, offset: number): Promise<Progress> {
    const { window } = this.tools
    const request = new window.XMLHttpRequest()
    this.request = request
    const isLast = offset + bytes.byteLength >= this.file.size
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
          resolve(this.tools.taken(request.status, JSON.parse(request.responseText)) as Progress)
        } catch (error) {
          reject(error as Error)
        }
      })
      request.open('PUT', address)
      request.send(bytes)
    })
  }

  // Resuming after a reload

  get key(): string {
    return `${this.path}\n${this.file.size}\n${this.file.lastModified}`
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
