import { NODE_STORAGE_PATH } from '../../sim/events/trace.ts'
import { appendRecord, type Journal, openJournal } from '../../nodes/storage/journal.ts'
import { fileError } from '../../nodejs/host/errors.ts'
import { decodeData, encodeData } from '../data.ts'
import type { NodeStorage } from '../types.ts'
import type { IoHost } from './host.ts'
import { DiskError } from '../../sim/machine/machine.ts'

/** A key with its encoded value, or alone for a deletion. */
export type StorageRecord = readonly [key: string, text?: string]

/** A read takes as long as the fastest sync, so that other events can come first. */
const READ_MS = 0.2

/** `node.storage`, as a journal on the node's disk. */
export class JournalStorage implements NodeStorage {
  readonly #host: IoHost
  readonly #journal: Journal
  readonly #entries = new Map<string, string>()
  /** Writes overlap on the disk, but calls complete in order. */
  #previous: Promise<unknown> = Promise.resolve()

  constructor(host: IoHost) {
    const { journal, records } = openJournal(host.program.ctx.disk, NODE_STORAGE_PATH)
    this.#host = host
    this.#journal = journal
    for (const record of records) this.#apply(record as StorageRecord)
  }

  readonly get = <Value>(key: string): Promise<Value | undefined> =>
    this.#read(() => {
      const text = this.#entries.get(String(key))
      return text === undefined ? undefined : (decodeData(text) as Value)
    })

  readonly list = <Value>(prefix = ''): Promise<[string, Value][]> =>
    this.#read(() => {
      const keys = [...this.#entries.keys()].filter((key) => key.startsWith(prefix))
      return keys.sort().map((key) => [key, decodeData(this.#entries.get(key)!) as Value])
    })

  readonly set = (key: string, value: unknown): Promise<void> =>
    this.#write([String(key), encodeData(value, `The value for "${key}"`)])

  readonly delete = (key: string): Promise<void> => this.#write([String(key)])

  #read<Result>(lookUp: () => Result): Promise<Result> {
    this.#host.guard()
    this.#host.hasUsedStorage = true
    return this.#inOrder(this.#host.program.sleep(READ_MS), lookUp)
  }

  async #write(record: StorageRecord): Promise<void> {
    this.#host.guard()
    this.#host.hasUsedStorage = true
    this.#host.noteStored(record[0], record[1])
    this.#append(record)
    await this.#inOrder(this.#sync(record[0]), () => this.#apply(record))
  }

  #append(record: StorageRecord): void {
    try {
      appendRecord(this.#journal, this.#host.program.ctx.disk, record)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.#host.storageFailedAtMs = this.#host.elapsedMs
      throw fileError(error.code, 'write', NODE_STORAGE_PATH)
    }
  }

  /** Unlike `disk.sync()`, this does not hold back later messages, which would hide an early acknowledgement. */
  #sync(key: string): Promise<void> {
    const { program } = this.#host
    const request = program.nextNumber()
    const subject = `sync ${request}`
    this.#host.syncingKeys.set(request, key)
    program.ctx.kernel.syncFile(request, NODE_STORAGE_PATH)
    return new Promise((resolve) => {
      program.listen(subject, (event) => {
        program.listen(subject, undefined)
        this.#host.syncingKeys.delete(request)
        // As databases do, the node stops after a failed sync, which may have left a hole in the journal.
        if (event.kind === 'synced' && event.failed) program.fail(fileError('EIO', 'fsync', NODE_STORAGE_PATH))
        else resolve()
      })
    })
  }

  #inOrder<Result>(io: Promise<void>, complete: () => Result): Promise<Result> {
    const result = this.#previous.then(() => io).then(complete)
    this.#previous = result
    return result
  }

  #apply([key, text]: StorageRecord): void {
    if (text === undefined) this.#entries.delete(key)
    else this.#entries.set(key, text)
  }
}
