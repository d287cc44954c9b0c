import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { spreadsheetLines } from '../../nodes/tables/csv.ts'
import { syncFolder, syncWayTo } from '../../runtime/disk/durable.ts'
import type { AnswerRows, PipelineSystem } from './pipeline-system.ts'
import { writeLines } from './tables/write-lines.ts'
import { JoinGaps } from './join-gaps.ts'

/**
 * Writes each result to a CSV file named after it. The files of an earlier run are replaced only once all are written.
 *
 * @returns the row count of each result, and warnings about rows that a join could not complete
 */
export async function writeAnswers(
  folder: string,
  system: PipelineSystem,
  answers: AnswerRows,
  signal?: AbortSignal,
): Promise<{ readonly written: ReadonlyMap<string, number>; readonly warnings: readonly string[] }> {
  const written = new Map<string, number>()
  const warnings: string[] = []
  const staging = mkdtempSync(join(folder, '.unfinished-'))
  try {
    for (const [name, header] of Object.entries(system.answers)) {
      const gaps = new JoinGaps(system, name)
      const rows = gaps.observeAll(answers[name] ?? [])
      const lines = await writeLines(join(staging, `${name}.csv`), spreadsheetLines(header, rows), signal)
      written.set(name, lines - 1)
      warnings.push(...gaps.warnings())
    }
    const files = Object.keys(system.answers).map((name) => `${name}.csv`)
    await moveAll(files, staging, folder)
  } finally {
    rmSync(staging, { recursive: true, force: true })
  }
  return { written, warnings }
}

/** The old files go first, so that a power loss cannot leave the answers of two runs side by side. */
async function moveAll(files: readonly string[], from: string, to: string): Promise<void> {
  for (const file of files) rmSync(join(to, file), { force: true })
  await syncFolder(to)
  for (const file of files) renameSync(join(from, file), join(to, file))
  await syncWayTo(join(to, files[0]!))
}
