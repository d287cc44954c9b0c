import { EventEmitter } from 'node:events'
import type { ReadStream, WriteStream } from 'node:fs'
import { createInterface, type Interface } from 'node:readline'
import { Readable } from 'node:stream'
import type { ReadableStream } from 'node:stream/web'
import { pieceOf } from './arguments.ts'

export type Promised = (...items: unknown[]) => Promise<unknown>

/** The `fs` functions to which a `FileHandle` delegates. */
export interface HandleHost {
  readonly promised: Readonly<Record<string, Promised>>
  readonly streams: {
    createReadStream(path: unknown, options: object): ReadStream
    createWriteStream(path: unknown, options: object): WriteStream
  }
}

/** The result of `fs.promises.open`. */
export class FileHandle extends EventEmitter {
  #descriptor: number
  #closing: Promise<void> | undefined
  readonly #pending = new Set<Promise<unknown>>()
  readonly #host: HandleHost

  constructor(descriptor: number, host: HandleHost) {
    super()
    this.#descriptor = descriptor
    this.#host = host
  }

  get fd(): number {
    return this.#descriptor
  }

  async #call(name: string, ...items: unknown[]): Promise<unknown> {
    if (this.#descriptor < 0) throw Object.assign(new Error('file closed'), { code: 'EBADF', syscall: name })
    const result = this.#host.promised[name]!(this.#descriptor, ...items)
    this.#pending.add(result)
    try {
      return await result
    } finally {
      this.#pending.delete(result)
    }
  }

  /** As in Node, the descriptor stays open until the calls in progress have completed. */
  async #closeWhenIdle(): Promise<void> {
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending)
    const closed = this.#call('close')
    this.#descriptor = -1
    await closed
  }

  // A bound instance property, as in Node, so that it can be passed as a callback.
  readonly close = async (): Promise<void> => {
    if (this.#closing === undefined) {
      this.#closing = this.#closeWhenIdle()
      this.emit('close')
    }
    await this.#closing
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async read(...items: unknown[]): Promise<object> {
    const { buffer, offset, length, position } = pieceOf(items, 'readSync')
    return await this.#counted('bytesRead', this.#call('read', buffer, offset, length, position), 'buffer', buffer)
  }

  async readv(buffers: unknown, position?: number): Promise<object> {
    return await this.#counted('bytesRead', this.#call('readv', buffers, position), 'buffers', buffers)
  }

  async write(data: unknown, ...items: unknown[]): Promise<object> {
    return await this.#counted('bytesWritten', this.#call('write', data, ...items), 'buffer', data)
  }

  async writev(buffers: unknown, position?: number): Promise<object> {
    return await this.#counted('bytesWritten', this.#call('writev', buffers, position), 'buffers', buffers)
  }

  async #counted(count: string, answer: Promise<unknown>, name: string, buffer: unknown): Promise<object> {
    return Object.assign(Object.create(null) as object, { [count]: await answer, [name]: buffer })
  }

  readFile(options?: unknown): Promise<unknown> {
    return this.#call('readFile', options)
  }

  writeFile(data: unknown, options?: unknown): Promise<unknown> {
    return this.#call('writeFile', data, options)
  }

  appendFile(data: unknown, options?: unknown): Promise<unknown> {
    return this.#call('writeFile', data, options)
  }

  stat(options?: unknown): Promise<unknown> {
    return this.#call('fstat', options)
  }

  truncate(length?: number): Promise<unknown> {
    return this.#call('ftruncate', length)
  }

  sync(): Promise<unknown> {
    return this.#call('fsync')
  }

  datasync(): Promise<unknown> {
    return this.#call('fdatasync')
  }

  chmod(mode: unknown): Promise<unknown> {
    return this.#call('fchmod', mode)
  }

  chown(uid: unknown, gid: unknown): Promise<unknown> {
    return this.#call('fchown', uid, gid)
  }

  utimes(accessed: unknown, modified: unknown): Promise<unknown> {
    return this.#call('futimes', accessed, modified)
  }

  // ── Streams ──────────────────────────────────────────────────────────────────────────────────────────────────

  createReadStream(options?: object): ReadStream {
    return this.#host.streams.createReadStream(undefined, { ...options, fd: this })
  }

  createWriteStream(options?: object): WriteStream {
    return this.#host.streams.createWriteStream(undefined, { ...options, fd: this })
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity })
  }

  readableWebStream(): ReadableStream {
    return Readable.toWeb(this.createReadStream({ autoClose: false }))
  }
}
