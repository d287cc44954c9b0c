import { Queue } from '../../cluster/queue.ts'

/** Runs the tasks of each key in order, and those of different keys concurrently. */
export class KeyedQueue {
  private readonly queues = new Map<string, Queue>()

  /** Throws `Dropped` if the task has to wait and the signal aborts. */
  async run<Result>(key: string, task: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    const queue = this.queues.get(key) ?? new Queue()
    this.queues.set(key, queue)
    try {
      return await queue.run(task, signal)
    } finally {
      if (queue.isIdle && this.queues.get(key) === queue) this.queues.delete(key)
    }
  }
}
