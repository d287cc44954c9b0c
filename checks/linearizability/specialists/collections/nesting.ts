import { Presence } from './presence.ts'
import { Coverage, Minima } from './range-trees.ts'
import { numbersBy } from '../../search/sorting.ts'
import type { Stay } from './stays.ts'

/** A push or pop, at a time halfway between two ranks. */
export interface Move {
  readonly stay: Stay
  readonly does: 'insert' | 'take'
  readonly moment: number
}

export interface Nest {
  /** The moves in order. Meaningless unless `rootless` is empty. */
  readonly moves: readonly Move[]
  /**
   * Conflicts: values that together keep the stack non-empty, although none of them can be at the bottom throughout.
   */
  readonly rootless: readonly (readonly Stay[])[]
}

/**
 * Schedules pushes and pops within their windows in LIFO order, leaving the stack empty whenever no value is certainly
 * in it.
 *
 * @param sure the values that are certainly in the stack for some time, from the end of their push window to the start
 * of their pop window. Any other value can be pushed and popped at one instant.
 *
 * If no value is certainly present at some time, any valid order can be changed to have an empty stack then, by
 * advancing pops and postponing pushes in stack order. Each stretch in which some value is always present can therefore
 * be solved separately. The stack is never empty within a stretch, so one value, the root, is pushed first and popped
 * last. Its windows must allow a push before the stretch and a pop after it. Any such value works: in an order with
 * another root, all earlier pushes can move to the start of the stretch and all later pops to its end, and the new root
 * can then enclose them. Removing the root splits the rest into smaller stretches.
 *
 * Checking stacks by removing values is from U. Mathur and Z. Lee, "Efficient decrease-and-conquer linearizability
 * monitoring", 2025. The choice of the value and the stretches are our own.
 */
export function nest(sure: readonly Stay[], yielding: ReadonlySet<Stay>): Nest {
  return new Nesting(sure, yielding).run()
}

/** A range of gaps between positions, some of which may be uncovered. */
interface Range {
  readonly from: number
  readonly to: number
}

class Nesting implements Nest {
  private readonly sure: readonly Stay[]
  private readonly yielding: ReadonlySet<Stay>
  /**
   * The positions: ends of push windows and starts of pop windows, sorted. Each holds a value's index, plus the count
   * for a pop.
   */
  private readonly ofPlace: Int32Array
  private readonly beginOf: Int32Array
  private readonly endOf: Int32Array
  /** For the gap after each position, the number of remaining values that are certainly present. */
  private readonly coverage: Coverage
  /** Values move through three trees, at their first position. `early` holds the earliest push time of each. */
  private readonly early: Minima
  /** Once a value can be pushed before its stretch, `late` holds its negated latest pop time. */
  private readonly late: Minima
  /**
   * Once it can also be popped after its stretch, `roots` holds 0. Stretches only shrink, so it remains a valid root.
   */
  private readonly roots: Minima
  readonly moves: Move[] = []
  readonly rootless: (readonly Stay[])[] = []

  constructor(sure: readonly Stay[], yielding: ReadonlySet<Stay>) {
    const count = sure.length
    this.yielding = yielding
    this.sure = sure
    this.ofPlace = numbersBy(2 * count, (end) => (end < count ? sure[end]!.insertTo : sure[end - count]!.takeFrom))
    this.beginOf = new Int32Array(count)
    this.endOf = new Int32Array(count)
    this.ofPlace.forEach((end, place) => {
      if (end < count) this.beginOf[end] = place
      else this.endOf[end - count] = place
    })
    this.coverage = new Coverage(2 * count)
    this.early = new Minima(2 * count)
    this.late = new Minima(2 * count)
    this.roots = new Minima(2 * count)
    sure.forEach(({ insertFrom }, value) => {
      this.coverage.cover(this.beginOf[value]!, this.endOf[value]!, 1)
      this.early.set(this.beginOf[value]!, insertFrom)
    })
  }

  run(): Nest {
    const toDo: (Range | Move)[] = [{ from: 0, to: Math.max(0, this.ofPlace.length - 1) }]
    while (toDo.length > 0) {
      const next = toDo.pop()!
      if ('does' in next) {
        this.moves.push(next)
        continue
      }
      const bare = this.coverage.firstBare(next.from, next.to)
      if (bare !== -1) {
        toDo.push({ from: bare + 1, to: next.to })
        if (bare > next.from) toDo.push({ from: next.from, to: bare })
      } else if (next.from < next.to) {
        const root = this.takeRoot(next)
        if (root === undefined) {
          if (this.takeYielding(next)) toDo.push(next)
          continue
        }
        const stay = this.sure[root]!
        toDo.push({ stay, does: 'take', moment: this.rankAt(next.to) + 0.5 }, next)
        toDo.push({ stay, does: 'insert', moment: this.rankAt(next.from) - 0.5 })
      }
    }
    return this
  }

  /** Removes and returns a value that can be at the bottom throughout the stretch, if there is one. */
  private takeRoot({ from, to }: Range): number | undefined {
    const [begin, end] = [this.rankAt(from), this.rankAt(to)]
    for (let place = this.early.firstBelow(begin, from, to); place !== -1;) {
      this.early.set(place, Infinity)
      this.late.set(place, -this.sure[this.ofPlace[place]!]!.takeTo)
      place = this.early.firstBelow(begin, place, to)
    }
    for (let place = this.late.firstBelow(-end, from, to); place !== -1;) {
      this.late.set(place, Infinity)
      this.roots.set(place, 0)
      place = this.late.firstBelow(-end, place, to)
    }
    const place = this.roots.firstBelow(1, from, to)
    if (place === -1) return undefined
    this.takeAway(place)
    return this.ofPlace[place]!
  }

  /** Records a conflict and removes one of its `yielding` values in order to continue. Returns false if it has none. */
  private takeYielding(stretch: Range): boolean {
    const chain = this.chain(stretch)
    this.rootless.push(chain)
    const yielding = chain.find((stay) => this.yielding.has(stay))
    if (yielding === undefined) return false
    for (let place = stretch.from; place < stretch.to; place++) {
      const value = this.ofPlace[place]!
      if (value < this.sure.length && this.sure[value] === yielding) this.takeAway(place)
    }
    return true
  }

  private takeAway(place: number): void {
    this.early.set(place, Infinity)
    this.late.set(place, Infinity)
    this.roots.set(place, Infinity)
    this.coverage.cover(place, this.endOf[this.ofPlace[place]!]!, -1)
  }

  /** A minimal set of values that covers the stretch. None of them can be its root, so they form a conflict. */
  private chain({ from, to }: Range): readonly Stay[] {
    const left: Stay[] = []
    for (let place = from; place < to; place++) {
      const value = this.ofPlace[place]!
      const isLeft = value < this.sure.length && (this.early.at(place) < Infinity || this.late.at(place) < Infinity)
      if (isLeft) left.push(this.sure[value]!)
    }
    return new Presence(left).chainBetween(this.rankAt(from), this.rankAt(to))
  }

  private rankAt(place: number): number {
    const end = this.ofPlace[place]!
    return end < this.sure.length ? this.sure[end]!.insertTo : this.sure[end - this.sure.length]!.takeFrom
  }
}
