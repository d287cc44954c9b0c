/** Focuses the timeline of a finding on the steps that explain it. */
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { lanesOf } from './lanes.ts'
import { timelineStepOf } from './replies.ts'
import type { Activity } from '../../../reports/activity/readable.ts'
import { hasProblem } from '../../../reports/activity/step.ts'
import type { Row } from '../../../reports/activity/selection.ts'

/** Marks the steps of the cause, ranks the others by their distance from those, and folds `setup` away. */
export function focusOnFinding(rows: readonly Row[], activity: Activity, finding: OperationFinding): readonly Row[] {
  const cells = lanesOf(finding)?.cells ?? []
  const marks = new Map(cells.map((cell) => [timelineStepOf(activity, cell.step)?.order, cell]))
  const firstCall = rows.findIndex(
    ({ kind, title, order }) =>
      marks.has(order) || (kind === 'phase' && title === `operation ${finding.trial.operations[0]}`),
  )
  const marked = rows.flatMap(({ order }, index) => (marks.has(order) ? index : []))
  return rows.map((row, index): Row => {
    if (index < firstCall) return { ...row, rank: Infinity, isSetup: true }
    const cell = marks.get(row.order)
    if (cell !== undefined) return { ...row, rank: -1, mark: cell.title, source: sourceOf(row, cell.step.source) }
    if (row.rank === Infinity || marked.length === 0) return row
    return { ...row, rank: hasProblem(row) ? 0 : Math.min(...marked.map((at) => Math.abs(at - index))) }
  })
}

/** The cause knows the caller of a helper such as `query(sql)`, which says more than the helper's own line. */
function sourceOf({ source }: Row, own: SourceLocation | undefined): Row['source'] {
  if (own === undefined || (own.file === source?.file && own.line === source.line)) return source
  return { file: own.file, line: own.line, firstLine: own.line, code: [own.code ?? ''] }
}
