import { randomInt } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { spreadsheetLines } from '../../nodes/tables/csv.ts'
import { colours, columnsOf, type Style } from '../../reports/text/style.ts'
import { safe, wrap } from '../../reports/text/text.ts'
import { plural } from '../../reports/text/words.ts'
import { Grader, type StageGrade } from '../../runner/labs/grader.ts'
import type { Lab, LabStage } from '../../runner/labs/lab.ts'
import { loadLab } from '../../runner/labs/load-lab.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { checkOutputFile, writeReport } from '../../runner/terminal/output-file.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'

interface StageOptions {
  readonly stage?: readonly string[]
  /** In milliseconds. */
  readonly timeout: number
}

interface TestOptions extends StageOptions {
  readonly seed: number
  readonly shrink: boolean
  readonly json?: boolean
}

interface GradeOptions extends StageOptions {
  readonly seed?: number
  readonly format?: 'json' | 'csv'
  readonly outputFile?: string
  readonly jobs?: number
}

interface SubmissionGrade {
  readonly name: string
  readonly points: number
  readonly maxPoints: number
  readonly stages: readonly StageGrade[]
}

/** `petrel lab test`. A timeout alone is inconclusive, because the computer may just be busy. */
export async function testLab(name: string, folder: string, options: TestOptions): Promise<number> {
  const lab = await loadLab(name)
  const stages = selectStages(lab, options)
  const entry = resolve(folder, lab.entry)
  if (!existsSync(entry)) {
    const advice = 'Pass the folder of your solution, or create one with petrel lab start.'
    throw new UsageError('no-such-file', `There is no file ${entry}. ${advice}`)
  }
  const { seed, shrink, json = false } = options
  const { signal } = listenForInterruption()
  const style = styleFor(process.stdout)
  const grader = new Grader({ lab: name, entry, timeoutMs: options.timeout, signal })
  try {
    const grades: StageGrade[] = []
    for (const stage of stages) {
      const grade = await grader.grade(stage, seed)
      if (signal.aborted) return ExitCode.interrupted
      if (!json) print(formatStage(grade, style))
      grades.push(grade)
    }
    const total = sum(basename(resolve(folder)), grades)
    const [first, second] = grades.filter((grade) => grade.seed !== undefined)
    if (json) printJson({ schema: 1, command: 'lab test', lab: name, seed, ...total })
    else {
      if (first !== undefined) {
        const { report, message } = await grader.explain(first.name, first.seed!, { style, shrink })
        if (signal.aborted) return ExitCode.interrupted
        print(`\n${report ?? safe(`The failing run could not be saved: ${message}`, style)}`)
      }
      if (second !== undefined) print(`\nTo see another stage's failure, add an option such as --stage ${second.name}.`)
      print(`\nScore: ${total.points}/${total.maxPoints}`)
    }
    if (grades.some(({ status }) => status === 'failed' || status === 'error')) return ExitCode.violated
    return grades.some(({ status }) => status === 'timeout') ? ExitCode.unknown : ExitCode.pass
  } finally {
    grader.close()
  }
}

