import { type Action, areIndependent } from './steps/action.ts'

const NONE: readonly Action[] = []

/**
 * Partial-order reduction (P. Godefroid, 1996). A state's sleep set holds the actions that another ordering covers. No
 * state is missed: consider the lexicographically first shortest path to it. If one of its steps were asleep, that step
 * could move ahead of those it commutes with, which would give an earlier path.
 */
export class SleepSets {
  /** The sleep set of the state that is being expanded. */
  private asleep = NONE
  /** The actions whose orderings are covered at that state. */
  private covered: Action[] = []
  /** The sleep set that the current action passes on. */
  private passedOn = NONE
  /** The sleep sets of this level and of the next, in the order of their states. */
  private level: (readonly Action[])[] = []
  private nextLevel: (readonly Action[])[] = []
  private levelStart = 0
  private readonly isConstrained: boolean

  constructor(isConstrained: boolean) {
    this.isConstrained = isConstrained
  }

  beginLevel(): void {
    this.levelStart += this.level.length
    this.level = this.nextLevel
    this.nextLevel = []
  }

  beginState(number: number): void {
    this.asleep = this.level[number - this.levelStart]!
    // A state constraint may exclude the state that a sleeping action leads to from here, and so the covering path.
    this.covered = this.isConstrained ? [] : [...this.asleep]
  }

  isAsleep(action: Action): boolean {
    return includes(this.asleep, action)
  }

  beginAction(action: Action, hasGlobalEffect: boolean): void {
    this.passedOn = hasGlobalEffect ? NONE : this.covered.filter((other) => areIndependent(other, action))
  }

  cover(action: Action): void {
    this.covered.push(action)
  }

  /** Records that the current action leads to a state. An action sleeps there only if it does on every way to it. */
  reach(number: number): void {
    const index = number - this.levelStart - this.level.length
    if (index < 0) return
    const asleep = this.nextLevel[index]?.filter((action) => includes(this.passedOn, action)) ?? this.passedOn
    // `filter` leaves spare capacity, which would dominate the memory of a level.
    this.nextLevel[index] = asleep.length === 0 ? NONE : asleep.slice()
  }
}

function includes(actions: readonly Action[], { key }: Action): boolean {
  return actions.some((action) => action.key === key)
}
