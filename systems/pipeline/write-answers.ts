import { join } from 'node:path'
import { spreadsheetLines } from '../../nodes/tables/csv.ts'
import type { AnswerRows, PipelineSystem } from './pipeline-system.ts'
import { writeLines } from './tables/write-lines.ts'
import { JoinGaps } from './join-gaps.ts'

/**
 * Writes each result to a CSV file named after it.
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
  for (const [name, header] of Object.entries(system.answers)) {
    const gaps = new JoinGaps(system, name)
    const rows = gaps.observeAll(answers[name] ?? [])
    const lines = await writeLines(join(folder, `${name}.csv`), spreadsheetLines(header, rows), signal)
    written.set(name, lines - 1)
    warnings.push(...gaps.warnings())
  }
  return { written, warnings }
}
