import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import type { ChaosRun } from '../../runner/chaos/run.ts'

/** The seed and output paths of one run. */
export interface PlannedRun {
  readonly seed: number
  /** The directory for node data. */
  readonly directory: string
  /** The enclosing folder, if it is to be deleted afterwards. */
  readonly temporaryFolder: string | undefined
  readonly historyFile: string
  /** The time limit, including process startup. */
  readonly mostMs: number
  readonly signal: AbortSignal
  readonly onProgress: (ended: number) => void
}

/** The system under test: either the servers of a scenario or complete nodes. */
export interface ChaosTarget {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly run: (planned: PlannedRun) => Promise<ChaosRun>
  readonly close: () => Promise<void>
}
