/**
 * What may accompany a PASS. A reason why the PASS may be wrong is never a remark: it is a {@link Doubt}, and makes the
 * verdict UNKNOWN. So a new kind belongs here only if the PASS stays right whatever its text says.
 */
export type RemarkKind =
  /** An entry of `known`, `ignore` or a similar list that has matched nothing, and so has hidden nothing. */
  | 'unused entry'
  /** Something that the user has told Petrel to accept or to leave out. */
  | 'user choice'
  /** A documented limit of the model or of sampling, which holds for every test of this kind. */
  | 'stated limit'
  /** Behaviour that Petrel has judged and found to break no rule. */
  | 'judged harmless'
  /** Advice on speed or on setup, which does not bear on the verdict. */
  | 'advice'

/** The text of a warning beside a PASS. Only {@link remark} makes one, so each text has been given a kind. */
export type Remark = string & { readonly castsNoDoubt: true }

export function remark(_kind: RemarkKind, text: string): Remark {
  return text as Remark
}

/** A reason why a PASS could be wrong. Both members are whole sentences. */
export interface Doubt {
  readonly problem: string
  /** What the user can change to get a verdict. */
  readonly remedy: string
}

export function describeDoubt({ problem, remedy }: Doubt): string {
  return `${problem} ${remedy}`
}

/** The verdict of a check that has found no violation. */
export type Conclusion =
  | { readonly verdict: 'ok'; readonly warnings?: readonly Remark[] }
  | { readonly verdict: 'unknown'; readonly reason: string }

/** Any doubt rules out a PASS. */
export function conclude(doubts: readonly Doubt[], remarks: readonly Remark[]): Conclusion {
  if (doubts.length > 0) return { verdict: 'unknown', reason: doubts.map(describeDoubt).join(' ') }
  return remarks.length === 0 ? { verdict: 'ok' } : { verdict: 'ok', warnings: remarks }
}
