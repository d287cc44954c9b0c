import type { RecordedOperation, Recording } from '../../checks/formats/recording.ts'
import type { History } from '../../checks/history.ts'
import { canonical, inWords, samePlain } from '../../checks/plain.ts'
import type { IgnoredResults } from '../../reports/check/check-document.ts'

/** Finds the results in a file that the model's history does not have. One that repeats the argument says nothing. */
export function findIgnoredResults({ operations, lines }: Recording, history: History): IgnoredResults | undefined {
  const withoutResult = new Set(history.filter(({ output }) => output === undefined).map(({ id }) => id))
  const ignored = operations.filter((operation) => withoutResult.has(operation.id) && hasOwnResult(operation))
  const [first] = ignored
  if (first === undefined) return undefined
  return {
    count: ignored.length,
    actions: [...new Set(ignored.map(({ input }) => input.f))],
    firstLine: lines[first.id]!,
    foreignValue: findForeignValue(operations, ignored),
  }
}

function hasOwnResult({ outcome, input, output }: RecordedOperation): boolean {
  return outcome === 'ok' && output !== undefined && output !== null && !samePlain(output, input.value)
}

/**
 * If every ignored result is a value that some operation wrote, the results are data and not status codes. One that was
 * written only under another key is then too suspicious for a pass.
 */
function findForeignValue(
  all: readonly RecordedOperation[],
  ignored: readonly RecordedOperation[],
): string | undefined {
  const written = new Set(all.map(({ input }) => canonical(input.value)))
  if (!ignored.every(({ output }) => typeof output === 'string' && written.has(canonical(output)))) return undefined
  const writtenByKey = new Set(all.map(({ input }) => canonical([input.key ?? null, input.value])))
  const foreign = ignored.find(({ input, output }) => !writtenByKey.has(canonical([input.key ?? null, output])))
  return foreign && inWords(foreign.output)
}
