import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { csvLine } from '../../nodes/tables/csv.ts'
import type { MadeTable } from '../../nodes/tables/made-table.ts'
import { writeLines } from './tables/write-lines.ts'

/** A generated file: its table's name, its path without extension (`users/users_202401`), and its content. */
export type MadeFile = readonly [entity: string, path: string, table: MadeTable]

/**
 * Writes a data set into a new or empty folder.
 *
 * @param signal cancels the work and removes the files written so far
 * @returns the row count of each table
 */
export async function writeData(
  folder: string,
  files: Iterable<MadeFile>,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  refuseUsedFolder(folder)
  const written = new Map<string, number>()
  const begun = new Set<string>()
  try {
    for (const [entity, path, table] of files) {
      const file = join(folder, `${path}.csv`)
      begun.add(join(folder, path.split('/')[0]!))
      mkdirSync(dirname(file), { recursive: true })
      const lines = await writeLines(file, linesOf(table), signal)
      written.set(entity, (written.get(entity) ?? 0) + lines - 1)
    }
  } catch (error) {
    // The folder was empty, so these paths contain only our own files.
    for (const path of begun) rmSync(path, { recursive: true, force: true })
    throw error
  }
  return written
}

function refuseUsedFolder(folder: string): void {
  const stats = statSync(folder, { throwIfNoEntry: false })
  if (stats === undefined) return
  if (!stats.isDirectory()) throw new UsageError('no-folder', `${folder} is a file. Pass a folder to --out.`)
  if (readdirSync(folder).length > 0)
    throw new UsageError('not-empty', `${folder} is not empty. Pass a new or empty folder to --out.`)
}

function* linesOf({ columns, rows }: MadeTable): Generator<string> {
  yield csvLine(columns)
  for (const row of rows) yield csvLine(row)
}
