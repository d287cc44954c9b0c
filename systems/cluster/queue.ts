/** A task was dropped before its turn. */
export class Dropped extends Error {
  constructor() {
    super('the node is busy, and the request was dropped while it waited; try again')
  }
}

/** Runs tasks in order of arrival, a limited number at a time. */
export class Queue {
  private readonly width: () => number
  private running = 0
  private readonly waiting = new Set<() => void>()

  /** @param width how many tasks may run at once. It is read again whenever one ends. */
  constructor(width: () => number = () => 1) {
    this.width = width
  }

  get isIdle(): boolean {
    return this.running === 0
  }

  /** Throws {@link Dropped} if the task has to wait and the signal aborts. A task that has started is left to finish. */
  async run<Result>(task: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    if (this.running < this.width()) this.running++
    else await this.waitForTurn(signal)
    try {
      return await task()
    } finally {
      this.running--
      this.startWaiting()
    }
  }

  private waitForTurn(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const start = (): void => {
        signal?.removeEventListener('abort', drop)
        resolve()
      }
      const drop = (): void => {
        this.waiting.delete(start)
        reject(new Dropped())
      }
      if (signal?.aborted === true) return drop()
      signal?.addEventListener('abort', drop, { once: true })
      this.waiting.add(start)
    })
  }

  private startWaiting(): void {
    for (const start of this.waiting) {
      if (this.running >= this.width()) return
      this.waiting.delete(start)
      this.running++
      start()
    }
  }
}
