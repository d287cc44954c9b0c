/**
 * What `checkOperations` finds, as plain data. `service-checks/reports/operations` turns it into sentences. A path names data as the
 * options do: `orders`, `orders.status` or `bank/POST /charges`.
 */
import type { Guess } from './excuses.ts'
import type { Cause, Damage, Remedy } from './finding-cause.ts'
import type { SourceLocation } from '../../checks/verdict.ts'
import type { DroppedIndex } from '../../stores/contract/statements.ts'
import type { FindingJourney } from './journey-results.ts'

/** The kinds of finding, worst first. */
export const OPERATION_CHECKS = ['repeated', 'lost', 'race', 'order', 'half done', 'crash', 'stuck'] as const
export type OperationCheck = (typeof OPERATION_CHECKS)[number]

/**
 * - `serial`: the operations run one after another, which defines the allowed outcomes.
 * - `race`: the second runs while the first is held at a step, or both arrive together.
 * - `background`: the operation runs while a timer or worker is held at a step.
 * - `delay`: one is held at a step, so that the background work that it has started overtakes it.
 * - `replicas`: one runs on all replicas, and is compared with serial runs on one.
 * - `retry`: one is called twice.
 * - `lose`, `stall`, `kill`: one meets that fault at a step.
 * - `leak`: it loses a step many times, which exhausts a pool that leaks.
 * - `lag`: one or two are called in turn while the read replicas lag.
 * - `restart`: the services restart without any operation, which shows what they write when they start.
 */
export type TrialKind =
  | 'serial'
  | 'race'
  | 'background'
  | 'delay'
  | 'replicas'
  | 'retry'
  | 'lose'
  | 'stall'
  | 'kill'
  | 'leak'
  | 'lag'
  | 'restart'

/** What a gateway answers if the provider behind it has done the work, and the response is lost. */
export const STATUS_AFTER_WORK = 502

/** The trials that inject no fault. */
export const RACE_KINDS: ReadonlySet<TrialKind> = new Set(['race', 'background', 'delay', 'replicas'])

/** The rule that a trial has broken. A `response` is a status or an error message. */
export type Symptom =
  | { readonly kind: 'no serial order' | 'both succeed' | 'depends on order' }
  | { readonly kind: 'overwritten by background' | 'depends on schedule' | 'start-up' }
  | { readonly kind: 'server error'; readonly operation: string; readonly status: number }
  | {
      readonly kind: 'same response' | 'wrong response' | 'stale read' | 'value not stored'
      readonly operation: string
    }
  | { readonly kind: 'repeated' | 'lost' | 'half done' | 'refused but done' }
  | ({ readonly kind: 'crash' } & Crash)
  | { readonly kind: 'outage'; readonly reason: string }
  | { readonly kind: 'hang'; readonly operation: string; readonly limitMs: number; readonly isAfterwards: boolean }
  | { readonly kind: 'open transaction' }
  | { readonly kind: 'keeps failing' | 'no effect afterwards'; readonly response: string }

/** An uncaught error. */
export interface Crash {
  readonly service: string
  readonly message: string
  /** The message without the names and numbers that change from run to run. */
  readonly shape: string
  /** The first frame in the application's own code, as `file:line:column`. */
  readonly frame: string | undefined
  /** The error's `code`, such as `ECONNRESET`. */
  readonly code?: string | undefined
}

/** A column or a whole row in which a trial differs from a serial run. Values are JSON, with generated parts masked. */
export interface Difference {
  readonly table: string
  /** Undefined for a row that only one side has. */
  readonly column?: string | undefined
  /** The key of the row. */
  readonly row?: string | undefined
  readonly before?: string | undefined
  readonly now: string | undefined
  readonly serial: string | undefined
  /** True for an extra row that repeats a row of the serial run. */
  readonly isDuplicate?: boolean | undefined
  /** True if the values are alike, but a new id connects other rows than it does in the serial run. */
  readonly isReference?: boolean | undefined
  /** For a stale entry of a cache, how long such entries live. */
  readonly lifetimeMs?: number | undefined
  /** True in a log, and for a lost mail that nobody needs. */
  readonly isMinor?: boolean | undefined
}

