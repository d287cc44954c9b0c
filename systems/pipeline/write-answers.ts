import { join } from 'node:path'
import { spreadsheetLines } from '../../nodes/tables/csv.ts'
import type { AnswerRows, PipelineSystem } from './pipeline-system.ts'
import { writeLines } from './tables/write-lines.ts'

/**
 * Writes each result to a CSV file named after it.
 *
 * @returns the row count of each result
 */
export async function writeAnswers(
  folder: string,
  { answers: columns }: PipelineSystem,
  answers: AnswerRows,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  const written = new Map<string, number>()
  for (const [name, header] of Object.entries(columns)) {
    const lines = await writeLines(join(folder, `${name}.csv`), spreadsheetLines(header, answers[name] ?? []), signal)
    written.set(name, lines - 1)
  }
  return written
}
