import type { Entry } from './entry.ts'
import type { Model } from '../../model.ts'

/** Returned instead of a state if the model rejects the operation's result. */
export const REFUSED = -1

/** The id that stands for no value. */
export const NOTHING = -1

/** Cached facts about a call. */
export interface CallFacts {
  /** An id shared by calls that can have the same effect: those with the same input, or the same written value. */
  readonly deed: number
  readonly readOnly: boolean
  /** Whether it overwrites the state without reading it. */
  readonly blind: boolean
  /** For a register, the ids of the values read, ruled out and written, or {@link NOTHING}. */
  readonly found: number
  readonly foundNot: number
  readonly wrote: number
}

/**
 * Interns the calls and states of one object as integers from 0 and caches the model's answers, so that a search step
 * works only on numbers.
 */
export interface Calls<State = unknown, Input = unknown, Output = unknown> {
  readonly model: Model<State, Input, Output>
  readonly initial: number
  /** The work of the model so far, in steps that need no model. Absent if its steps are always cheap. */
  readonly modelWork?: number
  readonly numberOf: (entry: Entry<Input, Output>) => number
  readonly factsAt: (call: number) => CallFacts
  /** The id of a value. Equal values have the same id. */
  readonly valueNumber: (value: unknown) => number
  readonly stateAt: (state: number) => State
  /** Returns the id of the state after the call, or {@link REFUSED}. */
  readonly step: (state: number, call: number) => number
}
