import { relative } from 'node:path'
import { readEntry } from '../../explore/run/known-entries.ts'
import type { RenamedEntry } from '../../explore/result.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { printable } from '../../reports/text/text.ts'
import { listRecords, type SavedCheck } from '../../runner/project/check-records.ts'
import { reportsFolder } from '../../runner/project/saved-page.ts'
import { readSweepRecords, type SweepRecord } from '../../runner/project/sweep-records.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { baselinePlaceOf, baselineText, entriesOf, readBaseline } from '../../service-checks/search/baseline.ts'

/** What the latest results of a check or a scenario ask of its baseline. */
interface Request {
  readonly name: string
  readonly definedIn: string
  readonly found: readonly string[]
  readonly gone: readonly string[]
  readonly renamed?: readonly RenamedEntry[]
  readonly problems: readonly string[]
  /** What the user should know about the result. */
  readonly remarks: readonly string[]
}

interface Change {
  readonly baseline: string
  readonly check: string
  readonly added: readonly string[]
  readonly removed: readonly string[]
}

/** Adds the latest findings and failures to the baseline of their project, and removes the entries that no longer occur. */
export async function acceptCommand(folder: string | undefined, options: { readonly json?: boolean }): Promise<number> {
  const style = styleFor(process.stdout)
  const requests = [...listRecords(folder).map(requestOfCheck), ...readSweepRecords(folder).map(requestOfScenario)]
  if (requests.length === 0)
    throw new UsageError(
      'no-such-folder',
      `${folder ?? reportsFolder()} has no result of a check or a scenario. Run your tests or petrel run first, in this folder.`,
    )
  for (const { name, problems, remarks } of requests) {
    for (const problem of problems) warn(printable(`${name} has a problem that cannot be accepted: ${problem}`, style))
    for (const remark of remarks) warn(printable(`${name}: ${remark}`, style))
  }
  const changes = requests.flatMap((request) => apply(request) ?? [])
  if (options.json === true) printJson({ schema: 1, command: 'accept', changes })
  else
    print(
      linesOf(changes)
        .map((line) => printable(line, style))
        .join('\n'),
    )
  return requests.some(({ problems }) => problems.length > 0) ? ExitCode.unknown : ExitCode.pass
}

function requestOfCheck({ record, definedIn }: SavedCheck): Request {
  const { name, findings, unusedKnown, problems } = record
  return { name, definedIn, found: findings.flatMap(({ known }) => known), gone: unusedKnown, problems, remarks: [] }
}

/** An entry has gone only if no sweep of the scenario has met it. */
function requestOfScenario(records: readonly SweepRecord[]): Request {
  const { name, definedIn } = records[0]!
  const all = (field: 'found' | 'seen' | 'gone' | 'untried'): readonly string[] => [
    ...new Set(records.flatMap((record) => record[field])),
  ]
  const gone = all('gone').filter((entry) => !all('seen').includes(entry))
  const kept = all('untried').filter((entry) => ![...gone, ...all('seen')].includes(entry) && readEntry(entry))
  const remarks = records.some(({ isCutShort }) => isCutShort)
    ? ['the sweep ended at a failure, so there may be others. Run it again.']
    : kept.map((entry) => `kept "${entry}", because the sweep did not repeat that run.`)
  const problems = records.flatMap(({ problem }) => problem ?? [])
  const renamed = records.flatMap((record) => record.renamed ?? [])
  return { name, definedIn, found: all('found'), gone, renamed, problems, remarks }
}

function apply({ name, definedIn, found, gone, renamed = [] }: Request): Change | undefined {
  const { path, file } = baselinePlaceOf(definedIn)
  const baseline = readBaseline(path)
  const before = entriesOf(baseline, file, name)
  const kept = before.filter((entry) => !gone.includes(entry)).flatMap((entry) => currentFormsOf(entry, renamed))
  const candidates = [...new Set([...kept, ...found])]
  const entries = candidates.filter((_, index) => !isRedundant(index, candidates))
  const added = entries.filter((entry) => !before.includes(entry))
  const removed = before.filter((entry) => !entries.includes(entry))
  if (added.length + removed.length === 0) return undefined
  writeReport('The baseline', path, baselineText({ ...baseline, [file]: { ...baseline[file], [name]: entries } }))
  return { baseline: relative('', path), check: name, added, removed }
}

function currentFormsOf(entry: string, renamed: readonly RenamedEntry[]): readonly string[] {
  const forms = renamed.filter(({ from }) => from === entry).map(({ to }) => to)
  return forms.length > 0 ? forms : [entry]
}

/** A fingerprint needs one entry: the first, unless that is only for a secondary failure and a later one is not. */
function isRedundant(index: number, entries: readonly string[]): boolean {
  const failures = entries.map(readEntry)
  const own = failures[index]
  if (own === undefined) return false
  const alike = failures.filter((other) => other?.fingerprint === own.fingerprint)
  return own !== (alike.find((other) => other?.isSecondary === false) ?? alike[0])
}

function linesOf(changes: readonly Change[]): readonly string[] {
  if (changes.length === 0) return ['There is nothing to accept or to remove.']
  const files = [...new Set(changes.map(({ baseline }) => baseline))]
  return [
    ...changes.flatMap(({ check, added, removed }) => [
      check,
      ...added.map((entry) => `  accepted  ${entry}`),
      ...removed.map((entry) => `  removed   ${entry}`),
    ]),
    `Commit ${files.join(' and ')}. From now on, only other findings fail.`,
  ]
}
