import { exhaustiveDocument } from '../../reports/exhaustive/document.ts'
import { conclusionOf, type ExhaustiveReport } from '../../reports/exhaustive/report.ts'
import { exhaustiveReport } from '../../reports/exhaustive/text.ts'
import type { Style } from '../../reports/text/style.ts'
import type { CheckedScenario, ModelCheckShard } from '../../runner/model-check/shard-file.ts'
import { type Catalogue, codeOf, findScenario } from '../../runner/project/catalogue.ts'
import { ExitCode, worstExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { RunOptions } from './run-options.ts'

export type ModelReportOptions = Pick<RunOptions, 'shrink' | 'expectFail' | 'json' | 'outputFile' | 'shard'>

export interface ModelCheckReport extends ExhaustiveReport {
  /** What `petrel merge` needs of a shard. */
  readonly forMerge?: Omit<CheckedScenario, 'scenario' | 'code'> | undefined
}

/** Shrinks the counterexamples and prints the results. Returns the exit code. */
export async function reportModelChecks(
  catalogue: Catalogue,
  found: readonly ModelCheckReport[],
  options: ModelReportOptions,
): Promise<number> {
  const { json, outputFile } = options
  const reports = await Array.fromAsync(found, (report) => withFailure(catalogue, report, options.shrink))
  const document = (): object => ({ ...exhaustiveDocument(reports), shard: shardRecordOf(catalogue, found, options) })
  const texts = (style: Style): readonly string[] => reports.map((report) => exhaustiveReport(report, style))
  if (outputFile !== undefined) {
    const text = json === true ? JSON.stringify(document(), undefined, 2) : texts({ colour: 0, unicode: true }).join('')
    writeReport('--output-file', outputFile, text)
  }
  if (json === true) printJson(document())
  else for (const text of texts(styleFor(process.stdout))) print(text)
  return worstExitCode(reports.map((report) => exitCodeOf(report, options.expectFail === true)))
}

async function withFailure(
  catalogue: Catalogue,
  report: ExhaustiveReport,
  shrinks: boolean,
): Promise<ExhaustiveReport> {
  const { plan } = conclusionOf(report)
  if (plan === undefined) return report
  // A check that passes does without the code for shrinking and tokens.
  const { describeCounterexample } = await import('./exhaustive-failure.ts')
  const scenario = findScenario(catalogue, report.scenario)
  return { ...report, failure: describeCounterexample(catalogue, scenario, plan, shrinks) }
}

function shardRecordOf(
  catalogue: Catalogue,
  reports: readonly ModelCheckReport[],
  { shard }: ModelReportOptions,
): ModelCheckShard | undefined {
  if (shard === undefined) return undefined
  const scenarios = reports.map(({ scenario, forMerge }) => ({
    scenario,
    code: codeOf(catalogue, findScenario(catalogue, scenario)),
    ...forMerge!,
  }))
  return { version: 1, ...shard, scenarios }
}

function exitCodeOf(report: ExhaustiveReport, expectFail: boolean): number {
  const { verdict } = conclusionOf(report)
  if (verdict === 'unknown') return ExitCode.unknown
  return (verdict === 'violated') === expectFail ? ExitCode.pass : ExitCode.violated
}