/** What made a value change although the requests were the same. */
export type ValueSource = 'random' | 'ids' | 'clock' | 'elapsed'

/** Why differences in a table or column do not count. `recorded` comes from a token that does not store the reason. */
export type ExcuseReason =
  | 'idle'
  | 'restart'
  | 'reads'
  | 'refusals'
  | 'id counter'
  | 'job queue'
  | 'attempts'
  | 'recurring'
  | 'replicas'
  | 'expires'
  | 'recorded'

/** The observation that suggests that data is a side effect rather than what an operation is for. */
export type SideEffectEvidence =
  | 'best effort'
  | 'shared log'
  | 'written when refused'
  | 'touch'
  | 'attempt counter'
  | 'total'
  | 'mock'

/** An option with which the trials of a finding pass. Whether it is right for the service is the user's decision. */
export type Hint =
  | { readonly option: 'ignore'; readonly path: string; readonly evidence: SideEffectEvidence }
  | { readonly option: 'atLeastOnce'; readonly path: string }
  | { readonly option: 'failureStates'; readonly path: string; readonly value: string | number | boolean }
  | { readonly option: 'compensations'; readonly path: string; readonly undoneBy: string }

export const SEVERITIES = ['error', 'warning'] as const
export type Severity = (typeof SEVERITIES)[number]

/** A table, as `service/table`, that requests only insert into. `evidence` suggests that its rows are no main effect. */
export interface LogTable {
  readonly table: string
  readonly evidence?: 'best effort' | 'shared log' | undefined
  /** True for a history, which requests read only to show it. */
  readonly isShown?: boolean | undefined
}

/** A column that a request updates before its own work, such as the time at which a user was last active. */
export interface BookkeepingColumn {
  readonly table: string
  readonly column: string
  /** True if the column gets a time or the client's address. */
  readonly isStamp: boolean
}

/**
 * Why a finding is only a warning.
 * - `log`: rows or columns differ in a log that nothing reads. With `mayBeShown`, it would also be a warning in a history.
 *   If a later request reads it, the reasons in `otherwise` apply.
 * - `history`: a race repeats an entry, or copies a stale value into one, in a log that is read only to show it.
 * - `counter`: after a fault, a request is counted twice in a key that expires within a minute, as that of a rate limit does.
 * - `mock`: a fault changes the calls to a mock, and nothing shows that the real function must not be treated so.
 * - `bookkeeping`: only such a column differs. `petrel test` drops the finding if many routes update it. If they do
 *   not, the reasons in `otherwise` apply.
 * - `mail`: a mail is lost that has no code, link or attachment.
 * - `job`: a lost job, in results of version 0.6. It is now always an error.
 * - `retry repairs`: a fault ends in a 5xx response, and the same request then leaves the data of one success.
 * - `commit reply`: only the reply to a COMMIT is lost, and the data is that of one success.
 * - `unnoticed`: with what a failed request leaves in `tables`, the `routes` that read them answer and write as usual.
 * - `sort key`: a race gives two new rows the same number in a column that queries only sort by.
 * - `server error`: a race ends in a 5xx response, and leaves the right data.
 * - `double deletion`: two deletions both succeed.
 */
export type WarningReason =
  | ({ readonly kind: 'log'; readonly mayBeShown?: boolean; readonly otherwise?: readonly WarningReason[] } & LogTable)
  | { readonly kind: 'history' | 'counter' | 'mock'; readonly table: string }
  | ({ readonly kind: 'bookkeeping'; readonly otherwise?: readonly WarningReason[] } & BookkeepingColumn)
  | { readonly kind: 'unnoticed'; readonly tables: readonly string[]; readonly routes: readonly string[] }
  | { readonly kind: 'mail'; readonly table: string }
  | { readonly kind: 'job'; readonly table: string; readonly name: string }
  | { readonly kind: 'sort key'; readonly table: string; readonly column: string }
  | { readonly kind: 'server error' | 'double deletion' }
  | { readonly kind: 'retry repairs' }
  | { readonly kind: 'commit reply' }

