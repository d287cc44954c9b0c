import { failsCheck } from '../../../checks/verdict.ts'
import { type Annotation, commandsOf, findingAnnotation } from '../../../reports/documents/github.ts'
import { element, junitSuites, suiteElement, testcase } from '../../../reports/documents/junit-xml.ts'
import { findingCase } from '../../../reports/documents/junit.ts'
import { type CheckRecord, placeOf } from './check-record.ts'

/** The GitHub Actions annotations of checks. */
export function checkAnnotations(checks: readonly CheckRecord[]): readonly string[] {
  return commandsOf(
    checks.flatMap((check) => [
      ...check.findings.map((finding) => ({
        ...findingAnnotation(check.name, finding),
        source: placeOf(check, finding),
      })),
      ...check.problems.map((text): Annotation => ({
        level: 'error',
        title: check.name,
        text,
        source: { file: check.file },
      })),
    ]),
  )
}

/** Formats checks as JUnit XML. Each has a test case for its verdict, and one for each finding. */
export function checksJunitDocument(checks: readonly CheckRecord[]): string {
  return junitSuites(
    checks.map((check) => {
      const { name, findings, problems } = check
      const errors = problems.length === 0 ? [] : [element('error', { message: problems.join(' '), type: 'unknown' })]
      const counts = {
        tests: 1 + findings.length,
        failures: findings.filter(failsCheck).length,
        errors: errors.length,
        skipped: 0,
        seconds: 0,
      }
      const cases = findings.map((finding) => findingCase(name, finding.id, finding, placeOf(check, finding)))
      return {
        ...counts,
        xml: suiteElement(name, counts, [testcase(name, 'the check has a verdict', 0, errors), ...cases]),
      }
    }),
  )
}
