import type { Transaction } from './rows.ts'

/**
 * Filters, grouping keys and ranking for the four queries. Times are sortable strings and amounts are integer
 * thousandths, so results are exact and independent of row order.
 */

type Timed = Pick<Transaction, 'createdAt'>

const MIN_LARGE_THOUSANDTHS = 75_000

/** All queries cover 2024 and 2025. */
export function isInYears({ createdAt }: Timed): boolean {
  return createdAt >= '2024' && createdAt < '2026'
}

/** Queries 1 and 3 cover 06:00:00 to 23:00:00, inclusive. */
export function isInHours({ createdAt }: Timed): boolean {
  const time = createdAt.slice(11)
  return time >= '06:00:00' && time <= '23:00:00'
}

/** Query 1 selects amounts of at least 75. */
export function isLarge({ amountThousandths }: Pick<Transaction, 'amountThousandths'>): boolean {
  return amountThousandths >= MIN_LARGE_THOUSANDTHS
}

/** The grouping key of query 2, such as `2024-02`. */
export function monthOf({ createdAt }: Timed): string {
  return createdAt.slice(0, 7)
}

/** `2024-H1` is January to June; query 3 groups by it. */
export function halfYearOf({ createdAt }: Timed): string {
  return `${createdAt.slice(0, 4)}-H${createdAt.slice(5, 7) < '07' ? 1 : 2}`
}

/** A sum or a count for each id: of products, stores or users. */
export type Totals = ReadonlyMap<number, number>

/** Adds to the total of an id within a group, both of which may be new. */
export function addTo<Group>(groups: Map<Group, Map<number, number>>, group: Group, id: number, value: number): void {
  let totals = groups.get(group)
  if (totals === undefined) groups.set(group, (totals = new Map()))
  totals.set(id, exactSum(id, totals.get(id) ?? 0, value))
}

/** Adds to a total, and throws if the result would lose precision. */
export function exactSum(id: number, total: number, value: number): number {
  const sum = total + value
  if (!Number.isSafeInteger(sum)) throw new RangeError(`The total of id ${id} is too large to be exact.`)
  return sum
}

/** Returns the `count` highest totals in descending order. Ties go to the lower id. */
export function highest(totals: Totals, count: number): readonly (readonly [id: number, total: number])[] {
  const best: (readonly [id: number, total: number])[] = []
  for (const entry of totals) {
    const last = best[count - 1]
    if (last !== undefined && compareRank(last, entry) < 0) continue
    let place = Math.min(best.length, count - 1)
    while (place > 0 && compareRank(entry, best[place - 1]!) < 0) place--
    best.splice(place, 0, entry)
    if (best.length > count) best.pop()
  }
  return best
}

function compareRank([id, total]: readonly [number, number], [otherId, otherTotal]: readonly [number, number]): number {
  return otherTotal - total || id - otherId
}
