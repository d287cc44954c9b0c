import { Worker } from 'node:worker_threads'
import { clearTimeout, setTimeout } from '../native.ts'
import { origins } from '../state.ts'
import type { DatabaseAddress, DumpFailure, Settings } from './protocol.ts'
import type { StoredFixture } from './row-files.ts'

export interface DumpOrder {
  readonly address: DatabaseAddress
  readonly needsSchema: boolean
  /** False if the tests may be about to drop or copy the database. */
  readonly keepsConnection: boolean
}

export type Dump = StoredFixture | { readonly cause: DumpFailure; readonly reason: string }

/** Covers starting the thread on a busy machine. The connections have shorter timeouts of their own. */
const TIMEOUT_MS = 30_000

/** Reads databases in another thread. This one keeps running, since it may hold a lock or be the database's proxy. */
export class Dumper {
  private readonly settings: Pick<Settings, 'folder' | 'dumpWorkerFile'>
  private worker: Worker | undefined
  private previous: Promise<unknown> = Promise.resolve()

  constructor(settings: Dumper['settings']) {
    this.settings = settings
  }

  /** Never rejects. */
  dump(order: DumpOrder): Promise<Dump> {
    const dump = this.previous.then(() => origins.run(undefined, () => this.ask(order)))
    this.previous = dump
    return dump
  }

  private ask(order: DumpOrder): Promise<Dump> {
    const worker = (this.worker ??= this.startWorker())
    return new Promise((resolve) => {
      const finish = (dump: Dump): void => {
        clearTimeout(timer)
        worker.off('message', finish).off('error', onError).unref()
        resolve(dump)
      }
      const giveUp = (reason: string): void => {
        // A late answer must not be taken for that of the next order.
        this.worker = undefined
        void worker.terminate()
        finish({ cause: 'other', reason })
      }
      const onError = ({ message }: Error): void => giveUp(message)
      // The timer also keeps the process alive.
      const timer = setTimeout(giveUp, TIMEOUT_MS, `there was no answer within ${TIMEOUT_MS / 1000} s`)
      worker.on('message', finish).on('error', onError).postMessage(order, [])
    })
  }

  private startWorker(): Worker {
    const { NODE_OPTIONS: _options, ...env } = process.env
    return new Worker(this.settings.dumpWorkerFile, { execArgv: [], env, workerData: this.settings.folder })
  }
}
