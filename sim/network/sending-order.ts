/** Leaves room for a fault or an operation between any two arrivals. */
const SPACING_US = 4

/** Gives messages the latencies with which they arrive one by one, in the order in which they were sent. */
export class SendingOrder {
  /** The latest arrival for each least latency. A far zone must not hold up the messages of a near one. */
  private readonly lastArrivalUs = new Map<number, number>()

  /** The result stays within the link's range, so messages arrive together if that is a single value. */
  latencyUs(leastUs: number, spanUs: number, nowUs: number): number {
    const earliestUs = nowUs + leastUs
    const inTurnUs = (this.lastArrivalUs.get(leastUs) ?? -Infinity) + SPACING_US
    const arrivalUs = Math.min(Math.max(earliestUs, inTurnUs), earliestUs + spanUs)
    this.lastArrivalUs.set(leastUs, arrivalUs)
    return arrivalUs - nowUs
  }
}
