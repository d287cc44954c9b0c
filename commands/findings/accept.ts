import { relative } from 'node:path'
import { type AcceptedFailure, covers, readEntry } from '../../explore/run/known-entries.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { printable } from '../../reports/text/text.ts'
import { listRecords, type SavedCheck } from '../../runner/project/check-records.ts'
import { reportsFolder } from '../../runner/project/saved-page.ts'
import { readSweepRecords, type SavedSweep } from '../../runner/project/sweep-records.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { baselinePlaceOf, baselineText, entriesOf, readBaseline } from '../../service-checks/search/baseline.ts'
import { findLastCommand, type Saved } from '../../runner/project/last-command.ts'
import { plural } from '../../reports/text/words.ts'
import type { AcceptOptions } from './findings-options.ts'

/** What the latest results of a check or a scenario ask of its baseline. */
interface Request {
  readonly name: string
  readonly definedIn: string
  readonly found: readonly string[]
  readonly gone: readonly string[]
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

/** Adds the last command's findings and failures to the baseline of their project, and removes the entries that no longer occur. */
export async function acceptCommand(folder: string | undefined, options: AcceptOptions): Promise<number> {
  const style = styleFor(process.stdout)
  const latest = readRequests(folder, options.all === true)
  const requests = options.only === undefined ? latest : select(latest, options.only)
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

function readRequests(folder: string | undefined, takesAll: boolean): readonly Request[] {
  const checks = listRecords(folder)
  const scenarios = readSweepRecords(folder)
  const results = [...checks, ...scenarios.flat()]
  if (results.length === 0)
    throw new UsageError(
      'no-such-folder',
      `${folder ?? reportsFolder()} has no result of a check or a scenario. Run your tests or petrel run first, in this folder.`,
    )
  const lastCommand = findLastCommand(results)
  const isTaken = ({ command }: Saved): boolean => takesAll || command === lastCommand
  const failing = [
    ...checks.filter(({ record }) => record.findings.length > 0),
    ...scenarios.flat().filter(({ found }) => found.length > 0),
  ]
  const leftOut = failing.filter((result) => !isTaken(result)).length
  if (leftOut > 0)
    warn(`left out the failures in ${plural(leftOut, 'result')} of earlier commands. --all takes them too.`)
  return [
    ...checks.filter(isTaken).map(requestOfCheck),
    ...scenarios.filter((records) => records.some(isTaken)).map((records) => requestOfScenario(records, isTaken)),
  ]
}

/** Keeps the checks and scenarios with one of these names, and the entries that have one of these texts. */
function select(requests: readonly Request[], texts: readonly string[]): readonly Request[] {
  const unmatched = texts.find((text) =>
    requests.every(({ name, found }) => name !== text && !found.some((entry) => entry.includes(text))),
  )
  if (unmatched !== undefined) {
    const found = requests.flatMap((request) => request.found.map((entry) => `\n  ${request.name}: ${entry}`))
    throw new UsageError('bad-option', `--only "${unmatched}" matches no name and no failure.${found.join('')}`)
  }
  return requests.flatMap((request) => {
    if (texts.includes(request.name)) return request
    const found = request.found.filter((entry) => texts.some((text) => entry.includes(text)))
    return found.length === 0 ? [] : { ...request, found, gone: [] }
  })
}

function requestOfCheck({ record, definedIn }: SavedCheck): Request {
  const { name, findings, unusedKnown, problems } = record
  return { name, definedIn, found: findings.flatMap(({ known }) => known), gone: unusedKnown, problems, remarks: [] }
}

/** An entry has gone only if no sweep of the scenario has met it. */
function requestOfScenario(saved: readonly SavedSweep[], isTaken: (result: Saved) => boolean): Request {
  const records = saved.filter(isTaken)
  const seen = saved.flatMap((record) => record.seen)
  const { name, definedIn } = records[0]!
  const all = (field: 'found' | 'gone' | 'untried'): readonly string[] => [
    ...new Set(records.flatMap((record) => record[field])),
  ]
  const gone = all('gone').filter((entry) => !seen.includes(entry))
  const kept = all('untried').filter((entry) => ![...gone, ...seen].includes(entry) && readEntry(entry))
  const remarks = records.some(({ isCutShort }) => isCutShort)
    ? ['the sweep ended at a failure, so there may be others. Run it again.']
    : kept.map((entry) => `kept "${entry}", because the sweep did not repeat that run.`)
  const problems = records.flatMap(({ problem }) => problem ?? [])
  return { name, definedIn, found: all('found'), gone, problems, remarks }
}

function apply({ name, definedIn, found, gone }: Request): Change | undefined {
  const { path, file } = baselinePlaceOf(definedIn)
  const baseline = readBaseline(path)
  const before = entriesOf(baseline, file, name)
  const kept = before.filter((entry) => !gone.includes(entry))
  const candidates = [...new Set([...kept, ...found])]
  const entries = candidates.filter((_, index) => !isRedundant(index, candidates))
  const added = entries.filter((entry) => !before.includes(entry))
  const removed = before.filter((entry) => !entries.includes(entry))
  if (added.length + removed.length === 0) return undefined
  writeReport('The baseline', path, baselineText({ ...baseline, [file]: { ...baseline[file], [name]: entries } }))
  return { baseline: relative('', path), check: name, added, removed }
}

/** An entry is redundant if another accepts all that it does. Of two that accept the same, the first stays. */
function isRedundant(index: number, entries: readonly string[]): boolean {
  const failures = entries.map(readEntry)
  const own = failures[index]
  if (own === undefined) return false
  return failures.some((other, at) => {
    if (other?.fingerprint !== own.fingerprint || at === index) return false
    return subsumes(other, own) && (at < index || !subsumes(own, other))
  })
}

function subsumes(wider: AcceptedFailure, { faultKinds, isSecondary }: AcceptedFailure): boolean {
  return faultKinds === undefined || covers(wider, { faultKinds, isSecondary })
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
