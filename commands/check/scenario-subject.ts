import type { Subject } from '../../checks/formats/subjects/subject.ts'
import type { History } from '../../checks/history.ts'
import { inWords } from '../../checks/plain.ts'
import type { HistoryProperty } from '../../checks/property.ts'
import type { Verdict } from '../../checks/verdict.ts'
import { inputWords } from '../../reports/text/data.ts'
import { findScenario, loadCatalogue } from '../../runner/project/catalogue.ts'

/** Checks a history with those properties of a scenario that read nothing else. */
export async function loadScenarioSubject(name: string, config: string | undefined): Promise<Subject> {
  const scenario = findScenario(await loadCatalogue(config, [name]), name)
  const ofHistory = scenario.properties(scenario.defaults).filter((property) => property.kind === 'history')
  const properties = ofHistory.filter(({ clientVisible }) => clientVisible === true)
  return {
    name,
    about: scenario.about,
    operations: [],
    consistencies: [],
    read: ({ operations }) => operations.map((operation) => ({ ...operation, input: operation.input.input })),
    judge: (history) => judge(name, properties, history),
    describe: (input, output) => inputWords(input) + (output === undefined ? '' : ` -> ${inWords(output)}`),
    findRepairs: (history, violation) =>
      properties.flatMap(({ findRepairs }) => findRepairs?.(history, violation) ?? []),
  }
}

function judge(scenario: string, properties: readonly HistoryProperty[], history: History): Verdict {
  if (properties.length === 0)
    return { verdict: 'unknown', steps: 0, reason: `all properties of ${scenario} need the state of its nodes` }
  if (history.some(({ input }) => input === undefined))
    return {
      verdict: 'unknown',
      steps: 0,
      reason: '--scenario needs an "input" for each operation, as in a jsonl export',
    }
  const timesMs = history.flatMap(({ invokedAtMs, returnedAtMs }) => [invokedAtMs, returnedAtMs])
  const nowMs = timesMs.filter(Number.isFinite).reduce((max, ms) => Math.max(max, ms), 0)
  const verdicts = properties.map(({ check }) => check(history, { nowMs, nodes: [], node: () => undefined }))
  const steps = verdicts.reduce((sum, verdict) => sum + verdict.steps, 0)
  const violations = verdicts.flatMap((verdict) => (verdict.verdict === 'violated' ? verdict.violations : []))
  if (violations.length > 0) return { verdict: 'violated', steps, violations }
  return verdicts.find(({ verdict }) => verdict === 'unknown') ?? { verdict: 'ok', steps }
}