/** The common name of a bug. */
export type BugPattern =
  | 'lost update'
  | 'check-then-act'
  | 'write skew'
  | 'duplicate insert'
  | 'deadlock'
  | 'partial write'
  | 'dual write'
  | 'duplicate on retry'
  | 'ignored commit error'
  | 'swallowed error'

/** An HTTP request. `target` is its path and query, and `body` is set for JSON and forms. */
export interface RequestSummary {
  readonly method: string
  readonly target: string
  readonly body?: unknown
}

/** How Petrel derives another request from that of an operation. A field is a path such as `['body', 'name']`. */
export interface ArgumentEdit {
  /** Fields that get another value. */
  readonly change?: readonly (readonly string[])[]
  readonly remove?: readonly (readonly string[])[]
  readonly add?: { readonly field: readonly string[]; readonly value: string | number | boolean }
}

/** One call, as a report shows it. */
export interface CallSummary {
  readonly operation: string
  /** The status or the error message. */
  readonly response: string
  /** Set if the finding is about the body. */
  readonly body?: unknown
}

/** The trial that shows a finding. */
export interface FindingTrial {
  readonly kind: TrialKind
  readonly operations: readonly string[]
  /** Set if the trial aims at a step. `name` is undefined if it was not reached, and `source` is `file:line`. */
  readonly step: { readonly name: string | undefined; readonly source: string | undefined } | undefined
  readonly isOnTwoReplicas: boolean
  readonly calls: readonly CallSummary[]
  /** What each of `operations` sends when it runs alone. */
  readonly requests?: readonly (readonly RequestSummary[])[] | undefined
  /** The operations whose arguments Petrel has derived. */
  readonly edits: Readonly<Record<string, ArgumentEdit>>
  /** True if the step, an autocommit statement, was executed and only its commit was held. */
  readonly holdsCommit?: boolean | undefined
  /** The HTTP status that the caller got instead of a reset. With 502, the provider had done the work. */
  readonly status?: number | undefined
  /** True if the step got an error, and its connection stayed open. */
  readonly keepsConnection?: boolean | undefined
  /** How long a stall lasts. */
  readonly stallMs?: number | undefined
  /** How many calls in a row meet the fault. */
  readonly repeats?: number | undefined
}

/** What one of the trials with a common cause has damaged. */
export interface TrialDamage {
  readonly id: string
  readonly symptom: Symptom['kind']
  readonly responses: readonly string[]
  readonly differences: OperationFinding['differences']
}

/** A confirmed bug. */
export interface OperationFinding {
  /** Such as `race: add || pay`. In `known`, it accepts all findings of this kind in these operations. */
  readonly id: string
  readonly check: OperationCheck
  readonly symptom: Symptom
  readonly trial: FindingTrial
  /** The calls of the most similar serial run. */
  readonly serialCalls: readonly CallSummary[] | undefined
  readonly differences: readonly (Difference & { readonly isCall: boolean })[]
  /** The tables that a failed operation has changed. */
  readonly remains: readonly string[] | undefined
  /**
   * What the failed request has changed in the tables that `remains` names. In each entry, `serial` holds the value
   * from before the request. An added or removed row keeps only its numbers, because a text may be a credential.
   */
  readonly remainingChanges?: OperationFinding['differences'] | undefined
  /** What calling the operation again did. */
  readonly retry: { readonly response: string; readonly repairs: boolean; readonly isUndeclared: boolean } | undefined
  /** The trials with the same cause, including this one: their number, their ids and the data in which they differ. */
  readonly related: {
    readonly trials: number
    readonly ids: readonly string[]
    readonly paths: readonly string[]
    /** The routes or operations of those trials. */
    readonly operations?: readonly string[]
    /** The operations whose own reads go stale in those trials, so that each needs the fix. */
    readonly staleReaders?: readonly string[] | undefined
    /** The steps after whose failure a retry repairs the data. */
    readonly repairedSteps?: readonly string[] | undefined
    /** Each distinct damage of the trials with this cause, the worst first. */
    readonly damages?: readonly TrialDamage[] | undefined
  }
  /** The steps that explain it. Undefined if they show no cause, as for a bug in memory or a crash. */
  readonly cause?: Cause | undefined
  readonly damage: Damage
  /** Missing in results from before version 0.5, where every finding is an error. */
  readonly severity?: Severity
  /** Empty for an error. */
  readonly warningReasons?: readonly WarningReason[]
  /** The reasons that are guesses, with the data that they excuse. */
  readonly guesses?: readonly Guess[] | undefined
  /** False for a warning under `failOn: 'error'`. */
  readonly failsCheck?: boolean
  readonly hints: readonly Hint[]
  /** True if all its trials differ only in data that looks like a side effect. */
  readonly isPossiblyHarmless: boolean
  /** The entries of `known` that accept exactly this finding. */
  readonly known: readonly string[]
  /** The mocks that the finding's requests have called. A mocked lock, for one, explains a race. */
  readonly mocks?: readonly { readonly name: string; readonly source?: string | undefined }[] | undefined
  /** The indexes that might have rejected the extra rows of a race, had the tests not dropped them. */
  readonly droppedIndexes?: readonly DroppedIndex[] | undefined
  /** Set if a job may repair the damage, which leaves the verdict unknown. `source` is the line that schedules it. */
  readonly doubt?: { readonly source?: string | undefined } | undefined
  /** Set by `checkJourneys`. */
  readonly journey?: FindingJourney
}

