import { sortedBy } from '../../search/sorting.ts'
import type { Stay } from './stays.ts'

/**
 * The periods in which the collection is certainly non-empty. A value is certainly present from the return of its
 * insertion to the invocation of its removal. Points in time lie halfway between ranks, which are all distinct.
 */
export class Presence {
  /** The values that are certainly present for some time, sorted by its start. */
  private readonly sure: readonly Stay[]
  /** The starts and ends of the merged periods, in order. */
  private readonly begins: number[] = []
  private readonly ends: number[] = []

  constructor(stays: readonly Stay[]) {
    this.sure = sortedBy(
      stays.filter(({ insertTo, takeFrom }) => insertTo < takeFrom),
      ({ insertTo }) => insertTo,
    )
    for (const { insertTo, takeFrom } of this.sure) {
      const last = this.ends.length - 1
      if (last >= 0 && insertTo < this.ends[last]!) {
        this.ends[last] = Math.max(this.ends[last]!, takeFrom)
      } else {
        this.begins.push(insertTo)
        this.ends.push(takeFrom)
      }
    }
  }

  /** The first time between two ranks at which the collection can be empty, if any. */
  gapBetween(from: number, to: number): number | undefined {
    let [low, high] = [0, this.ends.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.ends[middle]! < from) low = middle + 1
      else high = middle
    }
    const isCovered = low < this.begins.length && this.begins[low]! <= from
    const moment = (isCovered ? this.ends[low]! : from) + 0.5
    return moment < to ? moment : undefined
  }

  /** A minimal set of values whose certain presence covers the interval between two ranks. */
  chainBetween(from: number, to: number): Stay[] {
    const chain: Stay[] = []
    let next = 0
    for (let reached = from; reached < to;) {
      let best: Stay | undefined
      for (; next < this.sure.length && this.sure[next]!.insertTo <= reached; next++) {
        if (best === undefined || this.sure[next]!.takeFrom > best.takeFrom) best = this.sure[next]!
      }
      if (best === undefined) break
      chain.push(best)
      reached = best.takeFrom
    }
    return chain
  }
}
