import { resolve, sep } from 'node:path'
import type { FoundTables } from './find-tables.ts'

/** Removes earlier result files from the list of skipped files, in case they are inside the input folder. */
export function withoutResults(found: FoundTables, data: string, results: string): FoundTables {
  const prefix = resolve(results) + sep
  if ((resolve(data) + sep).startsWith(prefix)) return found
  return { ...found, others: found.others.filter((path) => !resolve(path).startsWith(prefix)) }
}

/** Names the files that are skipped. */
export function fileWarnings({ others }: FoundTables): readonly string[] {
  return others.map((path) =>
    /\.(?:csv|tsv|txt)(?:\.gz)?$/i.test(path)
      ? `Skipped ${path}: its name or location matches no table. To include it, move it next to the table's other files and name it after the table.`
      : `Skipped ${path}: unsupported format. To include it, convert it to .csv or .csv.gz.`,
  )
}