export function needsFault({ kind }: { readonly kind: TrialKind }): boolean {
  return kind !== 'serial' && !RACE_KINDS.has(kind)
}

/** A finding as every output has it, with its credentials masked. */
export interface ReportedFinding extends OperationFinding {
  /** One sentence, such as `pay fails, but part of its effect remains`. */
  readonly headline: string
  /** Set only if the steps show it. */
  readonly pattern?: BugPattern | undefined
  /** The line to look at first. Undefined if no line of the application is known. */
  readonly location: SourceLocation | undefined
  /** Alternative fixes, the simplest first. Empty if no pattern fits. */
  readonly remedies: readonly Remedy[]
  /** For `regressions` and `PETREL_REPLAY`. */
  readonly token: string
}

/** A finding as files and CI services get it. The paths of its source lines start at the root of the repository. */
export interface RecordedFinding extends ReportedFinding {
  /** Each remedy in words. */
  readonly fixes: readonly string[]
  /** Its part of the terminal report. */
  readonly text: string
}

declare module '../../checks/verdict.ts' {
  interface Finding extends OperationFinding {}
}

declare module '../../explore/result.ts' {
  interface FindingRecord extends RecordedFinding {}
}

/**
 * What it takes to carry out some trials. The simulator has every capability.
 * - `kill`: ends and restarts a process.
 * - `skip time`: runs timeouts, leases and jobs without waiting for them.
 * - `vary randomness`: repeats a run with the same random numbers, or with the opposite ones.
 * - `fail steps`: makes a statement or a call fail.
 * - `hold commits`: holds an autocommit statement between its execution and its commit.
 * - `answer errors`: answers a call to a provider with an error status.
 */
export type Capability = 'kill' | 'skip time' | 'vary randomness' | 'fail steps' | 'hold commits' | 'answer errors'

/** Something that a check did not compare or try. */
export type Omission =
  | { readonly kind: 'masked'; readonly path: string; readonly source: ValueSource | 'replica' }
  | { readonly kind: 'time' | 'id' | 'ignored' | 'idle rows' | 'drift'; readonly path: string }
  | { readonly kind: 'excused'; readonly path: string; readonly reason: ExcuseReason }
  | { readonly kind: 'pair'; readonly operations: readonly [string, string] }
  | { readonly kind: 'memory' | 'opaque service'; readonly service: string }
  | { readonly kind: 'same arguments' | 'last write wins' | 'job race'; readonly operation: string }
  | { readonly kind: 'later work' | 'per replica'; readonly path: string }
  | { readonly kind: 'unsupported job'; readonly service: string; readonly reason: string }
  | { readonly kind: 'capability'; readonly capability: Capability }
  | { readonly kind: 'cache' | 'stale cache'; readonly path: string; readonly lifetimeMs: number }
  | { readonly kind: 'schedule'; readonly expression: string }
  | { readonly kind: 'short skips'; readonly maxSkipMs: number }
  | { readonly kind: 'one replica'; readonly service: string }
  | { readonly kind: 'timer'; readonly service: string; readonly dueMs: number }

