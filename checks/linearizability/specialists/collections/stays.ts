import type { Entry } from '../../calls/entry.ts'
import type { Collection, CollectionView } from '../../../model.ts'
import { NOBODY } from '../reads-from.ts'
import { ValueNumbers } from '../value-numbers.ts'

/** The time that one value spends in a queue or stack. Operations are indexes of entries. */
export interface Stay {
  readonly inserted: number
  /** The operation that removed it, or NOBODY if none is known. */
  taken: number
  /**
   * The windows of its insertion and removal, as ranks. They are clipped so that the insertion neither starts nor ends
   * after the removal does.
   */
  readonly insertFrom: number
  readonly insertTo: number
  takeFrom: number
  takeTo: number
}

/** The history of a queue or stack, organized by value. */
export interface Stays {
  /** In the order of the insertions' invocation. */
  readonly list: readonly Stay[]
  /** The values with a completed insertion and no known removal. */
  readonly staying: readonly Stay[]
  /** Removals that found the collection empty. */
  readonly empties: readonly number[]
  /** Removals with an unknown outcome, in invocation order. Each took at most one value. */
  readonly crashedTakes: readonly number[]
  /** A rank after all invocations and returns. */
  readonly end: number
  /** Whether values with several insertions were omitted. Finding an order then does not prove linearizability. */
  readonly isPartial: boolean
}

/** Operations that cannot be linearized together. */
export interface Contradiction {
  readonly contradiction: readonly number[]
}

/**
 * Groups operations by value. Returns undefined if one has no collection view, or completed without a result.
 *
 * A crashed insertion whose value was never removed is assumed not to have taken effect, since any valid order stays
 * valid without it.
 */
export function staysOf<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  { view }: Collection<Input, Output>,
): Stays | Contradiction | undefined {
  const views: CollectionView[] = []
  for (const { input, output } of entries) {
    const seen = view(input, output)
    if (seen === undefined) return undefined
    views.push(seen)
  }
  return new Sorting(entries, views).run()
}

const SEVERAL = -3

class Sorting {
  private readonly entries: readonly Entry[]
  private readonly views: readonly CollectionView[]
  private readonly numbers = new ValueNumbers()
  /** Indexed by value id. */
  private readonly inserted: number[] = []
  private readonly taken: number[] = []
  private readonly empties: number[] = []
  private readonly crashedTakes: number[] = []

  constructor(entries: readonly Entry[], views: readonly CollectionView[]) {
    this.entries = entries
    this.views = views
  }

  run(): Stays | Contradiction | undefined {
    for (const [operation, seen] of this.views.entries()) {
      if (seen.does === 'insert' && !this.addInsertion(operation, seen.value)) return undefined
    }
    for (const [operation, seen] of this.views.entries()) {
      if (seen.does === 'insert') continue
      if (this.entries[operation]!.returned === Infinity) {
        if (seen.does !== 'take' || seen.value !== undefined) return undefined
        this.crashedTakes.push(operation)
      } else if (seen.does === 'find empty') {
        this.empties.push(operation)
      } else {
        if (seen.does !== 'take' || seen.value === undefined) return undefined
        const contradiction = this.addTaking(operation, seen.value)
        if (contradiction !== undefined) return { contradiction }
      }
    }
    return this.stays()
  }

  /** Returns false for null and undefined, which as results mean "empty" and "unknown". */
  private addInsertion(operation: number, value: unknown): boolean {
    if (value === undefined || value === null) return false
    const number = this.numbers.numberOf(value)
    if (number < this.inserted.length) {
      this.inserted[number] = SEVERAL
    } else {
      this.inserted.push(operation)
      this.taken.push(NOBODY)
    }
    return true
  }

  private addTaking(operation: number, value: unknown): readonly number[] | undefined {
    const number = this.numbers.known(value)
    if (number === undefined) return [operation]
    const inserted = this.inserted[number]!
    const taken = this.taken[number]!
    this.taken[number] = operation
    if (inserted === SEVERAL) return undefined
    if (taken !== NOBODY) return [inserted, taken, operation]
    return this.entries[operation]!.returned < this.entries[inserted]!.invoked ? [operation, inserted] : undefined
  }

  private stays(): Stays {
    const { empties, crashedTakes } = this
    const end = this.entries.reduce((last, { invoked, returned }) => Math.max(last, invoked, finite(returned)), 0) + 1
    const list: Stay[] = []
    const staying: Stay[] = []
    let isPartial = false
    for (const [operation, seen] of this.views.entries()) {
      if (seen.does !== 'insert') continue
      const number = this.numbers.known(seen.value)!
      const taken = this.taken[number]!
      const stay = this.stayOf(operation, taken, end)
      if (taken !== NOBODY && this.inserted[number] === SEVERAL) {
        isPartial = true
      } else if (taken !== NOBODY || stay.insertTo !== Infinity) {
        list.push(stay)
        if (taken === NOBODY) staying.push(stay)
      }
    }
    return { list, staying, empties, crashedTakes, end, isPartial }
  }

  private stayOf(inserted: number, taken: number, end: number): Stay {
    const { invoked, returned } = this.entries[inserted]!
    const taking = taken === NOBODY ? { invoked: end, returned: Infinity } : this.entries[taken]!
    return {
      inserted,
      taken,
      insertFrom: invoked,
      insertTo: Math.min(returned, taking.returned),
      takeFrom: Math.max(invoked, taking.invoked),
      takeTo: taking.returned,
    }
  }
}

function finite(rank: number): number {
  return rank === Infinity ? 0 : rank
}
