export interface CrewLimits {
  readonly things: number
  /** The maximum total weight of pending tasks. A single task can always run, whatever its weight. */
  readonly weight: number
}

/** Runs tasks concurrently within limits. Tasks that share a name run in order. */
export class Crew {
  private readonly limits: CrewLimits
  private weight = 0
  private readonly busy = new Set<Promise<void>>()
  private readonly last = new Map<string, Promise<void>>()

  constructor(most: CrewLimits) {
    this.limits = most
  }

  /** Resolves once the task is admitted, not when it finishes. `work` must not reject. */
  async begin(names: readonly string[], weight: number, work: () => Promise<void>): Promise<void> {
    while (this.busy.size >= this.limits.things || (this.busy.size > 0 && this.weight + weight > this.limits.weight)) {
      await Promise.race(this.busy)
    }
    this.weight += weight
    const before = Promise.all(names.map((name) => this.last.get(name)))
    const done: Promise<void> = before.then(work).finally(() => {
      this.busy.delete(done)
      this.weight -= weight
      for (const name of names) if (this.last.get(name) === done) this.last.delete(name)
    })
    this.busy.add(done)
    for (const name of names) this.last.set(name, done)
  }

  isBusyWith(name: string): boolean {
    return this.last.has(name)
  }

  /** Resolves once all tasks have finished. */
  async rest(): Promise<void> {
    while (this.busy.size > 0) await Promise.all(this.busy)
  }
}
