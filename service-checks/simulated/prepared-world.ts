import type { ScriptRun } from '../script/script-run.ts'
import type { Simulation } from '../script/types.ts'
import type { Period } from '../search/data/instants.ts'
import type { Spec } from '../search/data/spec.ts'
import type { Stores } from './stores.ts'

/** A world in which `setup` has run. */
export interface PreparedWorld {
  readonly run: ScriptRun
  readonly sim: Simulation
  readonly spec: Spec
  readonly stores: Stores
  readonly context: unknown
  readonly setupPeriods: readonly Period[]
  /** Only a trial with a world of its own can become a finding, or be what a finding is compared with. */
  readonly keepsJournal: boolean
  /** The rounds of skipped time that follow each wait for `settle`. */
  readonly rounds: number
  readonly maxSkipMs: number | undefined
  readonly isSurvey: boolean
}
