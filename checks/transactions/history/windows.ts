/** The number of transactions that are checked together at first, since that takes quadratic memory. */
export const TOGETHER = 1_000

/** Splits transactions into windows of the maximum size that overlap by half. */
export function windowsOf(transactions: readonly number[]): readonly (readonly number[])[] {
  if (transactions.length <= TOGETHER) return [transactions]
  const windows: (readonly number[])[] = []
  for (let from = 0; from + TOGETHER / 2 < transactions.length; from += TOGETHER / 2) {
    windows.push(transactions.slice(from, from + TOGETHER))
  }
  return windows
}

/**
 * About what it costs to put transactions into one chain: for each, half of the others get a row of one bit per
 * transaction, in words of 32 bits. A search cannot be stopped before that, so it begins only if its budget allows it.
 */
export function stepsToOrder(transactions: number): number {
  return Math.ceil((transactions * transactions * transactions) / 64)
}
