import { FormatError } from '../lines.ts'
import type { RecordedOperation } from '../recording.ts'

/**
 * The result of an operation, for a model that checks it. A line that holds a whole operation and has no `output` may
 * carry the result in `value`, as a completion line does, unless `value` is needed for the argument.
 *
 * @throws FormatError if the result seems to be in a field that would be ignored.
 */
export function recordedResult(operation: RecordedOperation, line: number, mayBeInValue: boolean): unknown {
  const { input, output, invokedAtEvent, strayResult } = operation
  const isInValue = mayBeInValue && output === undefined && invokedAtEvent === undefined && input.input === undefined
  const result = isInValue ? (input.value ?? undefined) : output
  if (strayResult === undefined || (result !== undefined && result !== null)) return result
  throw new FormatError(
    operation.strayResultLine ?? line,
    `the result of this operation seems to be in "${strayResult}". Rename that field to "output"`,
  )
}

/** Whether the read results of transactions are in `value`. That is assumed if no operation has a separate result. */
export function hasResultsInValues(operations: readonly RecordedOperation[]): boolean {
  return operations.every(({ output, strayResult }) => output === undefined && strayResult === undefined)
}
