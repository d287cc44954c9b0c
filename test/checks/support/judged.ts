import { entriesOf } from '../../../checks/linearizability/calls/entry.ts'
import type { Specialist } from '../../../checks/linearizability/specialist.ts'
import type { History } from '../../../checks/history.ts'
import type { Model } from '../../../checks/model.ts'

/**
 * Summarizes the verdict of a specialized checker: `ok` and the ids of the order, `violated` and the ids of the core,
 * or `left` if undecided. An operation that returned after the core ends is marked `open`.
 */
export function judgedBy(specialist: Specialist, model: Model, history: History): readonly (string | number)[] {
  const verdict = specialist(entriesOf(history), model)
  if (verdict === undefined) return ['left']
  if (verdict.verdict === 'ok') return ['ok', ...verdict.order().map(({ operation }) => operation.id)]
  return [
    'violated',
    ...verdict
      .core()
      .map(({ operation: { id, outcome }, returned }) =>
        returned === Infinity && outcome !== 'info' ? `${id} open` : id,
      ),
  ]
}
