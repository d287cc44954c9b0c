import type { Entry } from './entry.ts'
import type { CollectionView, Model, RegisterView } from '../../model.ts'
import { samePlain } from '../../plain.ts'

/**
 * If all operations concern one value of a set, models it as a boolean register. That gives much smaller
 * counterexamples, because everything before the last certain write can be dropped.
 *
 * @returns the original model if this does not apply.
 */
export function asRegister<Input, Output>(
  model: Model<any, Input, Output>,
  entries: readonly Entry<Input, Output>[],
): Model<any, Input, Output> {
  const { collection } = model
  if (collection?.kind !== 'set') return model
  const isOne = (other: CollectionView | undefined) => other !== undefined && isOfValue(other, entries, collection.view)
  if (!entries.every(({ input, output }) => isOne(collection.view(input, output)))) return model
  const register = (input: Input, output: Output | undefined) => registerView(collection.view(input, output)!)
  const { name, step, describe } = model
  return { name, init: () => false, step, describe, register }
}

/**
 * Models a string that is never appended to as a register, even if its values overlap.
 *
 * @returns the original model if this does not apply.
 */
export function asWholeTexts<Input, Output>(
  model: Model<any, Input, Output>,
  entries: readonly Entry<Input, Output>[],
): Model<any, Input, Output> {
  const { text, name, init, step, describe } = model
  if (text === undefined) return model
  const isWhole = ({ input, output }: Entry<Input, Output>) => {
    const view = text(input, output)
    return view !== undefined && view.does !== 'append'
  }
  if (!entries.every(isWhole)) return model
  const register = (input: Input, output: Output | undefined): RegisterView => {
    const view = text(input, output)
    return view?.does === 'get' ? { found: view.text } : { wrote: view?.text }
  }
  return { name, init, step, describe, register }
}

function isOfValue<Input, Output>(
  view: CollectionView,
  [first]: readonly Entry<Input, Output>[],
  viewOf: (input: Input, output: Output | undefined) => CollectionView | undefined,
): boolean {
  const one = viewOf(first!.input, first!.output)
  return one !== undefined && 'value' in one && 'value' in view && samePlain(one.value, view.value)
}

/** Models an operation on one set element as an access to a boolean membership register. */
export function registerView(view: CollectionView): RegisterView {
  switch (view.does) {
    case 'insert':
      return changes(view.wasIn, true)
    case 'remove':
      return changes(view.wasIn, false)
    case 'look up':
      return view.isIn === undefined ? {} : { found: view.isIn }
    default:
      return {}
  }
}

/** An insert or remove that was redundant is only a read. */
function changes(found: boolean | undefined, to: boolean): RegisterView {
  if (found === undefined) return { wrote: to }
  return found === to ? { found } : { found, wrote: to }
}
