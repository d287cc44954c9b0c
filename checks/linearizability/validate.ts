import { entriesOf } from './calls/entry.ts'
import type { Entry } from './calls/entry.ts'
import type { History } from '../history.ts'
import type { Model } from '../model.ts'
import { asObserved } from '../observed.ts'
import type { Order } from '../verdict.ts'

/**
 * Independently verifies the orders of an `ok` verdict. Completed operations must appear once, those with unknown
 * outcomes at most once, real-time order must be respected, and the model must accept every result.
 *
 * @returns A description of the first problem, or undefined if the orders are valid.
 */
export function validate<Input, Output>(
  history: History<Input, Output>,
  model: Model<any, Input, Output>,
  orders: readonly Order[],
): string | undefined {
  const prepared = asObserved(history, model)
  return replayed(entriesOf(prepared.history), prepared.model, orders)
}

function replayed<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
  orders: readonly Order[],
): string | undefined {
  const missing = new Map(entries.map((entry) => [entry.operation.id, entry]))
  for (const { key, order } of orders) {
    let state = model.init()
    let latest = -1
    for (const id of order) {
      const entry = missing.get(id)
      if (!entry) return `operation ${id} appears twice or cannot take effect`
      missing.delete(id)
      if (key !== undefined && model.key?.(entry.input) !== key)
        return `operation ${id} does not belong to the key ${key}`
      if (entry.returned < latest) return `operation ${id} is ordered after an operation that began after it returned`
      latest = Math.max(latest, entry.invoked)
      const after = model.step(state, entry.input, entry.output)
      if (after === undefined) return `the model does not accept operation ${id} at its position`
      state = after
    }
  }
  for (const [id, { returned }] of missing)
    if (returned !== Infinity) return `operation ${id} is missing from the orders`
  return undefined
}
