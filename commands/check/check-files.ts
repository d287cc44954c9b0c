import { isAbsolute, relative } from 'node:path'
import type { HistoryFormat } from '../../checks/formats/parse.ts'
import { FormatError } from '../../checks/formats/lines.ts'
import { HistoryError } from '../../checks/history-error.ts'
import type { Subject, SubjectOptions } from '../../checks/formats/subjects/subject.ts'
import { subjects } from '../../checks/formats/subjects/subjects.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { checkDocument, type CheckedFile } from '../../reports/check/check-document.ts'
import { checkJunitDocument } from '../../reports/check/check-junit.ts'
import { checkReport, verdictsInWords } from '../../reports/check/check-report.ts'
import type { Style } from '../../reports/text/style.ts'
import { checkOutputFile, writeReport } from '../../runner/terminal/output-file.ts'
import { ExitCode, worstExitCode } from '../../runner/terminal/exit-code.ts'
import { plainJson } from '../../runner/terminal/plain-json.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import { compactJson } from './compact-json.ts'
import { NOTHING_TO_JUDGE, readHistoryFile } from './history-file.ts'
import { conclude, type Remark, remark } from '../../checks/remarks.ts'
import { listDoubts } from './doubts.ts'
import { readInitial, writeInitial } from './initial-option.ts'
import { findIgnoredResults } from './ignored-results.ts'

/** The options of `petrel check`. */
export interface CheckOptions {
  readonly model?: string
  readonly scenario?: string
  readonly config?: string
  readonly format?: HistoryFormat
  readonly budget?: number
  readonly consistency?: string
  /** The initial state, as JSON or plain text. */
  readonly initial?: string
  readonly json?: boolean
  readonly reporter?: 'terminal' | 'json' | 'junit'
  readonly outputFile?: string
  /** The path of an HTML page that shows all operations. */
  readonly html?: string
}

/** The report text and the exit code. */
export interface CheckOutcome {
  readonly text: string
  readonly code: number
  /** Warnings to print in addition to the report. */
  readonly remarks: readonly Remark[]
}

/** Histories that have been read, and are valid input for their model. */
export interface CheckInput {
  readonly subject: Subject
  readonly subjectOptions: SubjectOptions
  readonly files: readonly ReadFile[]
  readonly remarks: readonly Remark[]
}

interface ReadFile extends Pick<CheckedFile, 'name' | 'format' | 'timed' | 'history' | 'ignoredResults'> {
  /** The line of each operation. */
  readonly lines: readonly number[]
}

/** Receives a description of the work that is about to begin. */
export type OnProgress = (text: string) => void

/** Reads and checks each file, and writes the requested reports. */
export async function checkFiles(
  paths: readonly string[],
  options: CheckOptions,
  style: Style,
  onProgress?: OnProgress,
): Promise<CheckOutcome> {
  const input = await readFiles(paths, options, onProgress)
  const checked = judgeFiles(input, onProgress)
  onProgress?.(`${verdictsInWords(checked)}; preparing the report`)
  if (options.html !== undefined) {
    const { timelineDocument } = await import('../../reports/timeline/document.ts')
    writeReport('--html', options.html, timelineDocument(checked))
  }
  return reportOn(checked, input, options, style)
}

/**
 * An invalid file aborts before anything is checked. Among several files, one without client operations, such as a
 * nemesis log, is skipped with a warning.
 */
export async function readFiles(
  paths: readonly string[],
  options: CheckOptions,
  onProgress?: OnProgress,
): Promise<CheckInput> {
  const subject = await chooseSubject(options)
  checkOutputFile(options.html, '--html')
  checkOutputFile(options.outputFile)
  const consistency = consistencyOf(subject, options.consistency)
  const subjectOptions = { budgetSteps: options.budget, consistency, initial: readInitial(subject, options.initial) }
  const files: ReadFile[] = []
  const remarks: Remark[] = []
  for (const [index, path] of paths.entries()) {
    onProgress?.(`reading ${placeAmong(path, index, paths.length)}`)
    try {
      files.push(await readFile(path, subject, options.format))
    } catch (error) {
      if (!(error instanceof UsageError) || error.code !== NOTHING_TO_JUDGE || paths.length === 1) throw error
      remarks.push(remark('judged harmless', error.message))
    }
  }
  if (files.length === 0) throw new UsageError(NOTHING_TO_JUDGE, remarks.join(' '))
  return { subject, subjectOptions, files, remarks }
}

/** Finds the verdicts. Their explanations are computed when a report asks for them. */
export function judgeFiles(input: CheckInput, onProgress?: OnProgress): readonly CheckedFile[] {
  return input.files.map((file, index) => {
    onProgress?.(`checking ${placeAmong(file.name, index, input.files.length)}`)
    return judgeFile(file, input)
  })
}

