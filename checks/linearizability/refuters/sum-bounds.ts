import type { Entry } from '../calls/entry.ts'
import type { Model } from '../../model.ts'
import type { Specialist } from '../specialist.ts'
import { additionsOf, evidenceOf, nameOf, refutation, type Addition } from './additions.ts'

/** The totals of some positive and some negative amounts. */
interface Totals {
  up: number
  down: number
}

/** The range of the total that the crashed additions must have contributed to a result. */
interface Share {
  readonly entry: Entry
  readonly min: number
  readonly max: number
  /** The crashed additions that had been invoked when it returned. */
  readonly available: Totals
  /** The share with the highest minimum among the results that had returned when this one was invoked. */
  readonly floor: Share | undefined
}

/**
 * Refutes a counter's result that is outside the range which the additions allow, or that takes back crashed additions
 * which an earlier result has shown. Takes one sort.
 */
export const sumOutOfBounds: Specialist = (entries, model) => {
  const additions = additionsOf(entries, model)
  if (additions === undefined) return undefined
  for (const share of sharesOf(additions, model.init())) {
    const { min, max, available, floor } = share
    const isOutside = min > available.up || max < available.down
    if (!isOutside && (floor === undefined || max >= floor.min + available.down)) continue
    const evidence = () => (isOutside ? explainOutside(share, model) : explainFall(floor!, share, model))
    return refutation(entries, entries.length, evidence)
  }
  return undefined
}

/** Yields the shares in the order in which their additions returned. */
function* sharesOf(additions: readonly Addition[], initial: number): Generator<Share> {
  const ends = additions.flatMap((addition) => [
    { addition, rank: addition.entry.invoked },
    { addition, rank: addition.entry.returned },
  ])
  const begun: Totals = { up: 0, down: 0 }
  const done: Totals = { up: 0, down: 0 }
  const crashed: Totals = { up: 0, down: 0 }
  const atInvocation = new Map<Entry, Totals & Pick<Share, 'floor'>>()
  let floor: Share | undefined
  for (const { addition, rank } of ends.filter((end) => end.rank < Infinity).sort((a, b) => a.rank - b.rank)) {
    const { entry, added, found } = addition
    const totals = entry.returned === Infinity ? crashed : rank === entry.invoked ? begun : done
    totals[added > 0 ? 'up' : 'down'] += added
    if (typeof found !== 'number') continue
    if (rank === entry.invoked) {
      atInvocation.set(entry, { up: done.up, down: done.down, floor })
      continue
    }
    const before = atInvocation.get(entry)!
    atInvocation.delete(entry)
    const min = found - initial - begun.up - before.down
    const max = found - initial - before.up - begun.down
    const share = { entry, min, max, available: { ...crashed }, floor: before.floor }
    yield share
    // The copy drops its own floor, so that the shares do not form a chain in memory.
    if (floor === undefined || min > floor.min) floor = { ...share, floor: undefined }
  }
}

function explainOutside({ entry, min, max, available }: Share, model: Model) {
  const gap =
    min > available.up ? `${min - available.up} above the highest` : `${available.down - max} below the lowest`
  const because = `${nameOf(entry, 0, model)} is ${gap} value that the additions allow by then: a contradiction`
  return evidenceOf([entry], [because])
}

function explainFall(earlier: Share, later: Share, model: Model) {
  const { down } = later.available
  const subtracted = down === 0 ? '' : `, although they subtract only ${-down} in all`
  const because = [
    `${nameOf(earlier.entry, 0, model)} needs at least ${earlier.min} from the additions whose outcome is unknown`,
    `However ${nameOf(later.entry, 1, model)} began after T1 returned, and leaves at most ${later.max} for them${subtracted}: a contradiction`,
  ]
  return evidenceOf([earlier.entry, later.entry], because)
}
