/** What `petrel test` finds beyond the result of its check. `reports/suite` turns it into sentences. */
import type { DroppedIndex } from './finding-cause.ts'

/**
 * The size of the largest database that is checked. Petrel keeps its rows in memory, at several times their size on
 * disk, and they must fit into Node's default heap.
 */
export const MAX_DATABASE_MIB = 128

/** Why a request cannot be checked inside a running suite, or only in part. */
export interface Obstacle {
  readonly kind:
    | 'no database'
    | 'embedded database'
    | 'remote database'
    | 'encrypted database'
    | 'open transaction'
    | 'other client'
    | 'session state'
    | 'server-wide'
    | 'shared object'
    | 'uncopied state'
    | 'other values'
    | 'list order'
    | 'old server'
    | 'changed by trial'
    | 'pooler'
    | 'standby'
    | 'row security'
    | 'memory limit'
    | 'schema change'
    | 'database error'
    | 'process'
    | 'file'
    | 'unknown protocol'
    | 'unrecorded call'
    | 'unknown version'
    | 'stream'
    | 'large body'
    | 'large database'
    | 'nested'
    | 'busy'
    | 'not repeatable'
    | 'server clock'
    | 'other steps'
    | 'memory'
    | 'unawaited write'
    | 'late write'
    | 'callback'
    | 'timer'
    | 'lease'
    | 'hang'
    | 'hang after fault'
    | 'process ended'
  /** The server, file, package, response or source line that it concerns. */
  readonly subject?: string | undefined
  /** For `unrecorded call`: true if the call is to a database that the test's own request has not used. */
  readonly needsOtherDatabase?: boolean | undefined
  /** For `memory`: the first statement of the test's own request that its repetition has left out. */
  readonly skippedStep?: string | undefined
  /** Why pg_dump, which would have avoided the obstacle, could not copy the database. */
  readonly dumpFailure?: string | undefined
  /** The id of a finding that could not be confirmed because of it. */
  readonly finding?: string | undefined
}

/** What a trial meets in a database that has no copy, because the test's own request has not used it. */
export const OTHER_DATABASE: Obstacle = {
  kind: 'unrecorded call',
  subject: 'another database',
  needsOtherDatabase: true,
}

/** Ends the check of a request. */
export class Obstructed extends Error {
  readonly obstacle: Obstacle

  constructor(kind: Obstacle['kind'], subject?: string, details?: Omit<Obstacle, 'kind' | 'subject'>) {
    super(`${kind}: ${subject ?? ''}`)
    this.obstacle = { kind, subject, ...details }
  }

  static by({ kind, subject, ...details }: Obstacle): Obstructed {
    return new Obstructed(kind, subject, details)
  }
}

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
  readonly rerunPreventedBy?: 'outside calls' | 'option' | 'run limit' | undefined
  /** True if Petrel has stopped a run that was stuck after a trial. */
  readonly wasStuck?: boolean | undefined
  /** The calls outside any request, by processes that have had trials. They may carry what the trials have buffered. */
  readonly laterCalls?: readonly string[] | undefined
  /** How many further searches of a route or a pair `--thorough` would try. */
  readonly skippedSearches?: number | undefined
  /** How many searches of two requests were left for `--thorough`, to bound the cost. */
  readonly skippedPairs?: number | undefined
  /** The routes that use the other rows of a table, and were not raced on two of its rows. */
  readonly withoutSiblings?: readonly string[] | undefined
  readonly droppedIndexes?: readonly DroppedIndex[] | undefined
  /** The patterns in the options that match no route of the tests. */
  readonly unmatchedPatterns?: readonly string[] | undefined
}

/** The POST, PUT, PATCH and DELETE routes that the application's framework lists. */
export interface RouteCoverage {
  readonly declared: number
  /** The routes to which no test has sent a request. They do not affect the verdict. */
  readonly unreached: readonly string[]
}
