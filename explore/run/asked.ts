import type { Verdict } from '../../checks/verdict.ts'
import { isPromise, neverAsync } from '../../sim/machine/promise.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { userFrame } from '../../sim/process/user-frame.ts'

/** A failed property and its error message. */
export interface Wrong {
  readonly property: string
  readonly wrong: string
  /** The location in user code that threw, if the stack trace has one. */
  readonly thrownAt?: string | undefined
}

/** Converts an error thrown by a property into a violation. Usage errors are rethrown. */
export function thrownBy(property: string, error: unknown): Wrong {
  if (error instanceof UsageError) throw error
  // Compare by name, because a project may have its own copy of the checkers.
  if (error instanceof Error && error.name === 'ModelError')
    throw new UsageError('async-code', `the property "${property}": ${error.message}`)
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  return { property, wrong: `the property itself threw ${message}`, thrownAt: userFrame(error) }
}

/** Validates the error message that a property returned. Throws if it is not a string. */
export function sentenceOf(property: string, answer: unknown): string {
  if (typeof answer === 'string') return answer
  throw noAnswer(property, answer, 'an error message, or undefined if the property holds')
}

/** Validates the verdict that a history property returned. */
export function verdictFrom(property: string, answer: unknown): Verdict {
  if (typeof answer === 'object' && answer !== null && 'verdict' in answer) {
    const given = answer as Verdict
    if (given.verdict === 'ok') return given
    if (given.verdict === 'unknown' && typeof given.reason === 'string') return given
    if (given.verdict === 'violated' && given.violations?.length > 0) return given
    throw new UsageError(
      'bad-property',
      `the property "${property}" returned an invalid verdict (${String(given.verdict)}). Return "ok", "unknown" with a reason, or "violated" with at least one violation.`,
    )
  }
  throw noAnswer(property, answer, '{ summary, operations } for a violation, or undefined')
}

/** The error for a property that returned a value of the wrong type. */
export function noAnswer(property: string, answer: unknown, wanted: string): UsageError {
  const subject = `the property "${property}"`
  if (isPromise(answer)) return neverAsync(answer, subject, 'properties')
  return new UsageError('bad-property', `${subject} returned ${String(answer)}; it must return ${wanted}`)
}

/** Appends the source location, if any, to a message. */
export function withPlace(sentence: string, thrownAt: string | undefined): string {
  return thrownAt === undefined ? sentence : `${sentence}, at ${thrownAt}`
}
