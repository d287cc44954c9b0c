import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { print, printJson } from '../../runner/terminal/output.ts'
import { type ReadCount, describeCause } from '../../systems/pipeline/tables/rejected-rows.ts'
import { counted } from './counted.ts'
import type { FoundTables } from '../../systems/pipeline/tables/find-tables.ts'
import { isIoError } from '../../runtime/disk/io-error.ts'

/** The result of processing a client's files. */
export interface Outcome extends FoundTables {
  /** The folder with the result files. */
  readonly results: string
  /** Row counts per input table. */
  readonly read: ReadonlyMap<string, ReadCount>
  readonly warnings: readonly string[]
  /** Row counts per result. */
  readonly written: ReadonlyMap<string, number>
}

/** Prints the rows read, rejected and written, as text or as JSON with the extra fields in `more`. */
export function report(
  command: string,
  { results, read, files, others, warnings, written }: Outcome,
  json: boolean,
  more = {},
): void {
  const refused = [...read].flatMap(([entity, { refused: causes }]) =>
    [...causes].map(([cause, { count, first }]) => ({ entity, cause, rows: count, first })),
  )
  if (json) {
    const rows = Object.fromEntries([...read].map(([entity, count]) => [entity, count.rows]))
    printJson({
      schema: 1,
      command,
      ...more,
      results,
      read: rows,
      refused,
      files: Object.fromEntries(files),
      notRead: others,
      warnings,
      written: Object.fromEntries(written),
    })
    return
  }
  const lines = [
    ...[...read].map(([entity, { rows }]) => counted('read', rows, entity)),
    ...[...files].map(([entity, paths]) => counted('files', paths.length, `${entity}: ${abbreviated(paths)}`)),
    ...refused.map(({ rows, entity, cause, first }) =>
      counted('refused', rows, `${entity}: ${describeCause(cause)}; first at ${first}`),
    ),
    ...[...written].map(([name, rows]) => counted('wrote', rows, join(results, `${name}.csv`))),
  ]
  print(lines.join('\n'))
}

export function makeResultsFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true })
  } catch (error) {
    if (isIoError(error)) throw error
    throw new UsageError('no-folder', `--results ${path} cannot be created: ${(error as Error).message}.`)
  }
}

function abbreviated(paths: readonly string[]): string {
  return (paths.length > 3 ? [paths[0], '…', paths.at(-1)] : paths).join(', ')
}
