import type { Entry } from '../../calls/entry.ts'
import { NOBODY } from '../reads-from.ts'
import type { Stay, Stays } from './stays.ts'

/** Either a valid order for the current windows, or conflicts that each rule one out. */
export type Attempt = { readonly order: () => readonly number[] } | { readonly conflicts: readonly Conflict[] }

/** Values and empty results that cannot be ordered together. */
export interface Conflict {
  readonly values: readonly Stay[]
  readonly empties: readonly number[]
}

/** The budget of values examined across all attempts, and the minimum number of attempts allowed. */
const VALUES = 300_000
const ATTEMPTS = 20
/** Up to this many attempts do not count, if each leaves fewer conflicts than all before it. */
const IMPROVING_ATTEMPTS = 200

/**
 * Searches for an assignment of values to crashed removals under which an order exists.
 *
 * Initially, every value without a known removal stays forever. A conflict means that one of its values must have left
 * earlier, so each is tried at the latest time that makes a difference. At any time, no more values may have left than
 * crashed removals have been invoked. This reaches every feasible assignment, so if all attempts fail, their conflicts
 * together prove a violation. The first candidate tries to resolve all conflicts at once.
 *
 * @param attempt checks the values' current windows. Widening a window must never add a conflict.
 * @returns undefined if too many attempts are needed.
 */
export function withCrashedTakes(
  stays: Stays,
  entries: readonly Entry[],
  attempt: () => Attempt,
): { readonly order: () => readonly number[] } | Conflict | undefined {
  const { list, staying, crashedTakes } = stays
  const choices = new Choices(stays, entries)
  const involved: Conflict[] = []
  const pending: Levels[] = [staying.map(() => crashedTakes.length)]
  const seen = new Set<string>()
  let attemptsLeft = Math.max(ATTEMPTS, Math.floor(VALUES / (list.length + 1)))
  let improvementsLeft = IMPROVING_ATTEMPTS
  let fewestConflicts = Infinity
  while (pending.length > 0) {
    const levels = pending.pop()!
    if (seen.has(levels.join())) continue
    if (attemptsLeft-- === 0) return undefined
    seen.add(levels.join())
    choices.settle(levels)
    const result = attempt()
    if ('order' in result) return result
    const { conflicts } = result
    const settled = conflicts.find((conflict) => !choices.matterFor(conflict))
    if (settled !== undefined) return settled
    if (conflicts.length < fewestConflicts && improvementsLeft-- > 0) attemptsLeft += 1
    fewestConflicts = Math.min(fewestConflicts, conflicts.length)
    involved.push(conflicts[0]!)
    pending.push(...choices.alternatives(levels, conflicts[0]!), choices.leap(levels, conflicts))
  }
  return {
    values: [...new Set(involved.flatMap(({ values }) => values))],
    empties: [...new Set(involved.flatMap(({ empties }) => empties))],
  }
}

/**
 * For each remaining value, the index of the crashed removal after whose invocation it may leave. Out of range: never.
 */
type Levels = readonly number[]

class Choices {
  private readonly stays: Stays
  private readonly entries: readonly Entry[]
  private readonly invocations: readonly number[]
  private readonly indices: ReadonlyMap<Stay, number>

  constructor(stays: Stays, entries: readonly Entry[]) {
    this.stays = stays
    this.entries = entries
    this.invocations = stays.crashedTakes.map((operation) => entries[operation]!.invoked)
    this.indices = new Map(stays.staying.map((stay, index) => [stay, index]))
  }

  /** Whether the conflict involves a value whose removal time can still be chosen. */
  matterFor({ values }: Conflict): boolean {
    return values.some((stay) => this.indices.has(stay))
  }

  /** Sets the removal windows, giving the earliest crashed removals to the values that may leave first. */
  settle(levels: Levels): void {
    const { staying, crashedTakes, end } = this.stays
    const byLevel = [...staying.keys()].sort((left, right) => levels[left]! - levels[right]!)
    for (const [index, value] of byLevel.entries()) {
      const stay = staying[value]!
      const invoked = this.invocations[levels[value]!]
      stay.taken = invoked === undefined ? NOBODY : crashedTakes[index]!
      stay.takeFrom = invoked === undefined ? end : Math.max(stay.insertFrom, invoked)
      stay.takeTo = Infinity
    }
  }

  /**
   * The assignments in which one value of the conflict leaves just early enough to change its order within the
   * conflict.
   */
  alternatives(levels: Levels, { values, empties }: Conflict): readonly Levels[] {
    const marks = [
      ...values.flatMap(({ insertTo, takeTo }) => [insertTo, takeTo]),
      ...empties.map((operation) => this.entries[operation]!.returned),
    ]
    const found: Levels[] = []
    for (const stay of values) {
      const value = this.indices.get(stay)
      if (value === undefined) continue
      const goneFrom = this.invocations[levels[value]!] ?? Infinity
      const mark = marks.reduce((latest, rank) => (rank < goneFrom ? Math.max(latest, rank) : latest), -1)
      let level = levels[value]! - 1
      while (level >= 0 && this.invocations[level]! > mark) level -= 1
      const next = levels.map((same, other) => (other === value ? level : same))
      if (level >= 0 && isPossible(next, this.invocations.length)) found.push(next)
    }
    return found
  }

  /** Makes one value of every conflict leave earlier, where possible. */
  leap(levels: Levels, conflicts: readonly Conflict[]): Levels {
    return conflicts.reduce((reached, conflict) => this.alternatives(reached, conflict).at(-1) ?? reached, levels)
  }
}

/** Whether enough crashed removals have been invoked for the values that have left by each point. */
function isPossible(levels: Levels, never: number): boolean {
  const gone = levels.filter((level) => level < never).sort((left, right) => left - right)
  return gone.every((level, index) => level >= index)
}
