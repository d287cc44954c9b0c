import { FormatError } from './lines.ts'
import type { RecordedOperation, Recording } from './recording.ts'

/** Collects operations from a file with one line each, in any order, and sorts them by time. */
export class WholeOperations {
  private readonly found: { readonly operation: Omit<RecordedOperation, 'id'>; readonly line: number }[] = []

  add(operation: Omit<RecordedOperation, 'id'>, line: number): void {
    this.found.push({ operation, line })
  }

  end(): Recording {
    const sorted = this.found.sort((left, right) => left.operation.invokedAtMs - right.operation.invokedAtMs)
    refuseOverlaps(sorted)
    return {
      operations: sorted.map(({ operation }, id) => ({ id, ...operation })),
      lines: sorted.map(({ line }) => line),
      timed: true,
    }
  }
}

/** A process may have only one pending operation, not counting those with an unknown outcome. */
function refuseOverlaps(
  sorted: readonly { readonly operation: Omit<RecordedOperation, 'id'>; readonly line: number }[],
) {
  const last = new Map<string, { readonly operation: Omit<RecordedOperation, 'id'>; readonly line: number }>()
  for (const item of sorted) {
    const { process, invokedAtMs } = item.operation
    const before = last.get(process)
    if (before !== undefined && before.operation.outcome !== 'info' && before.operation.returnedAtMs > invokedAtMs) {
      throw new FormatError(
        item.line,
        `process ${process} still has a pending operation from line ${before.line}. Record concurrent operations under different processes`,
      )
    }
    last.set(process, item)
  }
}
