import type { Severity } from '../results/operation-results.ts'
import type { Duration, Simulation, SimulationSetup } from '../script/types.ts'

/** `ok` promises that an operation has happened, `refused` that it has not, and `unknown` promises nothing. */
export type OperationOutcome = 'ok' | 'refused' | 'unknown'

/** What an operation returned. */
export interface OperationResponse {
  /** The `status` or `statusCode` of the result, or else that of the last HTTP response that it received. */
  readonly status: number | undefined
  /** The body, parsed if it is JSON, or else the returned value. */
  // oxlint-disable-next-line typescript/no-explicit-any -- as with `response.json()`, it is usable without a cast
  readonly body: any
}

export type FailureValue = string | number | boolean

/** One request that succeeds directly after `setup`. */
export interface OperationOptions<Context> {
  readonly run: (context: Context) => unknown
  /** Set this if clients retry the operation until they get a response. It must then take effect only once. */
  readonly retryable?: boolean
  /** Marks a read, which need not change any data. Its response is compared instead. */
  readonly read?: boolean
  /** Set this on operations that must end alike whichever of them comes first, such as webhooks. */
  readonly anyOrder?: boolean
  /** Further requests to the same endpoint, with other arguments. They replace the ones that Petrel would derive. */
  readonly alternatives?: readonly ((context: Context) => unknown)[]
  /** Overrides the option of the same name for this operation. */
  readonly deriveArguments?: boolean
}

/**
 * What `checkOperations` checks. An entry of `ignore`, `strict` or `atLeastOnce` is a service, a table or a Redis key,
 * optionally as `service/name`. It covers everything that continues it with `.` or `:`, and `*` stands for any text.
 */
export interface OperationsSetup<Context> {
  /** The name in reports and tokens. Default: derived from the name of the test. */
  readonly name?: string
  readonly services: NonNullable<SimulationSetup['services']>
  /** Creates the data on which the operations work. It runs in each new world, without faults. */
  readonly setup?: (sim: Simulation) => Context | Promise<Context>
  readonly operations: Readonly<Record<string, ((context: Context) => unknown) | OperationOptions<Context>>>
  /** Services that stand in for outside systems. The HTTP calls that they receive count as effects. */
  readonly fakes?: readonly string[]
  /** Returns further state to compare, such as the response to a request or the contents of a file. */
  readonly observe?: (context: Context, sim: Simulation) => unknown
  /** Data that is not compared, such as `'audit_log'` or `'jobs.attempts'`. */
  readonly ignore?: readonly string[]
  /** Data that must match even though it behaves like a cache or like bookkeeping. Name a column to unmask its values. */
  readonly strict?: readonly string[]
  /** Tables, lists and fakes in which duplicates are harmless. */
  readonly atLeastOnce?: readonly string[]
  /** Further headers, query parameters and body fields by which a fake recognises a repeated call. */
  readonly idempotencyKeys?: readonly string[]
  /** Values that mark the row of a failed operation, such as `{ 'orders.status': 'failed' }`. Such a row may remain. */
  readonly failureStates?: Readonly<Record<string, FailureValue | readonly FailureValue[]>>
  /** Calls or rows that undo others after a failure, such as `{ 'bank/POST /charges': 'bank/POST /refunds' }`. */
  readonly compensations?: Readonly<Record<string, string>>
  /** Also races each operation with a copy of its request that changes other values or fields. Default: true. */
  readonly deriveArguments?: boolean
  /** Classifies responses, for APIs that report errors with status 200. Return undefined to go by the status. */
  readonly outcome?: (response: OperationResponse, operation: string) => OperationOutcome | undefined
  /** The lowest severity that fails the check. Default: `'error'`, with which warnings are only printed. */
  readonly failOn?: Severity
  /** Findings that do not fail the test, as the report names them. */
  readonly known?: readonly (string | RegExp)[]
  /** The wait for background work after each trial, beyond which time is skipped. Default: 2 minutes of virtual time. */
  readonly settle?: Duration
  /** Set to false to also race operations that use the same tables but, when they run alone, not the same rows. */
  readonly prune?: boolean
  /** The real time for the check, with confirming and reporting. If it runs out without a finding, the check is UNKNOWN. */
  readonly timeBudget?: Duration
}
