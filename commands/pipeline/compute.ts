import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { warn } from '../../runner/terminal/output.ts'
import { writeAnswers } from '../../systems/pipeline/write-answers.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { type InputOptions, readingOf, settingsIn } from '../pipeline-flags.ts'
import { makeResultsFolder, report } from './report.ts'
import { untilInterrupted } from './until-interrupted.ts'
import { fileWarnings, withoutResults } from '../../systems/pipeline/tables/file-warnings.ts'

export interface ComputeOptions extends InputOptions {
  readonly data: string
  readonly results: string
  readonly top?: number
  readonly json?: boolean
}

/** Answers the queries of a data pipeline in one process, and writes them as CSV files. */
export function computeCommand(entry: PipelineEntry, options: ComputeOptions): Promise<number> {
  const { data, results, top, json } = options
  return untilInterrupted(async (signal) => {
    // Fail now rather than after minutes of reading.
    makeResultsFolder(results)
    const system = await entry.load(settingsIn(entry, options))
    const {
      answers,
      read,
      warnings: rowWarnings,
      ...tables
    } = await system.compute(data, {
      reading: readingOf(entry, options),
      top,
      signal,
    })
    const found = withoutResults(tables, data, results)
    const inputWarnings = [...fileWarnings(found), ...rowWarnings]
    const { written, warnings: joinWarnings } = await writeAnswers(results, system, answers, signal)
    const warnings = [...inputWarnings, ...joinWarnings]
    for (const warning of warnings) warn(warning)
    report('compute', { results, read, ...found, warnings, written }, json === true)
    return ExitCode.pass
  })
}
