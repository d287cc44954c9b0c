import { hasAnswer } from './history.ts'
import type { History, Operation } from './history.ts'
import type { Model } from './model.ts'
import { canonical, inWords, samePlain } from './plain.ts'
import type { Verdict } from './verdict.ts'

/** The maximum number of initial states to try. */
const MAX_STATES = 16

/** Returns a copy of a model with a different initial state. */
export function startingAs<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
): Model<State, Input, Output> {
  // The `collection` and `text` views assume an empty start, so drop them, unless the state is the text itself.
  const { text, collection: _collection, ...rest } = model
  const ofText = text !== undefined && typeof state === 'string' ? { text } : {}
  return { ...(model.register === undefined ? rest : model), ...ofText, init: () => state }
}

/** The verdict of a history that is valid from a guessed state. The read that suggests the state may itself be wrong. */
export function validOnlyFrom(initial: unknown, steps: number): Extract<Verdict, { verdict: 'unknown' }> {
  const reason =
    `the history is valid only if its initial state was ${inWords(initial)}, which is a guess from its first results. ` +
    'If that state is right, pass it as --initial. Otherwise one of those results is wrong'
  return { verdict: 'unknown', steps, reason, initial }
}

/**
 * Candidate initial states: those observed by operations that began before any update had returned. States that a
 * failed write could have produced are excluded.
 */
export function initialStatesOf<Input, Output>(
  history: History<Input, Output>,
  model: Model<any, Input, Output>,
): unknown[] {
  const firstChanges = new Map<string | undefined, number>()
  // An operation without a key affects all keys.
  const isOne = history.some(({ input }) => model.key?.(input) === undefined)
  const keyOf = ({ input }: Operation<Input, Output>) => (isOne ? undefined : model.key?.(input))
  for (const operation of history) {
    const { input, output, outcome, returnedAtMs } = operation
    if (outcome !== 'ok' || model.readOnly?.(input, output) === true || isTake(operation, model)) continue
    const key = keyOf(operation)
    firstChanges.set(key, Math.min(returnedAtMs, firstChanges.get(key) ?? Infinity))
  }
  const states = new Map<string, unknown>()
  const members: unknown[] = []
  for (const operation of history) {
    if (!hasAnswer(operation) || operation.invokedAtMs > (firstChanges.get(keyOf(operation)) ?? Infinity)) continue
    const seen = stateSeenBy(operation, model)
    if (seen === undefined || mayBeOfFailure(operation, seen, history, model)) continue
    states.set(canonical(seen), seen)
    if (Array.isArray(seen)) members.push(...seen)
  }
  if (model.collection !== undefined && members.length > 0) {
    const all = [...new Map(members.map((member) => [canonical(member), member])).values()]
    if (model.collection.kind === 'stack') all.reverse()
    states.set(canonical(all), all)
  }
  states.delete(canonical(model.init()))
  return [...states.values()].slice(0, MAX_STATES)
}

function isTake<Input, Output>({ input, output }: Operation<Input, Output>, { collection }: Model<any, Input, Output>) {
  return collection !== undefined && collection.kind !== 'set' && collection.view(input, output)?.does === 'take'
}

/** The state that an operation observed, if its result reveals all of it. */
function stateSeenBy<Input, Output>(
  { input, output = null as Output }: Operation<Input, Output>,
  { register, text, sum, collection, holder }: Model<any, Input, Output>,
): unknown {
  if (register !== undefined) return register(input, output).found
  if (holder !== undefined) return holder(input, output)
  if (text !== undefined) {
    const view = text(input, output)
    return view?.does === 'get' ? view.text : undefined
  }
  if (sum !== undefined) {
    const view = sum(input, output)
    return typeof view?.found === 'number' ? view.found - view.added : undefined
  }
  const view = collection?.view(input, output)
  if (view?.does === 'read all') return view.values
  if (view?.does === 'take') return [view.value]
  const isMember = view?.does === 'look up' ? view.isIn : view !== undefined && 'wasIn' in view && view.wasIn
  return isMember === true && view !== undefined && 'value' in view ? [view.value] : undefined
}

function mayBeOfFailure<Input, Output>(
  observer: Operation<Input, Output>,
  seen: unknown,
  history: History<Input, Output>,
  model: Model<any, Input, Output>,
): boolean {
  return history.some(
    ({ input, outcome, observed, invokedAtMs }) =>
      outcome === 'fail' &&
      observed !== true &&
      invokedAtMs < observer.returnedAtMs &&
      model.key?.(input) === model.key?.(observer.input) &&
      samePlain(model.step(model.init(), input, undefined), seen),
  )
}
