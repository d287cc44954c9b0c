import type { Random } from '../../../sim/machine/machine.ts'
import { draw, mixText, UNIT, within } from '../../../sim/random/mix.ts'

/** A random draw with up to this many alternatives is explored exhaustively. Larger ones use a single value. */
const MAX_ALTERNATIVES = 8

/**
 * Enumerates the random choices of a handler, which runs once for each combination. A run follows a list of decisions
 * and takes the first alternative beyond its end. `next` advances the list.
 */
export class Choices {
  private decisions: number[] = []
  private alternatives: number[] = []
  private at = 0

  /** Returns an index below `count`. */
  choose(count: number): number {
    const at = this.at++
    if (at === this.decisions.length) {
      this.decisions.push(0)
      this.alternatives.push(count)
    }
    return this.decisions[at]!
  }

  /** Advances to the next combination. Returns false if there is none. */
  next(): boolean {
    this.at = 0
    while (this.decisions.length > 0) {
      const last = this.decisions.length - 1
      if (++this.decisions[last]! < this.alternatives[last]!) return true
      this.decisions.pop()
      this.alternatives.pop()
    }
    return false
  }
}

/**
 * A `Random` that branches on small choices. Floats and integers from wide ranges are not explored, since they usually
 * only need to be unique. They are derived from `drawn`, the incarnation's draw counter.
 */
export function exploredRandom(choices: Choices, key: number, drawn: () => number): Random {
  const integer = (min: number, max: number): number => {
    const count = max - min + 1
    return count <= MAX_ALTERNATIVES ? min + choices.choose(Math.max(1, count)) : within(draw(key, drawn()), min, max)
  }
  return {
    float: () => draw(key, drawn()) * UNIT,
    integer,
    chance: (probability) => (probability <= 0 ? false : probability >= 1 ? true : choices.choose(2) === 1),
    pick: (items) => items[integer(0, items.length - 1)]!,
    named: (name) => exploredRandom(choices, mixText(key, name), drawn),
  }
}
