import type { Violation } from '../../../checks/verdict.ts'
import type { FindingView, Story } from '../../../reports/failure/story.ts'
import { adviceHtml, causeHtml, FINDING_STYLE } from './finding-html.ts'
import { focusOnFinding } from './finding-rows.ts'
import { explainedViolation } from './finding-text.ts'
import { partsOf } from './parts.ts'

const FINDING_VIEW: FindingView = {
  explain: explainedViolation,
  focus: focusOnFinding,
  html: findingHtml,
  style: FINDING_STYLE,
}

/** Makes the reports of a run explain its finding, if it has one. */
export function withFindingView(story: Story): Story {
  return { ...story, findingView: FINDING_VIEW }
}

function findingHtml(violation: Violation): string | undefined {
  if (violation.finding === undefined) return undefined
  const parts = partsOf(violation)
  return `<div class="finding"><div>${causeHtml(parts)}</div><div>${adviceHtml(parts, undefined)}</div></div>`
}
