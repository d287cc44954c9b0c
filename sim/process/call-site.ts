import type { StackFrame } from './stack.ts'

/** A place in the code of a node. Equal places are one object. */
export interface CallSite {
  /** For example `client.ts:16`. */
  readonly label: string
  /** The innermost call, with the path that the node sees. */
  readonly frame?: StackFrame
  /** Undefined if the run without faults has no step there. */
  readonly number: number | undefined
}
