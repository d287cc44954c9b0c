type Scalar = string | number | boolean | null | undefined | Uint8Array

/** A state machine command. Commands and results are flat records that are opaque to Raft. */
export type Command = { readonly [field: string]: Scalar }
export type Answer = Scalar | Command

/**
 * The state machine that Raft replicates (Ongaro and Ousterhout, section 2). It must be deterministic: it cannot depend
 * on a clock, randomness or the node.
 */
export interface StateMachine<Data extends object = any, OwnCommand extends Command = any> {
  /**
   * Creates the initial data. A Map is snapshotted incrementally, so replace its values instead of mutating them. Other
   * data is encoded in one step.
   */
  readonly empty: () => Data
  /**
   * Executes a command and returns its result. It mutates `data` unless the command is read-only. `logTimeMs` is the time
   * of the latest applied entry, which is the same on every server.
   */
  readonly apply: (data: Data, command: OwnCommand, logTimeMs?: number) => Answer
  /** @internal True if Maps in the fields of the data are snapshotted incrementally too. */
  readonly slicesFields?: boolean
  /** Whether the command changes nothing and can bypass the log. */
  readonly readOnly: (command: OwnCommand) => boolean
  /** Returns an error message if the command is invalid, or undefined. */
  readonly refusal: (command: OwnCommand) => string | undefined
  /** About how many bytes the command takes on the wire. */
  readonly sizeBytes: (command: OwnCommand) => number
}
