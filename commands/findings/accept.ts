import { relative } from 'node:path'
import { printable } from '../../reports/text/text.ts'
import { readRecords } from '../../runner/project/check-records.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { baselinePlaceOf, baselineText, entriesOf, readBaseline } from '../../service-checks/search/baseline.ts'

interface Change {
  readonly baseline: string
  readonly check: string
  readonly added: readonly string[]
  readonly removed: readonly string[]
}

/** Adds the latest findings to the baseline of their project, and removes the entries that no longer occur. */
export async function acceptCommand(folder: string | undefined, options: { readonly json?: boolean }): Promise<number> {
  const style = styleFor(process.stdout)
  const changes: Change[] = []
  let hasProblem = false
  for (const { record, definedIn } of readRecords(folder)) {
    const { name, findings, unusedKnown, problems } = record
    for (const problem of problems) warn(printable(`${name} has a problem that cannot be accepted: ${problem}`, style))
    hasProblem ||= problems.length > 0
    const { path, file } = baselinePlaceOf(definedIn)
    const baseline = readBaseline(path)
    const before = entriesOf(baseline, file, name)
    const added = [...new Set(findings.flatMap(({ known }) => known))].filter((entry) => !before.includes(entry))
    const removed = before.filter((entry) => unusedKnown.includes(entry))
    if (added.length + removed.length === 0) continue
    const entries = [...before.filter((entry) => !removed.includes(entry)), ...added]
    writeReport('The baseline', path, baselineText({ ...baseline, [file]: { ...baseline[file], [name]: entries } }))
    changes.push({ baseline: relative('', path), check: name, added, removed })
  }
  if (options.json === true) printJson({ schema: 1, command: 'accept', changes })
  else
    print(
      linesOf(changes)
        .map((line) => printable(line, style))
        .join('\n'),
    )
  return hasProblem ? ExitCode.unknown : ExitCode.pass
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
