/** What BM25 needs to know about one field of a set of files. */
export interface FieldStatistics {
  /** The sum of the field's lengths. */
  readonly length: number
  /** For each term or prefix that the query looks up: how many files have it in this field. */
  readonly matches: readonly number[]
}

/** Describes a set of files for one query. Indexes that score with the same statistics give comparable scores. */
export interface Statistics {
  readonly files: number
  readonly fields: readonly FieldStatistics[]
}

export const NO_FILES: Statistics = { files: 0, fields: [] }

/** Returns the statistics of the union of two disjoint sets. */
export function addStatistics(sum: Statistics, added: Statistics): Statistics {
  if (added.files === 0) return sum
  const fields = added.fields.map(({ length, matches }, field) => ({
    length: length + (sum.fields[field]?.length ?? 0),
    matches: matches.map((count, lookup) => count + (sum.fields[field]?.matches[lookup] ?? 0)),
  }))
  return { files: sum.files + added.files, fields }
}
