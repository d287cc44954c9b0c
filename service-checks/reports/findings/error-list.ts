/** The list with which the report of a whole suite opens: one line for each error. */
import { otherRoutesOf } from '../operations/finding.ts'
import { findStepToFix, locationOf } from '../operations/parts.ts'
import { patternOf } from '../operations/patterns.ts'
import { sortByRelevance } from '../operations/comparison.ts'
import { plural } from '../../../reports/text/words.ts'
import type { CheckFailure } from './report.ts'

/** The title of an error, its further routes, what it damages first, and where. */
export function summarizeError({ violation: { property, summary, finding } }: CheckFailure): string {
  if (finding === undefined) return `${property}: ${summary}`
  const { length: otherRoutes } = otherRoutesOf(finding)
  const damages = sortByRelevance(finding.differences)
  const stepTables = findStepToFix(finding)?.tables ?? []
  const damage = damages.find(({ table }) => stepTables.includes(table)) ?? damages[0]
  const { kind } = finding.symptom
  const bug = patternOf(finding) ?? (kind === 'no serial order' ? 'wrong data' : kind)
  const location = locationOf(finding)
  return [
    property + (otherRoutes === 0 ? '' : ` (+${plural(otherRoutes, 'route')})`),
    ...(kind === 'crash' ? [] : [damage === undefined ? bug : `${bug} in ${damage.table}`]),
    ...(finding.droppedIndexes === undefined ? [] : ['index dropped by the tests']),
    ...(location === undefined ? [] : [`${location.file}:${location.line}`]),
  ].join(' - ')
}
