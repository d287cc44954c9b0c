import type { Random } from '../../sim/machine/machine.ts'
import type { PlanSubject, Unnumbered } from '../faults/draft.ts'

/** Generates the faults of a run, as a pure function of a random stream. */
export interface Strategy {
  /** A one-line description for users. */
  readonly about: string
  readonly faults: (random: Random, subject: PlanSubject) => readonly Unnumbered[]
  /** Prevents outages from being stretched in long runs. */
  readonly keepsTime?: boolean
  /** Multiplies each message's latency by a random factor. */
  readonly anyOrder?: boolean
}
