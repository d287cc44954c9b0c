import { NOTHING } from '../calls/calls.ts'
import type { Problem } from './problem.ts'
import type { Used } from './used.ts'

/** Whether an operation has already been linearized. */
export type IsOrdered = (operation: number) => boolean

/**
 * Tracks which register values must still be read, and whether they can still be written in time. Overwriting a value
 * that a remaining read needs, with no writer left to restore it, is a dead end. Detecting that immediately avoids
 * trying all orders of the operations in between.
 */
export class Demand {
  private readonly problem: Problem
  private readonly used: Used
  /** For each value, its readers and its completed writers, numbered in order of return. */
  private readonly finders: number[][] = []
  private readonly writers: number[][] = []
  /** For each value and each index into `writers`, the earliest invocation at or after that index. */
  private readonly earliest: number[][] = []
  /** For each value, the sorted invocation ranks of its writes with an unknown outcome. */
  private readonly crashed: number[][] = []

  constructor(problem: Problem, used: Used) {
    this.problem = problem
    this.used = used
    const { operations, required } = problem
    for (let operation = 0; operation < required; operation++) {
      const { found, wrote } = operations.calls.factsAt(problem.callOf(operation))
      if (found !== NOTHING) (this.finders[found] ??= []).push(operation)
      if (wrote !== NOTHING) (this.writers[wrote] ??= []).push(operation)
    }
    this.writers.forEach((writers, value) => {
      let earliest = Infinity
      const invocations = writers.map((writer) => problem.invokedAt(writer)).reverse()
      this.earliest[value] = invocations.map((invoked) => (earliest = Math.min(earliest, invoked))).reverse()
    })
    for (const index of problem.crashedIndexes()) {
      const { wrote } = operations.calls.factsAt(operations.callAt(index))
      if (wrote !== NOTHING) (this.crashed[wrote] ??= []).push(operations.invoked[index]!)
    }
  }

  /**
   * Whether a remaining read needs this overwritten value, and no write can restore it before that read returns.
   *
   * @param first the first operation, in order of return, that has not been linearized.
   */
  isMissing(value: number, first: number, usedUp: number, isOrdered: IsOrdered): boolean {
    const finder = this.firstLeft(this.finders[value], first, isOrdered)
    if (finder === undefined) return false
    const byMs = this.problem.returned[finder]!
    return !this.hasWriter(value, first, byMs, finder, isOrdered) && !this.hasCrashed(value, usedUp, byMs)
  }

  private firstLeft(operations: readonly number[] = [], first: number, isOrdered: IsOrdered): number | undefined {
    for (let place = lowerBound(operations, first); place < operations.length; place++) {
      if (!isOrdered(operations[place]!)) return operations[place]
    }
    return undefined
  }

  private hasWriter(value: number, first: number, by: number, finder: number, isOrdered: IsOrdered): boolean {
    const writers = this.writers[value] ?? []
    const earliest = this.earliest[value] ?? []
    for (let place = lowerBound(writers, first); place < writers.length && earliest[place]! < by; place++) {
      const writer = writers[place]!
      if (writer !== finder && this.problem.invokedAt(writer) < by && !isOrdered(writer)) return true
    }
    return false
  }

  private hasCrashed(value: number, usedUp: number, by: number): boolean {
    const crashed = this.crashed[value]
    if (crashed === undefined) return false
    const usedCount = this.used.kindsIn(usedUp).filter((kind) => this.problem.crashed[kind]!.deed === value).length
    return usedCount < crashed.length && crashed[usedCount]! < by
  }
}

/** The index of the first number that is at least `min` in a sorted list. */
function lowerBound(numbers: readonly number[], min: number): number {
  let [low, high] = [0, numbers.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (numbers[middle]! < min) low = middle + 1
    else high = middle
  }
  return low
}
