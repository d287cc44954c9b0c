/**
 * The sequential specification of an object. The linearizability checker looks for an order of the concurrent
 * operations that the model accepts.
 *
 * `State`, `Input` and `Output` must be plain data. States are compared by value.
 */
export interface Model<State = any, Input = any, Output = any> {
  readonly name: string
  /** The supported values of `input.action`; others are rejected. By default, any input is accepted. */
  readonly actions?: readonly string[]
  readonly init: () => State
  /**
   * Returns the next state, or undefined if `output` is impossible in this state. An undefined `output` means that the
   * result is unknown, and must be accepted. Must not modify `state`.
   */
  readonly step: (state: State, input: Input, output: Output | undefined) => State | undefined
  /**
   * Partitions operations into independent objects that are checked separately. If it is absent or returns undefined
   * for any operation, the history is checked as one object.
   */
  readonly key?: (input: Input) => string | undefined
  /** Returns a value that is equal exactly for equal states. By default, states are compared by value. */
  readonly identity?: (state: State) => string | number
  /**
   * Returns true if the operation with this result never changes the state. This speeds up the search and makes
   * counterexamples smaller.
   */
  readonly readOnly?: (input: Input, output: Output | undefined) => boolean
  /**
   * Describes the operation as a register access. If present, it determines verdicts and explanations, so it must agree
   * with `step`.
   */
  readonly register?: (input: Input, output: Output | undefined) => RegisterView
  /**
   * Describes the operation as an atomic access to several registers, or returns undefined. The state must be an object
   * with the value of each register. A register that it lacks holds null.
   */
  readonly registers?: (input: Input, output: Output | undefined) => RegistersView | undefined
  /**
   * Describes the operation as a string operation, or returns undefined. The initial text is `init()` if that is a
   * string, otherwise "".
   */
  readonly text?: (input: Input, output: Output | undefined) => TextView | undefined
  /** Describes the object as a collection that is initially empty. */
  readonly collection?: Collection<Input, Output>
  /** Describes the operation's effect on an integer sum, or returns undefined. */
  readonly sum?: (input: Input, output: Output | undefined) => SumView | undefined
  /** For locks: returns the holder at the time of the operation, if its result reveals that. */
  readonly holder?: (input: Input, output: Output | undefined) => State | undefined
  /**
   * For models other than registers: return false only if the observer's result rules out that the writer's effect was
   * in the state. Unobserved operations can be omitted from counterexamples.
   */
  readonly observes?: (observer: Call<Input, Output>, writer: Call<Input, Output>) => boolean
  /** A sentence for reports on how to read the results of operations, if that is not obvious. */
  readonly legend?: string | undefined
  /** Formats an operation for reports: `read x -> 0`, `write x=1`. */
  readonly describe: (input: Input, output: Output | undefined) => string
}

/** The input and result of an operation. The result is undefined if it is unknown. */
export interface Call<Input = unknown, Output = unknown> {
  readonly input: Input
  readonly output: Output | undefined
}

/** What an operation read from and wrote to a register. Omit fields that do not apply. */
export interface RegisterView {
  /** The value read. If the result is unknown, the value required for the operation to take effect. */
  readonly found?: unknown
  /** A value that the register did not hold. */
  readonly foundNot?: unknown
  /** The value written, or possibly written if the result is unknown. */
  readonly wrote?: unknown
}

/** What an operation read from and wrote to several registers. Each list names a register at most once. */
export interface RegistersView {
  /** The values held before the operation. Empty if the result is unknown. */
  readonly found: readonly (readonly [register: string, value: unknown])[]
  /** The values that it left. */
  readonly wrote: readonly (readonly [register: string, value: unknown])[]
}

/** The amount that an operation adds, and the resulting sum if it returns one. */
export interface SumView {
  readonly added: number
  readonly found?: unknown
}

/** An operation on a string. */
export type TextView =
  /** A read. `text` is undefined if the result is unknown. */
  | { readonly does: 'get'; readonly text: string | undefined }
  | { readonly does: 'put'; readonly text: string }
  /** Appends `text`. */
  | { readonly does: 'append'; readonly text: string }

export interface Collection<Input = any, Output = any> {
  /** `queue`: first in, first out. `stack`: last in, first out. `set`: unique values. */
  readonly kind: 'queue' | 'stack' | 'set'
  /** Returns undefined for operations that fit no {@link CollectionView}. */
  readonly view: (input: Input, output: Output | undefined) => CollectionView | undefined
}

/** What one operation does to a collection. */
export type CollectionView =
  /** For sets, `wasIn` says whether the value was already present. It is undefined if that is unknown. */
  | { readonly does: 'insert'; readonly value: unknown; readonly wasIn?: boolean | undefined }
  /** Queues and stacks: removes the next value. `value` is undefined if the result is unknown. */
  | { readonly does: 'take'; readonly value: unknown }
  /** Queues and stacks: found the collection empty. */
  | { readonly does: 'find empty' }
  /** Sets: removes the value. */
  | { readonly does: 'remove'; readonly value: unknown; readonly wasIn?: boolean | undefined }
  /** Sets: tests membership. */
  | { readonly does: 'look up'; readonly value: unknown; readonly isIn: boolean | undefined }
  /** Sets: reads all values, in any order. `values` is undefined if the result is unknown. */
  | { readonly does: 'read all'; readonly values: readonly unknown[] | undefined }
