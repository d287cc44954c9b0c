/**
 * The table of excuses: the rules that drop a difference from a serial run, or make it only a warning. A guess may keep a
 * difference from failing the check, but every report shows it, and most guesses prevent a pass.
 */

/**
 * - `observed`: an experiment has shown it.
 * - `declared`: an option says so.
 * - `guessed`: a name, a shape, a method or a lifetime suggests it.
 */
export type ExcuseEvidence = 'observed' | 'declared' | 'guessed'

/** The rules that leave a call to a provider or a mock out of the state. */
export type UncountedReason = 'reading call' | 'overwriting call' | 'idempotency key' | 'mail key' | 'mock lookup'

/** contributing/verdicts.md says where each rule is, and which tests have its two sides. */
export const EXCUSE_EVIDENCE = {
  ignore: 'declared',
  atLeastOnce: 'declared',
  idempotencyKeys: 'declared',
  failureStates: 'declared',
  compensations: 'declared',

  idle: 'observed',
  restart: 'observed',
  reads: 'observed',
  refusals: 'observed',
  'id counter': 'observed',
  attempts: 'observed',
  recurring: 'observed',
  replicas: 'observed',
  lease: 'observed',
  'copied time': 'observed',
  'server error': 'observed',
  'retry repairs': 'observed',
  'commit reply': 'observed',
  unnoticed: 'observed',

  expires: 'guessed',
  'job queue': 'guessed',
  'per replica': 'guessed',
  bookkeeping: 'guessed',
  'double deletion': 'guessed',
  'response differs': 'guessed',
  'error body': 'guessed',
  'reading call': 'guessed',
  'overwriting call': 'guessed',
  'idempotency key': 'guessed',
  'mail key': 'guessed',
  'mock lookup': 'guessed',
  mock: 'guessed',
  log: 'guessed',
  history: 'guessed',
  counter: 'guessed',
  mail: 'guessed',
  'sort key': 'guessed',
  'list order': 'guessed',
  'shifted time': 'guessed',
  'interrupted job': 'guessed',
} as const satisfies Record<string, ExcuseEvidence>

export type ExcuseId = keyof typeof EXCUSE_EVIDENCE

export type GuessId = { [Id in ExcuseId]: (typeof EXCUSE_EVIDENCE)[Id] extends 'guessed' ? Id : never }[ExcuseId]

/** The parameter's type makes the compiler ask for a row for each reason. Only old results have `recorded` and `job`. */
export function isGuess(id: ExcuseId | 'recorded' | 'job' | undefined): id is GuessId {
  return EXCUSE_EVIDENCE[id as ExcuseId] === 'guessed'
}

/**
 * These state Petrel's model of other systems, and assume nothing about the application: a provider follows HTTP and
 * honours idempotency keys, and a key is gone when it expires.
 */
const RULES_OF_THE_MODEL: ReadonlySet<GuessId> = new Set([
  'reading call',
  'overwriting call',
  'idempotency key',
  'mail key',
  'expires',
])

/** Only the user can say whether such a difference is a bug, so it rules out a pass. */
export function castsDoubt({ rule }: Guess): boolean {
  return !RULES_OF_THE_MODEL.has(rule)
}

/** A difference that only a guess keeps from being an error. Of stored texts it has only plain words, since others might be credentials. */
export interface Guess {
  readonly rule: GuessId
  /** The routes or operations of its trial. */
  readonly operations: readonly string[]
  readonly trigger: 'race' | 'fault'
  /** In `strict`, this makes the difference an error. In `ignore`, it removes the guess from reports. */
  readonly path: string
  readonly change: 'extra' | 'missing' | 'other'
  /** Set if a number differs. */
  readonly numbers?: { readonly now: number; readonly serial: number } | undefined
  /** Otherwise what the trial and a serial run have, for people. A side that has nothing is undefined. */
  readonly values?: { readonly now: string | undefined; readonly serial: string | undefined } | undefined
}
