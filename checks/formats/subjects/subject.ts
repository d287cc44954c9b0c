import type { History } from '../../history.ts'
import type { Repair, Verdict, Violation } from '../../verdict.ts'
import type { Recording } from '../recording.ts'

export interface SubjectOptions {
  /** The maximum number of checker steps. */
  readonly budgetSteps?: number | undefined
  /** One of {@link Subject.consistencies}. Default: the first. */
  readonly consistency?: string | undefined
  /** The initial state. Default: the model's own. A history that is valid only from another is `unknown`. */
  readonly initial?: unknown
}

/** A model that a recorded history can be checked against. */
export interface Subject {
  readonly name: string
  /** A short description. */
  readonly about: string
  /** The supported operations. */
  readonly operations: readonly string[]
  /** The supported consistency models. The first is the default. */
  readonly consistencies: readonly string[]
  /** Resolves the name or alias of a consistency model. Returns undefined if it is unknown. */
  readonly consistency?: (name: string) => string | undefined
  /**
   * Converts a value to an initial state, or describes the expected value. Absent if the initial state cannot be set.
   */
  readonly stateOf?: (value: unknown) => { readonly state: unknown } | string
  /** @throws FormatError if the recording contains an unsupported operation. */
  readonly read: (recording: Recording) => History<any, any>
  readonly judge: (history: History<any, any>, options: SubjectOptions) => Verdict
  /** Lists the single changes that would remove a violation of linearizability. */
  readonly findRepairs?: (
    history: History<any, any>,
    violation: Violation,
    options: SubjectOptions,
  ) => readonly Repair[]
  /** Formats an operation for reports. */
  readonly describe: (input: any, output: any) => string
}
