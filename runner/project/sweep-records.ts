/** Each sweep of a user's scenario saves its failures among the reports, where `petrel accept` finds them. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import type { SweepSummary } from '../../explore/result.ts'
import { readEntry } from '../../explore/run/known-entries.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { SweepRequest } from '../../explore/sweep/sweep.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { divergenceSentence, isDiverged } from '../../reports/divergence.ts'
import { listEntries } from '../../reports/known.ts'
import { warn } from '../terminal/output.ts'
import { homeOf } from './accepted.ts'
import { stillExists } from './find-config.ts'
import { writeReportFile } from './report-files.ts'
import { reportsFolder } from './saved-page.ts'
import { identifyCommand, type Saved } from './last-command.ts'
import { isInPackage } from '../../nodejs/modules/resolve-file.ts'

/** What one sweep says about the baseline of its scenario. */
export interface SweepRecord {
  readonly name: string
  /** Absolute, but saved relative to the record. */
  readonly definedIn: string
  readonly isOfTest: boolean
  /** An entry for each failure that it has found. */
  readonly found: readonly string[]
  /** The entries that it has matched. */
  readonly seen: readonly string[]
  /** The entries that it has not matched, although it has repeated the run that showed their failure. */
  readonly gone: readonly string[]
  /** The entries that it has not matched, and whose run it did not include. */
  readonly untried: readonly string[]
  /** Whether it ended at a failure, so that there may be others. */
  readonly isCutShort: boolean
  /** Why it has no verdict. */
  readonly problem?: string | undefined
}

export interface SavedSweep extends SweepRecord, Saved {}

/** Who has made a sweep, and how. */
export interface SweepOrigin extends Pick<SweepRequest, 'listsAll'> {
  /** The test file or the configuration. */
  readonly usedIn: string
  readonly testName?: string | undefined
  /** True if options of the command have changed the runs, so that a failure may be missing without being fixed. */
  readonly isAltered?: boolean
}

const FOLDER = 'failures'
const SCHEMA = 2
const WITHOUT_FAULTS = 'an earlier version of Petrel did not record which faults its failures need. Run it again.'
const EDITED = 'its code has changed since it failed. Run it again.'

/** A record as it is saved. */
interface Document {
  readonly schema: number
  readonly command?: string
  /** If there are failures: a hash of each of the scenario's files, by its path relative to the record. */
  readonly code?: Readonly<Record<string, string | undefined>>
  readonly record: SweepRecord
}

/** Replaces the earlier record of the same test or command. */
export function saveSweepRecord(scenario: Scenario, summary: SweepSummary, origin: SweepOrigin): void {
  const folder = resolve(reportsFolder(), FOLDER)
  const record = recordOf(scenario, summary, origin)
  const definedIn = relative(folder, record.definedIn)
  const test = origin.testName === undefined ? [] : [relative(folder, origin.usedIn), origin.testName]
  const hash = createHash('sha256').update(JSON.stringify([definedIn, scenario.name, ...test]))
  const path = join(folder, `${scenario.name.replaceAll(/[^\w-]/g, '_')}-${hash.digest('hex').slice(0, 8)}.json`)
  const files = record.found.length === 0 ? [] : listOwnFiles(scenario, record.definedIn)
  const code = Object.fromEntries(files.map((file) => [relative(folder, file), hashFile(file)]))
  const document: Document = { schema: SCHEMA, command: identifyCommand(), code, record: { ...record, definedIn } }
  try {
    writeReportFile(path, `${JSON.stringify(document, undefined, 2)}\n`)
  } catch (error) {
    // Only warn, so that this error does not hide the verdict. After a clean pass, nothing is lost.
    if (record.found.length + record.gone.length > 0)
      warn(`could not write the result ${path}: ${String(error)}. PETREL_REPORT_DIR selects another folder.`)
  }
}

