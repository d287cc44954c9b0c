import type { RunCoverage } from '../../explore/coverage.ts'
import type { RouteResult } from './check-result.ts'
import type { JourneysResult } from './journey-results.ts'
import type { OperationsResult, ReportedFinding } from './operation-results.ts'

/** What the runs of a script test or of a check exercised. */
export interface SimulationSummary extends RunCoverage {
  /** For `checkOperations` and `checkJourneys`: the status of each operation or route. */
  readonly routes?: readonly RouteResult[]
  /** For `checkOperations`: its trials, and what it did not compare. */
  readonly operations?: OperationsResult
  /** For `checkOperations` and `checkJourneys` in a test: the findings, worst first. */
  readonly findings?: readonly ReportedFinding[]
  /** For `checkJourneys`: the routes that it checked, and the journeys that no longer replay. */
  readonly journeys?: JourneysResult
}
