/** A place in the code of a node. Equal places are one object. */
export interface CallSite {
  /** For example `client.ts:16`. */
  readonly label: string
  /** Undefined if the run without faults has no step there. */
  readonly number: number | undefined
}
