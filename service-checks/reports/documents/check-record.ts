/** The result of one check of operations or journeys, from which JSON, JUnit, SARIF and annotations are made. */
import type { RouteResult } from '../../results/check-result.ts'
import type { Guess } from '../../results/excuses.ts'
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { RecordedFinding } from '../../results/operation-results.ts'
import type { RouteCoverage } from '../../results/suite-results.ts'
import type { VerdictName } from '../../../checks/verdict.ts'

/** Its paths start at the root of the repository, where CI services look for them. */
export interface CheckRecord {
  readonly name: string
  /** The file that defines the check. */
  readonly file: string
  readonly verdict: VerdictName
  /** Why there is no verdict, or what has failed other than by a finding. */
  readonly problems: readonly string[]
  readonly findings: readonly RecordedFinding[]
  /** Missing if the check has no result, or if a version before 0.5 saved it. */
  readonly routes?: readonly RouteResult[] | undefined
  /**
   * The declared routes that the tests have reached and missed. Set by `petrel test` if the framework lists its routes.
   */
  readonly routeCoverage?: RouteCoverage | undefined
  /** What the check has masked or left out. Missing likewise. */
  readonly notes?: readonly string[] | undefined
  /** The differences that only a guess keeps from being errors. Missing in records up to version 0.6. */
  readonly guesses?: readonly Guess[] | undefined
  /** The accepted findings that did not occur, although their routes were checked. */
  readonly unusedKnown: readonly string[]
}

/** CI services drop or misplace a result without a file, so the check's own file stands in. */
export function placeOf({ file }: Pick<CheckRecord, 'file'>, { location }: RecordedFinding): SourceLocation {
  return location ?? { file, line: 1 }
}
