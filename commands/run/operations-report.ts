import { Coverage } from '../../explore/coverage.ts'
import { storyOf } from '../../reports/failure/story.ts'
import { type OperationsReport, worstFirst } from '../../reports/operations/report.ts'
import type { Catalogue } from '../../runner/project/catalogue.ts'
import { shownToken } from '../../runner/project/token-run.ts'
import type { ScenarioOutcome } from './scenario-outcome.ts'

/** Undefined unless this is a check of operations that has finished. */
export function operationsReportOf(
  catalogue: Catalogue,
  { scenario, part, failures }: ScenarioOutcome,
): OperationsReport | undefined {
  const coverage = new Coverage(part.facts ?? {}, part.runs)
  if (coverage.count('complete') === 0) return undefined
  const stories = failures.map(({ failure, plan, result }) => {
    const token = shownToken({ token: failure.token, catalogue, scenario })
    return storyOf({ ...failure, token }, { plan, result, replay: `npx petrel replay ${token}` })
  })
  return { name: scenario.name, findings: worstFirst(stories), coverage }
}