/** Something unusual in a trial that has passed. */
export interface Remark {
  readonly kind: 'double deletion' | 'response differs' | 'repaired later'
  readonly operations: readonly string[]
}

/** Why a check cannot give a pass. */
export type UnknownReason =
  /** `difference` has the first value that `setup` left differently, as `before` and `now`. */
  | { readonly kind: 'setup varies' | 'only reads'; readonly difference?: Difference | undefined }
  | {
      readonly kind: 'fails alone'
      readonly operation: string
      readonly response: string
      readonly body: unknown
      readonly crash: Crash | undefined
      /** True if Petrel let the data settle after `setup`, so that it may have expired. */
      readonly hasWaited: boolean
    }
  | {
      readonly kind: 'no effect'
      readonly operation: string
      readonly excused: { readonly path: string; readonly reason: ExcuseReason } | undefined
      /** True if it changes data, and the option `ignore` covers all of that. */
      readonly isIgnored?: true
    }
  | {
      readonly kind: 'steps missed'
      readonly operation: string
      readonly missed: number
      readonly trials: number
      readonly step: string
    }
  /** An operation behaves differently after a reset of the data, and the services cannot be restarted. */
  | { readonly kind: 'needs restart' }
  | { readonly kind: 'unconfirmed'; readonly id: string }
  /** The check was interrupted or ran out of time. `untried` is undefined if it had not planned its trials yet. */
  | {
      readonly kind: 'stopped'
      readonly untried: number | undefined
      readonly operations: readonly string[]
      /** In a check of journeys, those of `operations` that lack only races with other operations. */
      readonly onlyInPairs?: readonly string[]
    }

/** Why trials needed more than a reset of the data. `response` is what the operation got after such a reset. */
export type ResetCost =
  | { readonly kind: 'memory'; readonly operations: readonly string[] }
  | { readonly kind: 'leftover' | 'setup in memory'; readonly operation: string; readonly response: string }
  /** `files` also has the operation, and a step such as `write /app/uploads/*`. */
  | {
      readonly kind: 'cache' | 'files' | 'no reset' | 'pending work'
      readonly operation?: string
      readonly step?: string
    }
  | { readonly kind: 'rate limit'; readonly operation: string; readonly remedy: 'wait' | 'restart' }
  | { readonly kind: 'expiry'; readonly operation: string; readonly status: number; readonly afterMs: number }

/** The trials of one operation against one rival or one kind of fault. */
export interface TrialCount {
  readonly operation: string
  readonly kind: TrialKind
  readonly rival: string | undefined
  readonly trials: number
  /** The ids of the findings that these trials belong to. */
  readonly findings: readonly string[]
  readonly hasKnownFinding: boolean
}

/** Two routes that use each other's tables, and that no test sends together. */
export interface UnracedPair {
  readonly routes: readonly string[]
  /** `limit`: more suspicious rivals came first. `no common state`: they did not both succeed on the same rows. */
  readonly reason: 'limit' | 'no common state'
}

/** What a check tried, and what it left out. */
export interface OperationsResult {
  readonly trials: readonly TrialCount[]
  /** The number of trials that did not reach their step. */
  readonly missedSteps: number
  readonly settleMs: number
  /** The trials that `prune: false` would add, such as races of operations that share a table but no row. */
  readonly prunedTrials: number
  readonly resetCosts: readonly ResetCost[]
  /** How many trials each entry of `known` accepted. */
  readonly known: Readonly<Record<string, number>>
  /** The ids of anomalies that were gone after the full wait, so that background work has probably repaired them. */
  readonly repaired: readonly string[]
  readonly omissions: readonly Omission[]
  readonly remarks: readonly Remark[]
  /** The differences that a guess has dropped, or has made warnings. */
  readonly guesses?: readonly Guess[]
  /** The conflicting pairs of routes that `petrel test` has not raced. */
  readonly unracedPairs?: readonly UnracedPair[]
  /** If there is any reason and no finding, the verdict is UNKNOWN. */
  readonly unknown: readonly UnknownReason[]
}
