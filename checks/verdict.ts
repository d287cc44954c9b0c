/** A line of the application. `file` is relative to the project. */
export interface SourceLocation {
  readonly file: string
  readonly line: number
  /** The text of the line. */
  readonly code?: string | undefined
  /** The lines around it, and its own indentation, for a code frame. */
  readonly before?: readonly string[] | undefined
  readonly after?: readonly string[] | undefined
  readonly indent?: string | undefined
}

/** What a search has found out about a violation. The folder that implements the search declares the other fields. */
export interface Finding {
  /** False for a warning that lets its check pass. */
  readonly failsCheck?: boolean
}

/** Every failure fails its check, except a warning that `failOn` lets pass. */
export function failsCheck(finding: Finding | undefined): boolean {
  return finding?.failsCheck !== false
}

/** A violated property, with a minimal counterexample and an explanation. */
export interface Violation {
  /** The property that does not hold: `linearizable(x)`, `election safety`. */
  readonly property: string
  /** The category used for fingerprints, such as `stale read`. It must not contain numbers or node names. */
  readonly shape: string
  /** Identifies the code that threw. If set, it replaces `shape` in the fingerprint. */
  readonly place?: string | undefined
  /** Says what is wrong without any values. If set, it replaces `shape` in the fingerprint, and adds to `place`. */
  readonly kind?: string | undefined
  /** The fingerprint that older tokens recorded, if a secret has been masked in `shape`. */
  readonly formerFingerprint?: string | undefined
  /** True if something did not happen in time. The report then says what each service is waiting for. */
  readonly isStall?: boolean | undefined
  /** True if the property is a rule of this implementation rather than a safety property. */
  readonly implementationRule?: boolean | undefined
  /** True for a statistic of the run, such as messages per operation. Shrinking would distort it, and is skipped. */
  readonly wholeRun?: boolean | undefined
  /** True if the run has used up its budget of work. Each such run takes seconds, so a sweep stops at the first. */
  readonly isEndless?: boolean | undefined
  /** True if an `inHistory` property found it, so that nothing after the last response can be its cause. */
  readonly isInHistory?: boolean
  /** A one-sentence description. */
  readonly summary: string
  /** The explanation, one sentence per step. T1, T2 and so on refer to `operations`. An entry that ends with a line break is shown verbatim. */
  readonly because: readonly string[]
  /** The ids of the conflicting operations, T1 first. Empty for properties of node state. */
  readonly operations: readonly number[]
  /** The virtual time at which the violation became certain. */
  readonly atMs: number
  /** The trace event at which the violation became certain, if there is a trace. */
  readonly atEvent?: number | undefined
  /** The nodes involved, for properties of node state. */
  readonly nodes?: readonly string[] | undefined
  /** What a failed comparison expected and what it found, formatted for display. */
  readonly expected?: string | undefined
  readonly actual?: string | undefined
  /** The position of the failed assertion, as `file:line:column`. */
  readonly source?: string | undefined
  /** The finding of `checkOperations` that this violation describes. */
  readonly finding?: Finding | undefined
  /** The first operation that fits into no valid order. */
  readonly blocked?: number | undefined
  /** A few of the longest valid partial orders, longest first. */
  readonly attempts?: readonly Attempt[] | undefined
}

/**
 * A single change that makes a history linearizable: the operation took effect `twice`, was acknowledged and `lost`,
 * `failed` and yet took effect, read `stale` data, or got the `misdirected` reply to `owner`.
 */
export interface Repair {
  readonly kind: 'twice' | 'lost' | 'failed' | 'stale' | 'misdirected'
  readonly operation: number
  readonly owner?: number
}

/** A valid sequence of operations that could not be extended. */
export interface Attempt {
  /** Ids of operations. */
  readonly order: readonly number[]
  /** The model's state after these operations. */
  readonly state: unknown
}

/** A valid order of the operations on one key, which proves that the history is correct. */
export interface Order {
  /** Undefined if the model has no keys. */
  readonly key: string | undefined
  /** Operation ids. An operation with an unknown outcome is included only if it takes effect in this order. */
  readonly order: readonly number[]
}

/**
 * The result of a check. `unknown` means that it could not decide, for example because its budget ran out, and is never
 * a pass.
 */
export type Verdict =
  | {
      readonly verdict: 'ok'
      readonly steps: number
      readonly orders?: readonly Order[] | undefined
    }
  | { readonly verdict: 'violated'; readonly steps: number; readonly violations: readonly Violation[] }
  | {
      readonly verdict: 'unknown'
      readonly steps: number
      readonly reason: string
      /** Set if the history is valid from this initial state, which has only been guessed from its results. */
      readonly initial?: unknown
      /** How many operations the longest valid order contains, if known. */
      readonly reached?: { readonly key: string | undefined; readonly ordered: number; readonly of: number } | undefined
    }

export type VerdictName = Verdict['verdict']
