/** Different bugs can end in one line, such as that of a function that writes an audit row. Their callers tell them apart. */
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { findStepToFix } from '../../reports/operations/parts.ts'
import { lineOf } from '../../search/run/sources.ts'
import type { AttemptFinding } from './attempt.ts'

type Cause = readonly [AttemptFinding, ...AttemptFinding[]]

function listLines({ finding, callers = [] }: AttemptFinding): readonly SourceLocation[] {
  const source = findStepToFix(finding)?.source
  return source === undefined ? [] : [source, ...callers]
}

function passesThrough(member: AttemptFinding, line: SourceLocation): boolean {
  return listLines(member).some((one) => lineOf(one) === lineOf(line))
}

/** Returns the first finding of a cause, located at the first line that its findings share and no other error has. */
export function withSpecificLine(cause: Cause, causes: readonly Cause[]): OperationFinding {
  const [first] = cause
  const { finding } = first
  const lines = listLines(first)
  const otherErrors = causes.filter((other) => other !== cause && other[0].finding.severity !== 'warning')
  const atSameLine = cause.filter((member) => lines.length > 0 && passesThrough(member, lines[0]!))
  const source = lines.find(
    (line) =>
      atSameLine.every((member) => passesThrough(member, line)) &&
      !otherErrors.some(([other]) => passesThrough(other, line)),
  )
  if (source === undefined || finding.cause === undefined) return finding
  const stepToFix = findStepToFix(finding)
  const steps = finding.cause.steps.map((step) => (step === stepToFix ? { ...step, source } : step))
  return { ...finding, cause: { ...finding.cause, steps } }
}
