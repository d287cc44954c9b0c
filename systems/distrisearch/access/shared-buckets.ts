import { createHash } from 'node:crypto'
import type { Millis } from '../../../sim/machine/machine.ts'
import { type RateLimit, spendTokens, takeToken, type TokenBucket } from '../auth/token-bucket.ts'
import type { Records } from './records.ts'

/** Names are hashed into a fixed number of buckets, so that clients cannot fill the ring with records. */
const BUCKETS = 65_536

/** Token buckets that all nodes share, stored as records in the ring. */
export class SharedBuckets {
  private readonly records: Records
  private readonly folder: string
  private readonly limit: RateLimit

  constructor(records: Records, folder: string, limit: RateLimit) {
    this.records = records
    this.folder = folder
    this.limit = limit
  }

  /** Takes a token and returns 0, or returns how long to wait for one. */
  async take(name: string): Promise<Millis> {
    const path = this.pathOf(name)
    // Read first, so that a rejected request costs no write.
    const known = await this.records.find<TokenBucket>(path)
    const { waitMs } = takeToken(known?.value, this.limit, Date.now())
    return waitMs > 0 ? waitMs : this.change(path, (held) => takeToken(held, this.limit, Date.now()))
  }

  /** Charges for requests that were already served. Returns how long to wait before the next. */
  spend(name: string, count: number): Promise<Millis> {
    return this.change(this.pathOf(name), (held) => spendTokens(held, this.limit, Date.now(), count))
  }

  private async change(
    path: string,
    take: (held: TokenBucket | undefined) => { readonly bucket: TokenBucket; readonly waitMs: Millis },
  ): Promise<Millis> {
    let waitMs = 0
    await this.records.change<TokenBucket>(path, (held) => {
      const taken = take(held)
      waitMs = taken.waitMs
      return taken.bucket
    })
    return waitMs
  }

  private pathOf(name: string): string {
    return `${this.folder}/${createHash('sha256').update(name).digest().readUInt32BE() % BUCKETS}`
  }
}
