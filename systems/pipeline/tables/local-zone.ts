/** The value of `--time-zone` for times that are all local, whatever zone they name. */
export const AS_WRITTEN = 'as-written'

/** @throws RangeError if there is no such zone */
export function formatIn(timeZone: string): Intl.DateTimeFormat {
  const date = { year: 'numeric', month: '2-digit', day: '2-digit' } as const
  const clock = { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' } as const
  return new Intl.DateTimeFormat('en-US', { timeZone, ...date, ...clock })
}