/** `petrel lab grade`. Exits with 0 whatever the scores are. */
export async function gradeLab(name: string, folder: string, options: GradeOptions): Promise<number> {
  const { seed = randomInt(2 ** 32, 2 ** 36), jobs = availableParallelism(), outputFile } = options
  checkOutputFile(outputFile)
  const lab = await loadLab(name)
  const stages = selectStages(lab, options)
  const style = styleFor(process.stderr)
  const students = listSubmissions(folder, lab, style)
  const { signal } = listenForInterruption()
  setMaxListeners(0, signal)
  warn(`grading ${plural(students.length, 'submission')} with --seed ${seed}. Their code runs without a sandbox.`)
  const submissions: SubmissionGrade[] = []
  const queue = students.entries()
  const work = async (): Promise<void> => {
    for (const [index, student] of queue) {
      const entry = resolve(folder, student, lab.entry)
      const grader = new Grader({ lab: name, entry, timeoutMs: options.timeout, signal })
      const grades: StageGrade[] = []
      for (const stage of stages) grades.push(await grader.grade(stage, seed))
      grader.close()
      if (signal.aborted) return
      const { points, maxPoints } = (submissions[index] = sum(student, grades))
      const trouble = grades.find(({ status }) => status === 'timeout' || status === 'error')
      warn(safe(`${student}: ${points}/${maxPoints}${trouble === undefined ? '' : `. ${trouble.message}`}`, style))
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  if (signal.aborted) return ExitCode.interrupted
  const format = options.format ?? (/\.csv$/i.test(outputFile ?? '') ? 'csv' : 'json')
  const document = { schema: 1, command: 'lab grade', lab: name, seed, submissions }
  const text = format === 'csv' ? formatCsv(stages, submissions, seed) : JSON.stringify(document, undefined, 2)
  if (outputFile === undefined) print(text)
  else writeReport('--output-file', outputFile, text)
  return ExitCode.pass
}

function selectStages({ stages }: Lab, { stage: wanted }: StageOptions): readonly LabStage[] {
  const names = stages.map(({ name }) => name)
  for (const name of wanted ?? []) if (!names.includes(name)) unknownName('stage', name, names)
  return stages.filter(({ name }) => wanted?.includes(name) ?? true)
}

function listSubmissions(folder: string, { entry }: Lab, style: Style): readonly string[] {
  const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory()
  const names = isFolder(folder)
    ? readdirSync(folder).filter((name) => !/^(?:\.|node_modules$|__MACOSX$)/.test(name))
    : []
  const students = names.filter((name) => isFolder(join(folder, name))).sort()
  if (students.length === 0) {
    const advice = `Put each in its own subfolder, as in ${join(folder, 'STUDENT', entry)}.`
    throw new UsageError('no-submissions', `There are no submissions in ${folder}. ${advice}`)
  }
  for (const name of names) if (!students.includes(name)) warn(safe(`skipping ${name}: it is not a folder.`, style))
  return students
}

function sum(name: string, stages: readonly StageGrade[]): SubmissionGrade {
  const total = (field: 'points' | 'maxPoints'): number => stages.reduce((points, stage) => points + stage[field], 0)
  return { name, points: total('points'), maxPoints: total('maxPoints'), stages }
}

function formatStage({ name, status, points, maxPoints, message, seed }: StageGrade, style: Style): string {
  const label = { passed: 'PASS', failed: 'FAIL', timeout: 'TIMEOUT', error: 'ERROR' }[status].padEnd(8)
  const score = `${points}/${maxPoints}`.padStart(6) + (seed === undefined ? '' : `  (--seed ${seed})`)
  const details = message === undefined ? [] : wrap(safe(message, style), columnsOf(style) - label.length)
  const heading = colours(style)[status === 'passed' ? 'green' : 'red'](label) + name.padEnd(16) + score
  return [heading, ...details].join(`\n${' '.repeat(label.length)}`)
}

function formatCsv(stages: readonly LabStage[], submissions: readonly SubmissionGrade[], firstSeed: number): string {
  const note = ({ name, status, seed, message }: StageGrade): string =>
    safe(`${name} (${status}${seed === undefined ? '' : `, seed ${seed}`}): ${message}`, { colour: 0, unicode: true })
  const rows = submissions.map(({ name, points, maxPoints, stages: grades }) => {
    const notes = grades.filter(({ status }) => status !== 'passed').map(note)
    const cells = [points, maxPoints, ...grades.map((grade) => grade.points), firstSeed].map(String)
    return [name.replaceAll(/\p{Cc}/gu, '?'), ...cells, notes.join(' | ')]
  })
  const columns = ['submission', 'points', 'max_points', ...stages.map(({ name }) => name), 'seed', 'notes']
  return [...spreadsheetLines(columns, rows)].join('')
}
