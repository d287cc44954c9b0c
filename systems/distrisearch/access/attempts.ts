import type { Millis } from '../../../sim/machine/machine.ts'
import { networkOf } from './network-of.ts'
import type { Records } from './records.ts'
import { SharedBuckets } from './shared-buckets.ts'

const LIMIT = { aMinute: 10 }

/** Limits login attempts per client address, across all nodes. */
export class Attempts {
  private readonly buckets: SharedBuckets

  constructor(records: Records) {
    this.buckets = new SharedBuckets(records, 'attempts', LIMIT)
  }

  /** Counts an attempt and returns 0, or returns how long to wait if the limit is reached. */
  take(address: string): Promise<Millis> {
    return this.buckets.take(networkOf(address))
  }
}
