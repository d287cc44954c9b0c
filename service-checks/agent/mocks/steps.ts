/** Makes a step of each call that a trial makes to a mock: reports it to the hub, and fails the one at which it aims. */
import { types } from 'node:util'
import { countWrites, send } from '../channel.ts'
import { tracedFrames } from '../frames.ts'
import type { AnyFunction, Arguments } from '../native.ts'
import type { MockCall } from '../protocol.ts'
import { idOf, origins, state } from '../state.ts'
import { listValues } from './values.ts'

type Mock = Pick<MockCall, 'step' | 'name'>

let failingStep: string | undefined

/** If the step is that of a mock, its next call returns a rejected promise. */
export function failMockAt(step: string | undefined): void {
  failingStep = step
}

export function wrapAsStep(mock: Mock, implementation: AnyFunction): AnyFunction {
  return new Proxy(implementation, {
    apply: (_target, self, parameters: Arguments) =>
      runStep(mock, parameters, () => implementation.apply(self, parameters)),
  })
}

function runStep(mock: Mock, parameters: Arguments, run: () => unknown): unknown {
  const origin = idOf(origins.getStore())
  const call = { ...mock, origin, frames: tracedFrames(), parameters: listValues(parameters) }
  const writesBefore = countWrites()
  const report = (outcome: MockCall['outcome'], value: unknown): void => {
    // A spy that calls through has steps of its own.
    if (countWrites() !== writesBefore) return
    send({ type: 'mock call', call: { ...call, outcome, result: listValues(value) } })
  }

  if (mock.step === failingStep) {
    failingStep = undefined
    report('failed by trial', undefined)
    return state.realm.Promise.reject(new state.realm.Error('connection failure (injected)'))
  }
  const result = run()
  if (!types.isPromise(result)) {
    // A function that returns nothing at once, such as a logger, cannot have waited for a provider.
    if (result !== undefined) report('returned', result)
    return result
  }
  result.then(
    (value) => report('resolved', value),
    // The application gets the same promise, and with it the error.
    () => report('rejected', undefined),
  )
  return result
}
