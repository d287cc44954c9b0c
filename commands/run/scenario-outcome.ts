import type { SweepSummary } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { SweepRequest, SweepPart, SweepTotals } from '../../explore/sweep/sweep.ts'
import type { TracedFailure } from '../../runner/sweep/failures.ts'
import type { ScenarioShard } from '../../runner/sweep/shard-file.ts'

/** The result of one scenario's sweep, as needed for its report. */
export interface ScenarioOutcome {
  readonly scenario: Scenario
  readonly request: SweepRequest
  /** All runs as one part, for merging with other shards. */
  readonly part: SweepPart
  readonly laterPasses?: Pick<ScenarioShard, 'secondPass' | 'thirdPass' | 'fourthPass'>
  readonly summary: SweepSummary
  readonly failures: readonly TracedFailure[]
  /** Can be set without `--verify`, because every sweep runs one seed twice. */
  readonly diverged: SweepTotals['diverged']
  /** Set for a single passing run, so that it can be replayed too. */
  readonly token: string | undefined
}
