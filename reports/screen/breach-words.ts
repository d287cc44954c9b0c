import type { History } from '../../checks/history.ts'
import type { Violation } from '../../checks/verdict.ts'
import { inputWords, outcomeWords } from '../text/data.ts'

/** Paragraphs that state the violation, define T1, T2 and so on, and explain the conflict. */
export function breachWords(
  { property, summary, operations, because }: Violation,
  history: History,
): readonly string[] {
  const named = operations.flatMap((id, index) => {
    const operation = history.find((candidate) => candidate.id === id)
    if (operation === undefined) return []
    return [`T${index + 1} ${operation.process} ${inputWords(operation.input)} ${outcomeWords(operation)}`]
  })
  return [`VIOLATED ${property}: ${summary}`, ...(named.length === 0 ? [] : [named.join('; ')]), ...because]
}
