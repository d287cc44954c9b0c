import { type ActivityData, activityData } from '../activity/activity-data.ts'
import type { Section } from '../activity/explanation.ts'
import { type Activity, activityOf } from '../activity/readable.ts'
import { rankedRows, type Row } from '../activity/selection.ts'
import type { ExportedRun } from '../exports/exported-run.ts'
import { actionLines, describeActionValues } from '../failure/async-actions.ts'
import { asyncRows } from '../failure/async-messages.ts'
import type { Story } from '../failure/story.ts'
import type { Style } from '../text/style.ts'
import { cutText } from './state-words.ts'

/** The page wraps lines itself, so they are as long as a report allows. */
const WIDE: Style = { colour: 0, unicode: true, columns: Infinity }

/** The steps of Node.js programs or async nodes, ranked and worded as in the terminal. */
export function pageActivityOf({ trace, story }: ExportedRun): ActivityData | undefined {
  const activity = activityOf(trace)
  if (activity === undefined) return undefined
  const data = activityData(activity, story?.violation, story?.plan?.faults, rowsOf(activity, story))
  return { ...data, sections: [...actionSections(activity), ...data.sections] }
}

function rowsOf(activity: Activity, story: Story | undefined): readonly Row[] {
  const violation = story?.violation
  const rows =
    activity.trace.asyncNodes === undefined
      ? rankedRows(activity.steps, violation)
      : asyncRows(activity, violation).map((row) => ({ ...row, result: row.result && cutText(row.result).text }))
  const finding = violation?.finding
  return (finding && story?.findingView?.focus(rows, activity, finding)) ?? rows
}

function actionSections({ steps, trace: { asyncNodes } }: Activity): readonly Section[] {
  if (asyncNodes === undefined) return []
  const [, ...indented] = actionLines(steps, asyncNodes, WIDE)
  const lines = indented.map((line) => line.replace(/^ {4}/, ''))
  return lines.length === 0 ? [] : [{ name: 'ACTIONS', about: describeActionValues(asyncNodes.values), lines }]
}
