import type { NodeId, Random } from '../../../sim/machine/machine.ts'
import { draw, mix, mixText, UNIT, within } from '../../../sim/random/mix.ts'

/** A random draw with up to this many alternatives is explored exhaustively. Larger ones use a single value. */
const MAX_ALTERNATIVES = 8

/** Decides the small draws of a model check, or repeats those of its path. */
export interface Chooser {
  /** Returns an index below `count`. */
  choose(count: number): number
}

/**
 * A `Random` that branches on small choices. Floats and integers from wide ranges are not explored, since they usually
 * only need to be unique. They are derived from `drawn`, the incarnation's draw counter.
 */
export function exploredRandom(choices: Chooser, node: NodeId, incarnation: number, drawn: () => number): Random {
  return randomWithKey(choices, mix(mixText(0, node), incarnation), drawn)
}

function randomWithKey(choices: Chooser, key: number, drawn: () => number): Random {
  const integer = (min: number, max: number): number => {
    const count = max - min + 1
    return count <= MAX_ALTERNATIVES ? min + choices.choose(Math.max(1, count)) : within(draw(key, drawn()), min, max)
  }
  return {
    float: () => draw(key, drawn()) * UNIT,
    integer,
    chance: (probability) => (probability <= 0 ? false : probability >= 1 ? true : choices.choose(2) === 1),
    pick: (items) => items[integer(0, items.length - 1)]!,
    named: (name) => randomWithKey(choices, mixText(key, name), drawn),
  }
}
