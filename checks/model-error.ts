import type { Call, Model } from './model.ts'

/** Thrown when a model is invalid. The message names the function at fault. */
export class ModelError extends Error {
  readonly code = 'BAD_MODEL'

  constructor(message: string) {
    super(message)
    this.name = 'ModelError'
  }
}

/** Throws if the value is not a model, since JavaScript callers have no type checking. */
export function assertModel(model: unknown): void {
  const { init, step } = Object(model) as Partial<Model>
  if (typeof init === 'function' && typeof step === 'function') return
  const found = typeof model === 'function' ? `the function ${model.name}` : JSON.stringify(model)
  throw new ModelError(`linearizable expects a model with init and step, such as casRegister, but received ${found}`)
}

/** Throws if a model function returns a promise, which would be mistaken for a state or for `true`. */
export function refuseAsync(model: Model, { input, output }: Call<any, any>): void {
  const { name, init, step, key, readOnly } = model
  const state: unknown = notPromised(init(), name, 'init')
  notPromised(key?.(input), name, 'key')
  notPromised(step(state, input, output), name, 'step')
  notPromised(readOnly?.(input, output), name, 'readOnly')
}

function notPromised<Answer>(answer: Answer, model: string, method: string): Answer {
  if (typeof answer !== 'object' || answer === null || !('then' in answer)) return answer
  const { then } = answer
  if (typeof then !== 'function') return answer
  // An unhandled rejection would end the process before this error is shown.
  then.call(
    answer,
    () => {},
    () => {},
  )
  throw new ModelError(`${method} of the model ${model} returned a promise: models must not be async`)
}
