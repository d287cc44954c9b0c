import { type Benchmark, benchmarks } from './index.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import { benchDocument, type Figure } from '../reports/documents/json.ts'
import { significant } from '../reports/text/words.ts'
import { ExitCode } from '../runner/terminal/exit-code.ts'
import { checkOutputFile, writeReport } from '../runner/terminal/output-file.ts'
import { print, printJson } from '../runner/terminal/output.ts'
import { unknownName } from '../runner/terminal/suggest.ts'
import { petrelVersion } from '../runtime/installation/version.ts'

export interface BenchOptions {
  readonly only?: string
  readonly histories?: string
  readonly json?: boolean
  /** The path of an HTML page with charts. */
  readonly html?: string
}

/** Runs the benchmarks and prints each result as it arrives. */
export async function benchCommand({ only, histories, json, html }: BenchOptions): Promise<number> {
  checkOutputFile(html, '--html')
  const all = benchmarks(histories)
  const chosen = only === undefined ? all : all.filter(({ name }) => name.startsWith(only))
  if (chosen.length === 0) {
    if (only === 'linearizable')
      throw new UsageError(
        'no-histories',
        'The linearizable-* benchmarks need recorded histories. Pass --histories FOLDER.',
      )
    unknownName(
      'benchmark',
      only!,
      all.map(({ name }) => name),
    )
  }
  if (html !== undefined && !chosen.some(({ isDrawn }) => isDrawn === true)) {
    throw new UsageError('no-charts', `--html only has charts for ${drawnNames(all)}. Select one of them with --only.`)
  }
  const figures: Figure[] = []
  for (const { run } of chosen) {
    const own = await run()
    figures.push(...own)
    if (json !== true) for (const figure of own) print(line(figure))
  }
  if (html !== undefined) writeReport('--html', html, await pageOf(figures))
  if (json === true) printJson(benchDocument(figures))
  return ExitCode.pass
}

function drawnNames(all: readonly Benchmark[]): string {
  return all.flatMap(({ name, isDrawn }) => (isDrawn === true ? [name] : [])).join(', ')
}

async function pageOf(figures: readonly Figure[]): Promise<string> {
  const { chartPage } = await import('../reports/charts/chart-page.ts')
  const { chartsOf } = await import('./charts.ts')
  return chartPage(
    'DHT benchmarks',
    `petrel ${petrelVersion()} bench. These results are counts and do not depend on the hardware.`,
    chartsOf(figures),
  )
}

function line({ name, value, unit }: Figure): string {
  return `${name.padEnd(24)} ${significant(value).padStart(12)} ${unit}`
}
