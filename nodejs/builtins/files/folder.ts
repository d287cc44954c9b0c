import type { Dirent } from 'node:fs'
import { mustBeFunction } from '../../host/arguments.ts'
import type { Later } from '../later.ts'
import { codedError } from './arguments.ts'

type Done = (error: unknown, entry?: unknown) => void

/** The result of `opendir`. Iterates over the entries that the directory had when it was opened. */
export class Dir {
  readonly path: string
  readonly #entries: Dirent[]
  readonly #later: Later
  /** Asynchronous calls complete in order. The first one is in progress. */
  readonly #pending: (() => void)[] = []
  #isClosed = false

  constructor(path: string, entries: Dirent[], later: Later) {
    this.path = path
    this.#entries = entries
    this.#later = later
  }

  readSync(): Dirent | null {
    this.#mustBeIdle()
    return this.#read()
  }

  closeSync(): void {
    this.#mustBeIdle()
    this.#close()
  }

  read(done?: Done): Promise<unknown> | undefined {
    return this.#enqueue(() => this.#read(), done)
  }

  close(done?: Done): Promise<unknown> | undefined {
    return this.#enqueue(() => this.#close(), done)
  }

  async *entries(): AsyncGenerator {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry
    } finally {
      await this.close()
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator {
    return this.entries()
  }

  #read(): Dirent | null {
    if (this.#isClosed) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed')
    return this.#entries.shift() ?? null
  }

  #close(): void {
    this.#read()
    this.#isClosed = true
  }

  #mustBeIdle(): void {
    if (this.#pending.length === 0) return
    const message = 'Cannot do synchronous work on directory handle with concurrent asynchronous operations'
    throw codedError('ERR_DIR_CONCURRENT_OPERATION', message)
  }

  #enqueue(action: () => unknown, done: Done | undefined): Promise<unknown> | undefined {
    if (done === undefined)
      return new Promise((resolve, reject) => {
        void this.#enqueue(action, (error, entry) => (error === null ? resolve(entry) : reject(error as Error)))
      })
    mustBeFunction(done)
    const work = (function* () {
      yield {}
      return action()
    })()
    const start = (): void =>
      this.#later.run(`dir.read('${this.path}')`, work, (error, entry) => {
        this.#pending.shift()
        this.#pending[0]?.()
        done(error, entry)
      })
    if (this.#pending.push(start) === 1) start()
    return undefined
  }
}
