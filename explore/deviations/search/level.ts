/** Puts the shares of one number of deviations into an order that is fixed before any of them runs. */
import type { Schedule } from '../schedule.ts'
import { type Share, type ShareResult, STRIPES } from './share.ts'

/** A prime, by which the runs of a level are visited out of order. */
const STRIDE = 1_000_003

/** The shares that one model has in a level. */
export interface Lane {
  readonly shares: number
  /** The estimated cost of each share. Only its ratio to that of other lanes matters. */
  readonly cost: number
  readonly shareAt: (index: number) => Share
}

export interface Turn {
  readonly share: Share
  /** How much of the level's estimated cost comes before the share: at least 0, and below 1. */
  readonly position: number
  /** Whether the model has no further share in this level. */
  readonly isLast: boolean
}

/** The turn that continues a share, if it has left runs over. */
export function restOf(turn: Turn, { tally, rest }: ShareResult): Turn | undefined {
  if (rest.length === 0 || tally.counterexample !== undefined) return undefined
  return { ...turn, share: { ...turn.share, runs: rest } }
}

/** Sweeps over the parents once for each stripe. */
export function deviatingLane(common: Omit<Share, 'runs'>, parents: readonly Schedule[], cost: number): Lane {
  // A stride visits every parent only if it does not divide their number.
  const stride = parents.length % STRIDE === 0 ? 1 : STRIDE
  const shareAt = (index: number): Share => {
    const sweep = Math.floor(index / parents.length)
    const place = index % parents.length
    const parent = parents[(place * stride) % parents.length]!
    return { ...common, runs: { parent, stripe: (sweep + place) % STRIPES } }
  }
  return { shares: STRIPES * parents.length, cost, shareAt }
}

/** The lane that has cost least goes next, so a model with long runs cannot use up the effort of the others. */
export function* takeTurns(lanes: readonly Lane[]): Generator<Turn, void> {
  const wholeCost = lanes.reduce((sum, { shares, cost }) => sum + shares * cost, 0)
  const open = lanes.filter(({ shares }) => shares > 0).map((lane) => ({ lane, taken: 0 }))
  const spentBy = ({ lane, taken }: (typeof open)[number]): number => taken * lane.cost
  let spent = 0
  while (open.length > 0) {
    const next = open.reduce((least, other) => (spentBy(other) < spentBy(least) ? other : least))
    const share = next.lane.shareAt(next.taken++)
    const isLast = next.taken === next.lane.shares
    if (isLast) open.splice(open.indexOf(next), 1)
    yield { share, position: spent / wholeCost, isLast }
    spent += next.lane.cost
  }
}
