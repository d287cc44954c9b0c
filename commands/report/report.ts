import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { RunResult } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { openToken, type TokenRun } from '../../runner/project/token-run.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printPieces, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { checkOutputFile, writeReport } from '../../runner/terminal/output-file.ts'
import { saying } from '../../runner/terminal/progress.ts'
import { documentOf, toldRun } from './document.ts'
import { openFile } from './open-file.ts'
import { fileNameOf } from './page.ts'
import type { ReportFormat } from './report-options.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { withBaseline } from '../../explore/causes/baseline.ts'
import { savedPageInstead } from '../../runner/project/saved-page.ts'
import type { RunPageData } from '../../reports/run-page/data.ts'

export interface ReportOptions {
  readonly format: ReportFormat
  readonly outputFile?: string
  readonly open?: boolean
  readonly config?: string
}

/** Replays a token and writes its report in the requested format. Returns the exit code. */
export async function reportCommand(given: string, options: ReportOptions): Promise<number> {
  const { format, open } = options
  if (open === true && format !== 'html')
    throw new UsageError('open-what', `--open only works with HTML reports. Remove --open or --format ${format}.`)
  checkOutputFile(options.outputFile)
  const run = await openToken(given, options.config).catch((error: unknown) => savedPageInstead(given, error))
  if (!('scenario' in run)) return exportSaved(run, options)
  sendConsoleToStderr()
  const { scenario, content } = run
  const result = await outsidePromises(() =>
    withBaseline(
      scenario,
      content.plan,
      executeRun(scenario, content.plan, { trace: true, wire: content.wire === true }),
    ),
  )
  if (diverged(run, result)) return ExitCode.diverged
  const told = toldRun(run, result)
  const { text, remark } = await outsidePromises(() => saying('writing the report', () => documentOf(told, format)))
  if (remark !== undefined) warn(remark)
  const path = options.outputFile ?? (open === true ? join(tmpdir(), fileNameOf(told, 'html')) : undefined)
  if (path === undefined) {
    // Producing the text may run the programs again.
    await outsidePromises(() => printPieces(text))
    return ExitCode.pass
  }
  await outsidePromises(() => writeReport('--output-file', path, text))
  print(`Wrote the ${format} report for ${scenario.name} to ${path}`)
  if (open === true) await openFile(resolve(path))
  return ExitCode.pass
}

/** Divergence with unchanged code makes the report meaningless. With changed code, it shows the current behaviour. */
function diverged({ content, otherCode, change }: TokenRun, { traceHash }: RunResult): boolean {
  if (traceHash === content.traceHash) return false
  if (!otherCode) {
    warn(
      'not deterministic: the same code produced a different run. Use `petrel run --verify` to find the first difference.',
    )
    return true
  }
  warn(`${change}, and the run differs. The report shows the current behavior.`)
  return false
}

/** Copies an export out of the HTML report of a test. */
function exportSaved({ exports }: RunPageData, { format, outputFile }: ReportOptions): number {
  const { text, remark } = exports.find(({ name }) => name === format) ?? {}
  if (text === undefined)
    throw new UsageError(
      'bad-option',
      format === 'html'
        ? 'The test has already written its HTML report. Choose another --format.'
        : `The run was too long to include the ${format} export in its report. Define the test with defineSimulation(), list it in petrel.config.ts and pass its token.`,
    )
  if (remark !== undefined) warn(remark)
  if (outputFile === undefined) printPieces([text])
  else writeReport('--output-file', outputFile, text)
  return ExitCode.pass
}
