import { hasAnswer } from '../../../checks/history.ts'
import type { History, Operation } from '../../../checks/history.ts'
import type { Model } from '../../../checks/model.ts'

/** The state per key. A missing key is in its initial state. */
type States = ReadonlyMap<string | undefined, unknown>

function after(states: States, operation: Operation, model: Model): States | undefined {
  const key = model.key?.(operation.input)
  const output: unknown = hasAnswer(operation) ? (operation.output ?? null) : undefined
  const state: unknown = model.step(states.has(key) ? states.get(key) : model.init(), operation.input, output)
  return state === undefined ? undefined : new Map([...states, [key, state]])
}

/** Process order: earlier completed operations of the same process must come first. */
function mayComeNext(operation: Operation, rest: readonly Operation[]): boolean {
  return rest.every(
    (other) => other.process !== operation.process || other.id >= operation.id || other.outcome === 'info',
  )
}

/** Brute force: whether the model accepts some interleaving that respects process order. */
export function hasInterleaving(history: History, model: Model): boolean {
  const extend = (rest: readonly Operation[], states: States): boolean =>
    rest.every(({ outcome }) => outcome === 'info') ||
    rest.some((operation) => {
      const next = mayComeNext(operation, rest) ? after(states, operation, model) : undefined
      return (
        next !== undefined &&
        extend(
          rest.filter((other) => other !== operation),
          next,
        )
      )
    })
  return extend(
    history.filter((operation) => operation.outcome === 'info' || hasAnswer(operation)),
    new Map(),
  )
}

/** Whether the ids in `order` cover all completed operations, respect process order and satisfy the model. */
export function replays(history: History, model: Model, order: readonly number[]): boolean {
  let states: States | undefined = new Map()
  let rest = history.filter(({ outcome }) => outcome !== 'fail')
  for (const id of order) {
    const operation = rest.find((other) => other.id === id)
    if (operation === undefined || !mayComeNext(operation, rest)) return false
    states = after(states, operation, model)
    if (states === undefined) return false
    rest = rest.filter((other) => other !== operation)
  }
  return rest.every(({ outcome }) => outcome === 'info')
}
