/** Recognises times in the JSON of a column. Reports load this at startup, so it stays apart from the checks. */

/** A time cell is a masked column whose JSON is only a time that follows the clock. */
export function isTimeCell(json = ''): boolean {
  return /^"<time[^>]*>"$/.test(json)
}

/** Like `isTimeCell`, but also for a date with a time of day that is not masked. */
export function isAnyTime(json = ''): boolean {
  return isTimeCell(json) || /^"\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.+Z-]*"$/.test(json)
}

interface Cells {
  readonly now?: string | undefined
  readonly serial?: string | undefined
}

/** Whether nothing but times differ, as when a race puts back an older `updated_at`. Such findings come last. */
export function differsOnlyInTimes({ differences }: { readonly differences: readonly Cells[] }): boolean {
  return differences.length > 0 && differences.every(({ now, serial }) => isTimeCell(now) && isTimeCell(serial))
}
