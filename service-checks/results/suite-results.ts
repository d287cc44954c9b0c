/** What `petrel test` finds beyond the result of its check. `service-checks/reports/suite` turns it into sentences. */
import type { DroppedIndex } from '../../stores/contract/statements.ts'

/** What Petrel needs of another package. */
export type PackageFeature =
  | 'requests'
  | 'isolation'
  | 'mocks'
  | 'tests'
  | 'file order'
  | 'timeouts'
  | 'failed commits'
  | 'jobs'
  | 'route list'
  | 'hashing'

export interface UnsupportedPackage {
  readonly name: string
  readonly version: string
  readonly feature: PackageFeature
}

/**
 * How the tests themselves have ended.
 * - `disturbed`: they failed beside the trials, and passed in a later run.
 * - `failed`: they failed in a run without Petrel's agent.
 * - `undecided`: they failed with the agent, and either passed without it or were not run again.
 */
export interface SuiteOutcome {
  readonly status: 'passed' | 'disturbed' | 'failed' | 'undecided' | 'interrupted'
  /** Of the last run, unless that has only shown that the tests pass without the agent. */
  readonly exitCode: number
  readonly runs: number
  /** The requests that Petrel has seen in all runs. */
  readonly requests: number
  /** How many test files the runner has reported in the first run. */
  readonly testFiles?: number | undefined
  /** The tests that have failed in the last run with the agent. Omitted if the suite has passed. */
  readonly failedTests?: readonly string[] | undefined
  /** True if the tests have failed with the agent even without trials, and have passed without it. */
  readonly passesWithoutAgent?: boolean | undefined
  readonly unsupportedPackages?: readonly UnsupportedPackage[] | undefined
  /** Why a further run that was needed has not taken place. */
  readonly rerunPreventedBy?: 'outside calls' | 'option' | 'run limit' | 'other programs' | undefined
  /** The programs of the command other than test runners and their launchers. */
  readonly unwatchedPrograms?: readonly string[] | undefined
  /** True if Petrel has stopped a run that was stuck after a trial. */
  readonly wasStuck?: boolean | undefined
  /** The calls outside any request, by processes that have had trials. They may carry what the trials have buffered. */
  readonly laterCalls?: readonly string[] | undefined
  /** The calls that may have flushed such a buffer. Petrel has answered them in place of their servers. */
  readonly withheldCalls?: readonly string[] | undefined
  /** How many further searches of a route or a pair `--thorough` would try. */
  readonly skippedSearches?: number | undefined
  /** How many searches of two requests were left for `--thorough`, to bound the cost. */
  readonly skippedPairs?: number | undefined
  /** The routes that use the other rows of a table, and were not raced on two of its rows. */
  readonly withoutSiblings?: readonly string[] | undefined
  readonly droppedIndexes?: readonly DroppedIndex[] | undefined
  /** The patterns in the options that match no route of the tests. */
  readonly unmatchedPatterns?: readonly string[] | undefined
  /** The unmatched patterns that select routes to check. Each is a check that was not made, so it prevents a pass. */
  readonly unmatchedRoutes?: readonly string[] | undefined
}

/** The POST, PUT, PATCH and DELETE routes that the application's framework lists. */
export interface RouteCoverage {
  readonly declared: number
  /** The routes to which no test has sent a request. They do not affect the verdict. */
  readonly unreached: readonly string[]
}
