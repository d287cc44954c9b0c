/** Formats a report line from a verb, a row count and a subject. */
export function counted(verb: string, rows: number, what: string): string {
  return `${verb.padEnd(7)} ${rows.toLocaleString('en').padStart(13)}  ${what}`
}
