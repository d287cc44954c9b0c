import type { Millis } from '../../../sim/machine/machine.ts'

const VALID_MS = 60_000

/**
 * The downloads that the rate limit has already counted, at their HEAD request. A browser does not repeat a download
 * that gets 429, so the page waits for its turn with HEAD, and the download that follows must not be refused.
 */
export class AnnouncedDownloads {
  /** Each download's expiry, the earliest first. */
  private readonly untilMs = new Map<string, Millis>()

  add(download: string): void {
    this.forgetExpired()
    this.untilMs.delete(download)
    this.untilMs.set(download, performance.now() + VALID_MS)
  }

  /** Returns true once for each announcement. */
  take(download: string): boolean {
    this.forgetExpired()
    return this.untilMs.delete(download)
  }

  private forgetExpired(): void {
    const nowMs = performance.now()
    for (const [download, untilMs] of this.untilMs) {
      if (untilMs > nowMs) return
      this.untilMs.delete(download)
    }
  }
}
