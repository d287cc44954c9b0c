import type { Endpoint } from './endpoint.ts'

/** Models limited bandwidth: a message waits for earlier messages on its link, and then for its own transmission. */
export class NarrowLinks {
  /** When each link will have transmitted its backlog. */
  private readonly freeAtUs = new Map<number, number>()

  /** Queues bytes on the link, and returns the microseconds until they have been transmitted. */
  pass(from: Endpoint, to: Endpoint, bytes: number, nowUs: number, bytesPerSecond: number): number {
    const link = from.index * 65536 + to.index
    const startUs = Math.max(nowUs, this.freeAtUs.get(link) ?? 0)
    const freeUs = startUs + Math.ceil((bytes * 1_000_000) / bytesPerSecond)
    this.freeAtUs.set(link, freeUs)
    return freeUs - nowUs
  }

  clear(): void {
    this.freeAtUs.clear()
  }
}
