/** An operation's linearization point. `rank` breaks ties, lowest first. */
export interface Placed {
  readonly operation: number
  readonly moment: number
  readonly rank: number
}

/** Either conflicting operations, or linearization points for all that took effect. */
export type Finding = { readonly conflict: readonly number[] } | { readonly placed: readonly Placed[] }

/** Sorts operations by their linearization points. */
export function inOrderOfMoments(placed: readonly Placed[]): number[] {
  return [...placed]
    .sort((left, right) => left.moment - right.moment || left.rank - right.rank)
    .map(({ operation }) => operation)
}
