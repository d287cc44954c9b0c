import type { Chooser } from '../../run/path/explored-random.ts'

/**
 * Enumerates the random choices of a handler, which runs once for each combination. A run follows a list of decisions
 * and takes the first alternative beyond its end. `next` advances the list.
 */
export class Choices implements Chooser {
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

  /** The decisions of the run that has just ended. */
  get taken(): readonly number[] {
    return this.decisions.slice()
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