function listOwnFiles({ sourceFiles = [], asyncNodes }: Scenario, definedIn: string): readonly string[] {
  const files = [definedIn, ...sourceFiles, ...(asyncNodes?.listLoadedFiles?.() ?? [])]
  return files.filter((file) => !isInPackage(file))
}

function hashFile(path: string): string | undefined {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true
  return isFile ? createHash('sha256').update(readFileSync(path)).digest('hex') : undefined
}

function recordOf(scenario: Scenario, summary: SweepSummary, origin: SweepOrigin): SweepRecord {
  const { failures, known = {}, verdict, reason } = summary
  const isCutShort = failures.some(({ violation }) => origin.listsAll !== true || violation.isEndless === true)
  const problem = isDiverged(summary) ? divergenceSentence(summary) : verdict === 'unknown' ? reason : undefined
  const isWhole = !isCutShort && problem === undefined && origin.isAltered !== true && summary.runs > 1
  const unseen = Object.keys(known).filter((entry) => known[entry] === 0)
  // The search of a script test chooses its own seeds.
  const gone = unseen.filter((entry) => isWhole && (scenario.scripted === true || hasTried(summary, entry)))
  return {
    name: scenario.name,
    definedIn: homeOf(scenario, origin.usedIn),
    isOfTest: origin.testName !== undefined,
    found: problem === undefined ? failures.flatMap(listEntries) : [],
    seen: Object.keys(known).filter((entry) => !unseen.includes(entry)),
    gone,
    untried: unseen.filter((entry) => !gone.includes(entry)),
    isCutShort,
    problem,
  }
}

function hasTried(summary: SweepSummary, entry: string): boolean {
  const accepted = readEntry(entry)
  // An entry of an earlier release accepts nothing, so nothing is lost with it.
  if (accepted?.seed === undefined || accepted.faultKinds === undefined) return true
  const { seed, strategy = 'default' } = accepted
  const pass = summary.passes.find((one) => one.strategy === strategy)
  return pass !== undefined && seed >= summary.firstSeed && seed < summary.firstSeed + pass.runs
}

/**
 * The records of each scenario whose file still exists. Several tests may sweep one scenario. If `petrel run` has swept
 * it too, only the one of the two that ran last counts, because the other may predate a fix.
 */
export function readSweepRecords(reports: string = reportsFolder()): readonly (readonly SavedSweep[])[] {
  const folder = join(reports, FOLDER)
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')) : []
  const newestFirst = names.map((name) => readRecord(join(folder, name))).sort((a, b) => b.savedAtMs - a.savedAtMs)
  const byScenario = new Map<string, readonly SavedSweep[]>()
  for (const record of newestFirst) {
    const { definedIn, name, isOfTest } = record
    if (!stillExists(definedIn)) continue
    const key = JSON.stringify([name, definedIn])
    const newer = byScenario.get(key) ?? []
    if (newer.every((one) => one.isOfTest === isOfTest)) byScenario.set(key, [...newer, record])
  }
  return [...byScenario.keys()].sort().map((key) => byScenario.get(key)!)
}

function readRecord(path: string): SavedSweep {
  try {
    const { schema, command, code = {}, record } = JSON.parse(readFileSync(path, 'utf8')) as Document
    const isWhole = [record.found, record.seen, record.gone, record.untried].every(Array.isArray)
    if (![1, SCHEMA].includes(schema) || !isWhole) throw new Error('its form is unknown')
    const folder = dirname(path)
    const saved = {
      ...record,
      definedIn: resolve(folder, record.definedIn),
      command,
      savedAtMs: statSync(path).mtimeMs,
    }
    if (schema === 1 && record.found.length > 0) return { ...saved, found: [], problem: WITHOUT_FAULTS }
    const isEdited = Object.entries(code).some(([file, hash]) => hashFile(resolve(folder, file)) !== hash)
    return isEdited ? { ...saved, found: [], gone: [], problem: EDITED } : saved
  } catch (cause) {
    const message = `${path} is not a result of this version of Petrel. Delete it and run the scenario again.`
    throw new UsageError('bad-option', message, { cause })
  }
}
