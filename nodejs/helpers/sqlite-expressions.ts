/** Pieces of SQL for reading the rows of any SQLite table. */

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}

/** A column's value as JSON text. A blob is hexadecimal, and an integer that JavaScript would round is a string. */
export function jsonOf(column: string): string {
  const value = quoted(column)
  return `json_quote(CASE WHEN typeof(${value}) = 'blob' THEN lower(hex(${value}))
    WHEN typeof(${value}) = 'integer' AND length(${value}) > 15 THEN '' || ${value} ELSE ${value} END)`
}
