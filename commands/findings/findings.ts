import { type CheckRecord, placeOf } from '../../service-checks/reports/documents/check-record.ts'
import { checkAnnotations } from '../../service-checks/reports/documents/check-documents.ts'
import { worstVerdict } from '../../reports/documents/json.ts'
import { checksJunitDocument } from '../../service-checks/reports/documents/check-documents.ts'
import { sarifDocument } from '../../service-checks/reports/documents/sarif.ts'
import { VERDICT_WORDS } from '../../service-checks/reports/findings/report.ts'
import type { Style } from '../../reports/text/style.ts'
import { printable } from '../../reports/text/text.ts'
import { plural } from '../../reports/text/words.ts'
import { readRecords } from '../../runner/project/check-records.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { FindingsOptions } from './findings-options.ts'

/** It succeeds whatever the findings are, because the run that made them has already failed. */
export async function findingsCommand(folder: string | undefined, options: FindingsOptions): Promise<number> {
  const checks = readRecords(folder).map(({ record }) => record)
  const { json, reporter = json === true ? 'json' : 'terminal', outputFile } = options
  const style = styleFor(process.stdout)
  if (outputFile !== undefined) writeReport('--output-file', outputFile, renderChecks(reporter, checks, style))
  print(renderChecks(outputFile === undefined || json === true ? reporter : 'terminal', checks, style))
  return ExitCode.pass
}

export function renderChecks(
  reporter: NonNullable<FindingsOptions['reporter']>,
  checks: readonly CheckRecord[],
  style: Style,
): string {
  const verdict = worstVerdict(checks.map((check) => check.verdict))
  switch (reporter) {
    case 'json':
      return JSON.stringify({ schema: 1, command: 'findings', verdict, checks }, undefined, 2)
    case 'sarif':
      return JSON.stringify(sarifDocument(checks, petrelVersion()), undefined, 2)
    case 'junit':
      return checksJunitDocument(checks)
    case 'github':
      return checkAnnotations(checks).join('\n')
    case 'terminal':
      return checks
        .flatMap(linesOf)
        .map((line) => printable(line, style))
        .join('\n')
  }
}

function linesOf(check: CheckRecord): readonly string[] {
  const { name, file, verdict, findings, problems } = check
  return [
    `${VERDICT_WORDS[verdict]} ${name} (${file}): ${plural(findings.length, 'finding')}`,
    ...findings.map((finding) => {
      const place = placeOf(check, finding)
      return `  ${place.file}:${place.line}  ${finding.id}${finding.severity === 'warning' ? ' (warning)' : ''}`
    }),
    ...problems.map((problem) => `  ${problem}`),
  ]
}
