import type { RecordedOperation, Recording } from '../../checks/formats/recording.ts'
import type { History } from '../../checks/history.ts'
import { canonical, inWords, samePlain } from '../../checks/plain.ts'
import type { IgnoredResults } from '../../reports/check/check-document.ts'

/** Finds the results in a file that the model's history does not have. One that repeats the argument says nothing. */
export function findIgnoredResults({ operations, lines }: Recording, history: History): IgnoredResults | undefined {
  const inputs = new Map(history.filter(({ output }) => output === undefined).map(({ id, input }) => [id, input]))
  const isIgnored = (operation: RecordedOperation): boolean =>
    inputs.has(operation.id) && hasOwnResult(operation) && !isArgument(operation.output, inputs.get(operation.id))
  const ignored = operations.filter(isIgnored)
  const [first] = ignored
  if (first === undefined) return undefined
  const areData = holdWrittenValues(operations, ignored)
  return {
    count: ignored.length,
    actions: [...new Set(ignored.map(({ input }) => input.f))],
    firstLine: lines[first.id]!,
    areData,
    foreignValue: areData ? findForeignValue(operations, ignored) : undefined,
  }
}

function hasOwnResult({ outcome, input, output }: RecordedOperation): boolean {
  return outcome === 'ok' && output !== undefined && output !== null && !samePlain(output, input.value)
}

/** Whether a write has taken its value from its completion. The model `kv` holds that value as text. */
function isArgument(completion: unknown, input: unknown): boolean {
  const { value } = (input ?? {}) as { readonly value?: unknown }
  return samePlain(value, completion) || value === canonical(completion)
}

/** If every ignored result is a value that some operation wrote, the results are data and not status codes. */
function holdWrittenValues(all: readonly RecordedOperation[], ignored: readonly RecordedOperation[]): boolean {
  const written = new Set(all.map(({ input }) => canonical(input.value)))
  const areTexts = ignored.every(({ output }) => typeof output === 'string')
  // A count or a version can equal a number under another key by chance.
  if (!areTexts) return findForeignValue(all, ignored) === undefined
  return ignored.every(({ output }) => written.has(canonical(output)))
}

/** A result that was not written under the key of its operation. */
function findForeignValue(
  all: readonly RecordedOperation[],
  ignored: readonly RecordedOperation[],
): string | undefined {
  const writtenByKey = new Set(all.map(({ input }) => canonical([input.key ?? null, input.value])))
  const foreign = ignored.find(({ input, output }) => !writtenByKey.has(canonical([input.key ?? null, output])))
  return foreign && inWords(foreign.output)
}
