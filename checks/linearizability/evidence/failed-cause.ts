import type { History, Operation } from '../../history.ts'
import type { Model } from '../../model.ts'
import { returnTime } from './sentences.ts'
import type { Violation } from '../../verdict.ts'
import { describeCall } from '../../describe-call.ts'

/**
 * Rewrites a violation that a failed operation would explain had it taken effect. Usually a timeout was recorded as a
 * definite failure.
 */
export function withFailedCause<Input, Output>(
  violation: Violation,
  history: History<Input, Output>,
  model: Model<any, Input, Output>,
): Violation {
  const [id, second] = violation.operations
  const observer = second === undefined ? history.find((operation) => operation.id === id) : undefined
  const cause = observer && history.find((operation) => isCause(operation, observer, model))
  if (observer === undefined || cause === undefined) return violation
  const describe = ({ input, output }: Operation<Input, Output>) => describeCall(model, input, output)
  return {
    ...violation,
    summary: 'an operation that was recorded as failed was seen to have taken effect',
    because: [
      `T1 (${describeCall(model, cause.input, undefined)}) is recorded as failed at ${returnTime(cause)}, so it took no effect`,
      `However T2 (${describe(observer)}) observed the effect of T1: a contradiction. If the outcome of T1 was unknown, as after a timeout, record it as info`,
    ],
    operations: [cause.id, observer.id],
  }
}

function isCause<Input, Output>(
  { input, outcome, observed, invokedAtMs }: Operation<Input, Output>,
  observer: Operation<Input, Output>,
  model: Model<any, Input, Output>,
): boolean {
  if (outcome !== 'fail' || observed === true || invokedAtMs > observer.returnedAtMs) return false
  if (model.key?.(input) !== model.key?.(observer.input)) return false
  const before = model.init()
  const after = model.step(before, input, undefined)
  const answer = observer.output ?? (null as Output)
  const isExplained = after !== undefined && model.step(after, observer.input, answer) !== undefined
  return isExplained && model.step(before, observer.input, answer) === undefined
}
