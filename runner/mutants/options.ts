import type { StrategyName } from '../../explore/strategies/names.ts'
import type { Oracle } from '../../explore/mutants/trial.ts'

/** The options of `petrel mutants`. Times are in milliseconds. */
export interface MutantsOptions {
  readonly system?: string
  /** Ids of planted bugs and controls. Default: all. */
  readonly bugs?: readonly string[]
  /** These two override the defaults for each rarity. */
  readonly searches?: number
  readonly budget?: number
  readonly strategy: StrategyName
  /** The strategy to compare with, or false for none. */
  readonly baseline: StrategyName | false
  readonly oracle: Oracle
  readonly seed?: number
  readonly jobs?: number
  readonly timeLimit?: number
  /** A file that saves progress, so that the measurement can be resumed. */
  readonly state?: string
  readonly config?: string
  readonly json?: boolean
}
