/** Recognises times in the JSON of a column. Reports load this at startup, so it stays apart from the checks. */

/** A time cell is a masked column whose JSON is only a time that follows the clock. */
export function isTimeCell(json = ''): boolean {
  return /^"<time[^>]*>"$/.test(json)
}

/** Like `isTimeCell`, but also for a date with a time of day that is not masked. */
export function isAnyTime(json = ''): boolean {
  return isTimeCell(json) || /^"\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.+Z-]*"$/.test(json)
}
