import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { Queue } from '../../cluster/queue.ts'
import type { ExtractedText } from './extracted-text.ts'

export interface TextExtractorOptions {
  /** The wall-clock limit per file. Default: 30 seconds. */
  readonly timeLimitMs?: number
  /** The worker's heap limit, which excludes the file's bytes. Default: 512 MiB. */
  readonly memoryLimitMiB?: number
}

/**
 * Extracts text from one file at a time in a worker thread. If a file crashes or hangs the worker, the next file gets a
 * new one.
 */
export class TextExtractor {
  private readonly timeLimitMs: number
  private readonly memoryLimitMiB: number
  private worker: Worker | undefined
  private readonly queue = new Queue()
  private readonly closing = new AbortController()

  constructor({ timeLimitMs = 30_000, memoryLimitMiB = 512 }: TextExtractorOptions = {}) {
    this.timeLimitMs = timeLimitMs
    this.memoryLimitMiB = memoryLimitMiB
  }

  /** Failures are reported in `problem`. Rejects only with `Dropped`, if the signal aborts while the file waits. */
  extract(path: string, signal?: AbortSignal): Promise<ExtractedText> {
    return this.queue.run(() => this.inThread(path), signal)
  }

  /** Pending files get the problem `interrupted`. */
  async close(): Promise<void> {
    this.closing.abort()
    await this.queue.run(() => this.end())
  }

  private async inThread(path: string): Promise<ExtractedText> {
    if (this.closing.signal.aborted) return { text: '', problem: 'interrupted' }
    const worker = (this.worker ??= this.start())
    const timeout = AbortSignal.timeout(this.timeLimitMs)
    worker.ref()
    worker.postMessage(path)
    try {
      const [text] = await once(worker, 'message', { signal: AbortSignal.any([timeout, this.closing.signal]) })
      worker.unref()
      return text
    } catch (error) {
      await this.end()
      return { text: '', ...this.causeOf(error as NodeJS.ErrnoException, timeout.aborted) }
    }
  }

  private start(): Worker {
    const resourceLimits = { maxOldGenerationSizeMb: this.memoryLimitMiB }
    const worker = new Worker(new URL('./worker.js', import.meta.url), { resourceLimits })
    // The worker can also fail while idle.
    worker.on('error', () => this.forget(worker))
    worker.on('exit', () => this.forget(worker))
    return worker
  }

  private forget(worker: Worker): void {
    if (this.worker === worker) this.worker = undefined
  }

  private async end(): Promise<void> {
    const worker = this.worker
    this.worker = undefined
    await worker?.terminate()
  }

  private causeOf({ code, message }: NodeJS.ErrnoException, isLate: boolean): Omit<ExtractedText, 'text'> {
    if (isLate) return { problem: 'timeout' }
    if (this.closing.signal.aborted) return { problem: 'interrupted' }
    return code === 'ERR_WORKER_OUT_OF_MEMORY' ? { problem: 'memory' } : { problem: 'unreadable', detail: message }
  }
}
