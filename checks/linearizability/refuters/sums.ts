import type { Entry } from '../calls/entry.ts'
import type { SumView } from '../../model.ts'
import type { Specialist } from '../specialist.ts'

/** The subset-sum search gives up beyond this many distinct sums. */
const MAX_SUMS = 4096
const MAX_STEPS = 2_000_000

/** Refutes a counter read that is not the sum of all completed additions and some subset of the concurrent ones. */
export const impossibleSum: Specialist = (entries, { sum, init }) => {
  if (sum === undefined) return undefined
  const views = entries.map(({ input, output }) => sum(input, output))
  if (!views.every((view) => view !== undefined && Number.isSafeInteger(view.added))) return undefined
  const readers = [...entries.keys()]
    .filter((operation) => views[operation]!.found !== undefined && entries[operation]!.returned !== Infinity)
    .sort((left, right) => entries[left]!.returned - entries[right]!.returned)
  let steps = 0
  for (const reader of readers) {
    steps += entries.length
    if (steps > MAX_STEPS) return undefined
    if (canFind(reader, entries, views as SumView[], init() as number)) continue
    const { returned } = entries[reader]!
    const isAddition = ({ invoked }: Entry, operation: number) => invoked < returned && views[operation]!.added !== 0
    const core = () => entries.filter((entry, operation) => operation === reader || isAddition(entry, operation))
    return { verdict: 'violated', steps, core }
  }
  return undefined
}

function canFind(reader: number, entries: readonly Entry[], views: readonly SumView[], initial: number): boolean {
  const { invoked, returned } = entries[reader]!
  const { added, found } = views[reader]!
  if (typeof found !== 'number') return false
  let certain = initial + added
  const open: number[] = []
  for (let operation = 0; operation < entries.length && entries[operation]!.invoked < returned; operation++) {
    const amount = views[operation]!.added
    if (operation === reader || amount === 0) continue
    if (entries[operation]!.returned < invoked) certain += amount
    else open.push(amount)
  }
  const min = open.reduce((total, amount) => total + Math.min(amount, 0), certain)
  const max = open.reduce((total, amount) => total + Math.max(amount, 0), certain)
  return found >= min && found <= max && isSum(found - certain, open)
}

/** Whether a subset of the amounts adds up to the total. Also true if that is too expensive to decide. */
function isSum(total: number, amounts: readonly number[]): boolean {
  let sums = new Set([0])
  for (const amount of amounts) {
    if (sums.size > MAX_SUMS) return true
    sums = new Set([...sums, ...[...sums].map((sum) => sum + amount)])
  }
  return sums.has(total)
}
