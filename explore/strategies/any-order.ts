import { moments } from './moments.ts'
import type { Strategy } from './strategy.ts'

/** Combines heavy reordering of individual messages with the faults of `moments`. */
export const anyOrder: Strategy = {
  about: 'scales each message latency by a random factor, and injects faults at trace notes',
  faults: moments.faults,
  anyOrder: true,
}
