import type { Operation } from '../../../checks/history.ts'
import { afterwards, type Breach, type ClusterView, type HistoryProperty } from '../../../checks/property.ts'
import { clientState } from '../checks/looking.ts'
import type { ClientTable } from '../client/uploads.ts'
import { expectedAnswers, type PlainComputation } from './plain-computation.ts'

type Lines = Readonly<Record<string, readonly (readonly string[])[]>>

/**
 * Every client's results equal those of the reference implementation, row for row. For a client that crashed and
 * resumed, the history has no outcome, so its results are read from its state.
 */
export function answersRight<Input>(
  tablesOf: (input: Input) => readonly ClientTable[],
  newComputation: () => PlainComputation,
): HistoryProperty {
  return afterwards('answers are those of a plain computation', (history, view) => {
    for (const { id, input, outcome, output } of history as readonly Operation<Input, Lines>[]) {
      const received = [...(outcome === 'ok' ? [output!] : []), ...keptAnswers(view, id)]
      if (received.length === 0) continue
      const expected = expectedAnswers(newComputation(), tablesOf(input))
      for (const answers of received) {
        const violation = difference(answers, expected, id)
        if (violation !== undefined) return violation
      }
    }
    return undefined
  })
}

function keptAnswers({ nodes }: ClusterView, id: number): readonly Lines[] {
  return nodes.flatMap((node) => {
    const json = clientState(node)?.results.get(id)?.json
    return json === undefined || json === null ? [] : [JSON.parse(json) as Lines]
  })
}

function difference(answers: Lines, expected: Lines, operation: number): Breach | undefined {
  for (const [name, right] of Object.entries(expected)) {
    const received = answers[name] ?? []
    // Rows are compared cell by cell, because a client writes each cell to its own column.
    const place = Array.from({ length: Math.max(received.length, right.length) }, (_, at) => at).find(
      (at) => JSON.stringify(received[at]) !== JSON.stringify(right[at]),
    )
    if (place === undefined) continue
    const rowOf = (lines: Lines[string]): string =>
      `row ${place + 1} of ${lines.length}: ${lines[place]?.join(', ') ?? 'missing'}`
    const summary = `a client received a wrong answer to ${name}`
    return { summary, operations: [operation], expected: rowOf(right), actual: rowOf(received) }
  }
  return undefined
}
