/** What the refuters of long counter histories share. */
import type { Entry } from '../calls/entry.ts'
import { describeCall } from '../../describe-call.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { Model, SumView } from '../../model.ts'
import { counted } from '../../plain.ts'
import type { SpecialistVerdict } from '../specialist.ts'

export interface Addition extends SumView {
  readonly entry: Entry
}

/** Undefined unless the model is a counter, and every operation adds a whole number. */
export function additionsOf(entries: readonly Entry[], { sum, init }: Model): readonly Addition[] | undefined {
  if (sum === undefined || !Number.isSafeInteger(init())) return undefined
  const additions: Addition[] = []
  for (const entry of entries) {
    const view = sum(entry.input, entry.output)
    if (view === undefined || !Number.isSafeInteger(view.added)) return undefined
    additions.push({ entry, added: view.added, found: view.found })
  }
  return additions
}

/** Every earlier addition is part of the proof, so the evidence names only the results. */
export function refutation<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  steps: number,
  evidence: () => Evidence,
): SpecialistVerdict<Input, Output> {
  return { verdict: 'violated', steps, core: () => entries, evidence }
}

export function evidenceOf(observers: readonly Entry[], because: readonly string[]): Evidence {
  const { operation: last } = observers.reduce((left, right) => (left.returned > right.returned ? left : right))
  return {
    shape: 'no possible order',
    summary: `the additions do not explain ${counted(observers.length, 'result')}`,
    because,
    operations: observers.map(({ operation }) => operation.id),
    atMs: last.returnedAtMs,
    atEvent: last.returnedAtEvent,
    blocked: last.id,
  }
}

export function nameOf({ input, output }: Entry, index: number, model: Model): string {
  return `T${index + 1} (${describeCall(model, input, output)})`
}
