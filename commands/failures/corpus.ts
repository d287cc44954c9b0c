import { relative } from 'node:path'
import { corpusOutcome, type CorpusEntry, type CorpusOutcome } from '../../explore/run/corpus.ts'
import type { RunResult } from '../../explore/result.ts'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import { readToken } from '../../runner/tokens/token.ts'
import { TokenError } from '../../runner/tokens/payload.ts'
import type { TokenContent } from '../../explore/run/token-content.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { corpusDocument, corpusList, corpusReport, entryLines, type KeptRun } from '../../reports/corpus.ts'
import { codeOf, findScenario, loadCatalogue, type Catalogue } from '../../runner/project/catalogue.ts'
import { addToCorpus, badLine, corpusPath, readCorpus, type CorpusLine } from '../../runner/project/corpus-file.ts'
import { describeChange } from '../../runner/project/dependencies.ts'
import { ExitCode, worstExitCode } from '../../runner/terminal/exit-code.ts'
import { tokenOf } from '../../runner/sweep/project-tokens.ts'
import { print, printJson, sendConsoleToStderr } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { openToken, type TokenRun } from '../../runner/project/token-run.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { violationTitle } from '../../reports/text/violation-words.ts'

export interface CorpusOptions {
  /** Overrides the project's corpus file. */
  readonly file?: string
  readonly config?: string
  readonly json?: boolean
}

export interface CorpusAddOptions extends CorpusOptions {
  readonly why?: string
  readonly expect?: CorpusEntry['expect']
  readonly maxEvents?: number
}

/** Replays a token with the current code and adds the run to the corpus. Returns the exit code. */
export async function corpusAddCommand(given: string, options: CorpusAddOptions): Promise<number> {
  const run = await openToken(given, options.config)
  sendConsoleToStderr()
  const path = corpusPath(options.file, run.catalogue.configPath)
  const mode = { wire: run.content.wire === true }
  const result = await outsidePromises(() => executeRun(run.scenario, run.content.plan, mode))
  const entry = entryOf(run, result, options)
  const done = addToCorpus(path, entry, (other) => other.scenario === entry.scenario && samePlan(run, other))
  if (options.json === true) printJson({ schema: 1, command: 'corpus', action: 'add', file: path, done, entry })
  else print([`${done}: ${path}`, ...entryLines(entry, styleFor(process.stdout))].join('\n'))
  return ExitCode.pass
}

function entryOf(
  { catalogue, scenario, content }: TokenRun,
  result: RunResult,
  options: CorpusAddOptions,
): CorpusEntry {
  const [violation] = result.violations
  const fingerprint = violation === undefined ? undefined : fingerprintOf(scenario.name, violation)
  if (options.expect === 'fails' && fingerprint === undefined)
    throw new UsageError(
      'no-failure',
      'This run does not fail, so it cannot be saved with --expect fails. Use --expect passes.',
    )
  const failure = violation === undefined ? 'passes' : violationTitle(violation)
  return {
    token: tokenOf(catalogue, scenario, { plan: content.plan, result, fingerprint, wire: content.wire }),
    scenario: scenario.name,
    why: options.why ?? failure,
    code: codeOf(catalogue, scenario),
    expect: options.expect ?? (fingerprint === undefined ? 'passes' : 'fails'),
    ...(fingerprint === undefined ? {} : { fingerprint }),
    ...(options.maxEvents === undefined ? {} : { mostEvents: options.maxEvents }),
  }
}

/** Two tokens can describe the same run even if their code and trace hashes differ. */
function samePlan({ scenario, content }: TokenRun, other: CorpusEntry): boolean {
  try {
    return JSON.stringify(readToken(scenario, other.token).plan) === JSON.stringify(content.plan)
  } catch (error) {
    if (error instanceof TokenError) return false
    throw error
  }
}

/** Replays the whole corpus. Returns the exit code, which is 1 for an unexpected failure. */
export async function corpusRunCommand(options: CorpusOptions): Promise<number> {
  const path = corpusPath(options.file, options.config)
  const lines = readCorpus(path)
  const catalogue = await loadCatalogue(options.config, [...new Set(lines.map(({ entry }) => entry.scenario))])
  sendConsoleToStderr()
  const progress = new ProgressLine()
  const runs = await outsidePromises(() =>
    lines.map((line, index) => {
      progress.draw(() => `corpus: ${index} of ${lines.length} runs`)
      return keptRun(catalogue, path, line)
    }),
  )
  progress.clear()
  const code = worstExitCode(runs.map(({ outcome }) => EXIT_CODES[outcome]))
  if (options.json === true) printJson(corpusDocument(path, runs))
  else print(corpusReport(relative(process.cwd(), path), runs, styleFor(process.stdout), code))
  return code
}

const EXIT_CODES: { readonly [Outcome in CorpusOutcome]: number } = {
  'as expected': ExitCode.pass,
  fixed: ExitCode.pass,
  diverged: ExitCode.unknown,
  fails: ExitCode.violated,
  'too long': ExitCode.violated,
  unknown: ExitCode.unknown,
  'not deterministic': ExitCode.diverged,
}

/** Replays and classifies one corpus entry. Throws a UsageError with the line number if it cannot be loaded. */
export function keptRun(catalogue: Catalogue, path: string, { line, entry }: CorpusLine): KeptRun {
  const { scenario, content } = opened(catalogue, path, line, entry)
  const result = executeRun(scenario, content.plan, { wire: content.wire === true })
  const otherCode = describeChange(scenario, content, codeOf(catalogue, scenario)) !== undefined
  return { line, entry, result, outcome: corpusOutcome(entry, content, result, otherCode) }
}

function opened(
  catalogue: Catalogue,
  path: string,
  line: number,
  { scenario: name, token }: CorpusEntry,
): Pick<TokenRun, 'scenario'> & { readonly content: TokenContent } {
  try {
    const scenario = findScenario(catalogue, name)
    return { scenario, content: readToken(scenario, token) }
  } catch (error) {
    if (error instanceof TokenError || error instanceof UsageError)
      throw badLine(path, line, error.message.replace(/\.$/, ''))
    throw error
  }
}

export async function corpusListCommand(options: CorpusOptions): Promise<number> {
  const path = corpusPath(options.file, options.config)
  const lines = readCorpus(path)
  if (options.json === true)
    printJson({ schema: 1, command: 'corpus', action: 'list', file: path, entries: lines.map(({ entry }) => entry) })
  else if (lines.length === 0) print(`The corpus ${path} is empty. Add a run with petrel corpus add TOKEN.`)
  else print(corpusList(relative(process.cwd(), path), lines, styleFor(process.stdout)))
  return ExitCode.pass
}
