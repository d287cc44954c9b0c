import { inspect, stripVTControlCharacters } from 'node:util'
import { withoutNames } from '../../explore/run/fingerprint.ts'
import { framesUnderTest } from '../../sim/process/user-frame.ts'
import { messageOf } from '../../nodejs/client-errors.ts'
import { withRealPaths } from '../../nodejs/host/stacks.ts'
import type { Place } from '../../nodejs/helpers/place.ts'
import type { Violation } from '../../checks/verdict.ts'
import { mapTestStack } from './source-maps.ts'
import { positionOf, type StackFrame } from '../../sim/process/stack.ts'
import { placeOf, shownPath } from '../../nodejs/host/source-files.ts'
import { causeLines, examine, stackLines, userFrames, verbatim, withoutValues } from '../../nodejs/host/thrown.ts'

export type ScriptFailure = Omit<Violation, 'atMs' | 'atEvent' | 'operations'>

export const BODY_PROPERTY = 'the test body'

const MAX_LINES = 100
const OUTPUT_LINES = 30

const stalls = new WeakMap<object, Error>()

interface Thrown extends Partial<Error> {
  readonly expected?: unknown
  readonly actual?: unknown
  readonly operator?: unknown
}

/** Describes what the body threw, whichever assertion library or realm it came from. */
export function thrownFailure(thrown: unknown, place: Place): ScriptFailure {
  const error = Object(thrown) as Thrown
  const text =
    typeof error.message === 'string'
      ? `${error.name ?? 'Error'}: ${messageOf(error)}`
      : `${inspect(thrown)} was thrown`
  const [summary = '', ...rest] = stripVTControlCharacters(text).trim().split('\n')
  const details = rest.slice(rest.findIndex((line) => line.trim() !== ''))
  const framesOf = ({ stack = '', message = '' }: Thrown): readonly StackFrame[] =>
    // A message may quote the stack of another error.
    framesUnderTest(mapTestStack(withRealPaths(String(stack).replace(rest.length > 0 ? message : '', ''), place)))
  const frames = framesOf(error)
  const own = userFrames(userFrames(frames).length > 0 ? frames : framesOf(stalls.get(error) ?? {}))
  const source = own[0] ?? frames[0]
  // A message of several lines shows both values already.
  const hasValues = details.length === 0 && isEquality(error)
  return {
    property: BODY_PROPERTY,
    shape: withoutValues(summary),
    ...(own.length > 0 && { place: placeOf(String(error.name), own) }),
    ...(stalls.has(error) && { isStall: true }),
    summary,
    because: [
      ...verbatim(
        stackLines(
          own.filter(({ file, line }) => file !== source!.file || line !== source!.line),
          place,
        ),
      ),
      ...verbatim(details.length > MAX_LINES ? [...details.slice(0, MAX_LINES), '...'] : details),
      ...verbatim(causeLines(examine(thrown, place), place)),
    ],
    source: source && positionOf({ ...source, file: shownPath(source.file, place) }),
    ...(hasValues && { expected: inspect(error.expected, { depth: 5 }), actual: inspect(error.actual, { depth: 5 }) }),
  }
}

/** Marks the error with which a wait has timed out. `call` was created where the body began to wait. */
export function stalled(error: unknown, call: Error): unknown {
  stalls.set(Object(error) as object, call)
  return error
}

/**
 * Whether the error is from an equality assertion. In others, such as "less than", `expected` is not the right value.
 */
function isEquality({ operator, message = '' }: Thrown): boolean {
  const isOther = / (?:not|least|most|above|below|less|greater|close|include|contain) /.test(message)
  return !isOther && (/^(?:deep|strict)\w*Equal$/.test(String(operator)) || / to match object /.test(message))
}

/** `isActive`: the body has a timer or an open socket. */
export function unfinishedFailure(elapsedMs: number, pending: readonly string[], isActive: boolean): ScriptFailure {
  return {
    property: BODY_PROPERTY,
    shape: 'never finishes',
    isStall: true,
    summary: `the body did not finish within ${Math.round(elapsedMs / 1000)} s of virtual time`,
    because: [
      ...(pending.length === 0 ? [] : [`It is still in ${pending.join(', ')}.`]),
      isActive || pending.length > 0
        ? 'If the body needs longer, raise "timeLimit".'
        : 'Nothing can wake the body: no timer or request keeps it running. Look for promises that wait for each other.',
      'A promise from outside the simulation, such as import(), never settles here: await it before simulation().',
    ],
  }
}

/** A failure for a mistake in the test itself: its body returned without testing what it was meant to. */
export function mistake(summary: string): ScriptFailure {
  return { property: BODY_PROPERTY, shape: withoutNames(summary), summary, because: [] }
}

/** The end of a service's output, without stack frames and without the repetitions of a crash loop. */
export function lastOutput(node: string, output: readonly string[]): readonly string[] {
  const distinct = new Map<string, string>()
  for (const line of output.map((text) => stripVTControlCharacters(text))) {
    const key = line.replaceAll(/\d{10,}|\d\d?:\d\d:[\d.]+/g, '')
    distinct.delete(key)
    if (!/^\s+at /.test(line)) distinct.set(key, line)
  }
  const lines = [...distinct.values()]
  // An error with many properties pushes its own message out of the last lines.
  const error = lines
    .slice(0, -OUTPUT_LINES)
    .reverse()
    .find((line) => /^(?!\s).*(?:error|exception|fatal)/i.test(line))
  const shown = [...(error === undefined ? [] : [error, '...']), ...lines.slice(-OUTPUT_LINES)]
  return verbatim(shown.length === 0 ? [] : [`${node} printed:`, ...shown.map((line) => `  ${line}`)])
}