export function reportOn(
  checked: readonly CheckedFile[],
  { remarks }: CheckInput,
  options: CheckOptions,
  style: Style,
): CheckOutcome {
  const code = worstExitCode(checked.map(({ verdict }) => codeOf(verdict.verdict)))
  const reporter = options.json === true ? 'json' : (options.reporter ?? 'terminal')
  if (options.outputFile === undefined) return { text: rendered(reporter, checked, style), code, remarks }
  writeReport('--output-file', options.outputFile, rendered(reporter, checked, { colour: 0, unicode: true }))
  return { text: rendered(options.json === true ? 'json' : 'terminal', checked, style), code, remarks }
}

function placeAmong(name: string, index: number, count: number): string {
  return count === 1 ? name : `${name}, file ${index + 1} of ${count}`
}

function rendered(reporter: 'terminal' | 'json' | 'junit', checked: readonly CheckedFile[], style: Style): string {
  if (reporter === 'junit') return checkJunitDocument(checked)
  return reporter === 'json' ? compactJson(plainJson(checkDocument(checked))) : checkReport(checked, style)
}

async function chooseSubject({ model, scenario, config }: CheckOptions): Promise<Subject> {
  if (scenario === undefined) return subjectOf(model)
  const { loadScenarioSubject } = await import('./scenario-subject.ts')
  return loadScenarioSubject(scenario, config)
}

function subjectOf(name: string | undefined): Subject {
  const names = subjects.map((one) => one.name)
  if (name === undefined)
    throw new UsageError('no-model', `required option '--model <name>' not specified. Available: ${names.join(', ')}.`)
  return subjects.find((subject) => subject.name === name) ?? unknownName('model', name, names)
}

/** Resolves a consistency level to the model's canonical name for it. */
function consistencyOf(subject: Subject, name: string | undefined): string | undefined {
  if (name === undefined) return undefined
  const found = subject.consistency?.(name) ?? subject.consistencies.find((known) => known === name)
  return found ?? unknownName('consistency', name, subject.consistencies, { owner: `The model ${subject.name}` })
}

async function readFile(path: string, subject: Subject, asked: HistoryFormat | undefined): Promise<ReadFile> {
  const { name, format, recording } = await readHistoryFile(path, asked)
  const { timed, lines } = recording
  const history = accepted(name, lines, () => subject.read(recording))
  return { name, format, timed, lines, history, ignoredResults: findIgnoredResults(recording, history) }
}

function judgeFile(read: ReadFile, { subject, subjectOptions }: CheckInput): CheckedFile {
  const { name, format, timed, lines, history, ignoredResults } = read
  const startedMs = performance.now()
  const verdict = accepted(name, lines, () => subject.judge(history, subjectOptions))
  const wallMs = Math.round(performance.now() - startedMs)
  const file = { name: shortest(name), subject, format, timed, history, verdict, wallMs }
  if (verdict.verdict === 'violated') {
    let repairs: CheckedFile['repairs']
    return {
      ...file,
      get repairs() {
        return (repairs ??= subject.findRepairs?.(history, verdict.violations[0]!, subjectOptions))
      },
    }
  }
  if (verdict.verdict === 'unknown') {
    const passingInitial = verdict.initial === undefined ? undefined : writeInitial(verdict.initial)
    return { ...file, ignoredResults, passingInitial }
  }
  const conclusion = conclude(listDoubts(history, ignoredResults), [])
  if (conclusion.verdict === 'ok') return { ...file, ignoredResults }
  return { ...file, ignoredResults, verdict: { ...conclusion, steps: 0 } }
}

/** Runs `work` and adds the file name and line to errors about invalid input. */
function accepted<Result>(name: string, lines: readonly number[], work: () => Result): Result {
  try {
    return work()
  } catch (error) {
    if (error instanceof FormatError) throw new UsageError('bad-history', `${name}, ${error.message}.`)
    if (error instanceof HistoryError) {
      const line = lines[error.operation]
      throw new UsageError('bad-history', `${name}, line ${line}: ${error.expected}.`)
    }
    throw error
  }
}

function codeOf(verdict: 'ok' | 'violated' | 'unknown'): number {
  return verdict === 'ok' ? ExitCode.pass : verdict === 'violated' ? ExitCode.violated : ExitCode.unknown
}

/** Uses a relative path if it is shorter. */
function shortest(path: string): string {
  const fromHere = relative('.', path)
  return isAbsolute(path) && fromHere.length < path.length ? fromHere : path
}
