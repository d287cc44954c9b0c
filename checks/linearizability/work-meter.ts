import type { History } from '../history.ts'
import type { Model } from '../model.ts'
import { canonical } from '../plain.ts'
import type { Verdict } from '../verdict.ts'
import { CHARACTERS_PER_STEP } from './calls/states.ts'

export type Check = (history: History, model: Model, budgetSteps: number) => Verdict

const OUT_OF_WORK = Symbol('out of work')

/**
 * Measures and limits checks by their work, in units of a cheap step. Steps alone say little: that of a
 * nondeterministic model can take a thousand times as long as a register's. The size of the state that a step produces
 * follows its cost, and unlike time, it is the same on every host.
 */
export class WorkMeter {
  spent = 0
  private limit = Infinity
  private readonly model: Model
  private readonly check: Check

  constructor(model: Model, check: Check) {
    const { identity = canonical } = model
    this.check = check
    this.model = { ...model, identity: (state) => this.charged(identity(state)) }
  }

  /** The verdict is `unknown` if the check needs more than `maxWork`. */
  judge(history: History, budgetSteps: number, maxWork: number): Verdict['verdict'] {
    if (maxWork <= 0) return 'unknown'
    this.limit = this.spent + maxWork
    this.spent += history.length
    try {
      const { verdict, steps } = this.check(history, this.model, budgetSteps)
      this.spent += steps
      return verdict
    } catch (error) {
      if (error === OUT_OF_WORK) return 'unknown'
      throw error
    }
  }

  private charged(identity: string | number): string | number {
    this.spent += String(identity).length / CHARACTERS_PER_STEP
    if (this.spent > this.limit) throw OUT_OF_WORK
    return identity
  }
}
