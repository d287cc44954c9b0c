/** The reasons why a history without a violation gets no pass from `petrel check`. */
import { actionOf, hasAnswer, type History } from '../../checks/history.ts'
import { counted } from '../../checks/plain.ts'
import type { Doubt } from '../../checks/remarks.ts'
import type { IgnoredResults } from '../../reports/check/check-document.ts'

export function listDoubts(history: History, ignored: IgnoredResults | undefined): readonly Doubt[] {
  return [...doubtsAboutIgnored(ignored), ...listUnansweredActions(history).map(doubtAboutAction)]
}

function doubtsAboutIgnored(ignored: IgnoredResults | undefined): readonly Doubt[] {
  if (ignored?.areData !== true) return []
  const { count, foreignValue } = ignored
  const problem =
    foreignValue === undefined
      ? `The model ignores ${counted(count, 'result')} with written values, which could show a violation.`
      : `A write returned ${foreignValue}, a value of another key.`
  const remedy =
    'If writes return the previous value, use --model found-dictionary. Otherwise remove their results from the file.'
  return [{ problem, remedy }]
}

/** Operations without results fit every model, so a pass would say nothing about them. */
function listUnansweredActions(history: History): readonly string[] {
  const byAction = Map.groupBy(history, (operation) => actionOf(operation) ?? 'txn')
  return [...byAction].filter(([, operations]) => !operations.some(hasAnswer)).map(([action]) => action)
}

function doubtAboutAction(action: string): Doubt {
  return {
    problem: `No ${JSON.stringify(action)} operation succeeded, so none of their results were checked.`,
    remedy: 'Record a history in which some succeed, or remove them from the file.',
  }
}
