import type { Subject } from '../../checks/formats/subjects/subject.ts'
import type { History } from '../../checks/history.ts'
import { inWords } from '../../checks/plain.ts'
import type { HistoryProperty } from '../../checks/property.ts'
import type { Verdict } from '../../checks/verdict.ts'
import { lacksFinalReads } from '../../explore/run/final-rounds.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { inputWords } from '../../reports/text/data.ts'
import { findScenario, loadCatalogue } from '../../runner/project/catalogue.ts'

export async function loadScenarioSubject(name: string, config: string | undefined): Promise<Subject> {
  return createScenarioSubject(findScenario(await loadCatalogue(config, [name]), name))
}

/** Checks a history with those properties of a scenario that read nothing else. */
export function createScenarioSubject(scenario: Scenario): Subject {
  const ofHistory = scenario.properties(scenario.defaults).filter((property) => property.kind === 'history')
  const properties = ofHistory.filter(({ clientVisible }) => clientVisible === true)
  return {
    name: scenario.name,
    about: scenario.about,
    operations: [],
    consistencies: [],
    read: ({ operations }) => operations.map((operation) => ({ ...operation, input: operation.input.input })),
    judge: (history) => judge(scenario, properties, history),
    describe: (input, output) => inputWords(input) + (output === undefined ? '' : ` -> ${inWords(output)}`),
    findRepairs: (history, violation) =>
      properties.flatMap(({ findRepairs }) => findRepairs?.(history, violation) ?? []),
  }
}

function judge(scenario: Scenario, properties: readonly HistoryProperty[], history: History): Verdict {
  if (properties.length === 0) return unknown(`all properties of ${scenario.name} need the state of its nodes`)
  if (history.some(({ input }) => input === undefined))
    return unknown('--scenario needs an "input" for each operation, as in a jsonl export')
  const isConcerned = ({ concerns }: HistoryProperty): boolean => history.some(({ input }) => concerns?.(input) ?? true)
  if (!properties.some(isConcerned)) return unknown(`no property of ${scenario.name} checks any of these operations`)
  const timesMs = history.flatMap(({ invokedAtMs, returnedAtMs }) => [invokedAtMs, returnedAtMs])
  const nowMs = timesMs.filter(Number.isFinite).reduce((max, ms) => Math.max(max, ms), 0)
  const verdicts = properties.map((property) => {
    const verdict = property.check(history, { nowMs, nodes: [], node: () => undefined })
    if (verdict.verdict !== 'violated' || !lacksFinalReads(scenario, property, verdict)) return verdict
    const doubt = 'perhaps only because the history has no final reads. If it has them, use --model'
    return unknown(`${property.name}: ${verdict.violations[0]!.summary}, ${doubt}`)
  })
  const steps = verdicts.reduce((sum, verdict) => sum + verdict.steps, 0)
  const violations = verdicts.flatMap((verdict) => (verdict.verdict === 'violated' ? verdict.violations : []))
  if (violations.length > 0) return { verdict: 'violated', steps, violations }
  return verdicts.find(({ verdict }) => verdict === 'unknown') ?? { verdict: 'ok', steps }
}

function unknown(reason: string): Verdict {
  return { verdict: 'unknown', steps: 0, reason }
}
