/** The maximum number of transactions to check together, since that takes quadratic memory. */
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
