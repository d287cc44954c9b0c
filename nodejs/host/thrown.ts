import { basename } from 'node:path'
import { inspect, stripVTControlCharacters } from 'node:util'
import { withoutNames } from '../../explore/run/fingerprint.ts'
import type { CodeSite, Crash } from '../../sim/machine/kernel.ts'
import { isPackageFrame, parseStack, siteText, type StackFrame } from '../../sim/process/stack.ts'
import type { Place } from '../helpers/place.ts'
import { awaitersOf } from './call-sites.ts'
import { requestOf } from './failed-requests.ts'
import { placeOf, shownPath } from './source-files.ts'
import type { Origin } from './source-lines.ts'
import { stacksOf, withRealPaths } from './stacks.ts'

const MAX_CAUSES = 5
const MAX_MESSAGE_LENGTH = 2000
const MAX_BLOCK_LENGTH = 16_000
/** The number of frames that identify a failure. One is too few: an assertion helper always fails at the same line. */
const PLACE_DEPTH = 3

/** What is known about an error. Its frames have the paths of this host. */
export interface Thrown {
  readonly name: string
  readonly heading: string
  readonly frames: readonly StackFrame[]
  readonly causes: readonly Thrown[]
  /** For an error of `fetch`: the method and the path, without ids. */
  readonly request?: string | undefined
  /** Set if an emitter threw the error because it had no `error` listener. */
  readonly emitted?: { readonly by: string; readonly frames: readonly StackFrame[] } | undefined
}

/** Call this during the program's turn: V8 formats a stack when it is first read, and only then do source maps apply. */
export function examine(value: unknown, place: Place, seen = new Set<unknown>()): Thrown {
  seen.add(value)
  const error = Object(value) as Record<PropertyKey, unknown>
  const read = (key: PropertyKey): unknown => {
    try {
      return typeof key === 'symbol' ? (error[key] as () => string)() : error[key]
    } catch {
      // A getter that throws must not replace the error that is being reported.
      return undefined
    }
  }
  const [name = 'Error', message, code, stack = ''] = ['name', 'message', 'code', 'stack']
    .map(read)
    .map((field) => (typeof field === 'string' ? field : undefined))
  const framesOf = (text: string): readonly StackFrame[] => parseStack(withRealPaths(text, place))
  const enhancer = Object.getOwnPropertySymbols(error).find((key) => key.description === 'kEnhanceStackBeforeInspector')
  const [, by, emittedAt] = /\nEmitted 'error' event(.*) at:\n([^]*)/.exec(String(enhancer && read(enhancer))) ?? []
  const heading =
    message === undefined
      ? inspect(value, { customInspect: false })
      : `${name}: ${message}${code === undefined || message.includes(code) ? '' : ` (code ${code})`}`
  const causes: Thrown[] = []
  for (const cause of [read('cause'), name === 'AggregateError' ? read('errors') : []].flat())
    if (cause !== undefined && !seen.has(cause) && seen.size <= MAX_CAUSES) causes.push(examine(cause, place, seen))
  // A message may quote the stack of another error.
  const ownStack = message?.includes('\n') === true ? stack.replace(message, '') : stack
  return {
    name,
    heading: shortened(stripVTControlCharacters(heading), MAX_MESSAGE_LENGTH),
    frames: framesOf(ownStack + stacksOf(place)('', awaitersOf(error))),
    causes,
    request: requestOf(error),
    emitted:
      by === undefined ? undefined : { by: by.replace(/Simulated| instance$/g, ''), frames: framesOf(emittedAt!) },
  }
}

/** The frames that identify a failure in the user's code. Empty if the stack has none. */
export function userFrames(frames: readonly StackFrame[]): readonly StackFrame[] {
  return frames
    .filter((frame) => !isPackageFrame(frame))
    .filter((frame, index) => index === 0 || !frame.isAsync)
    .slice(0, PLACE_DEPTH)
}

/** A message without its values, which differ between seeds and change while a failure is shrunk. */
export function withoutValues(message: string): string {
  return withoutNames(message.replaceAll(/'[^']*'|"[^"]*"|[[{].*[\]}]/g, '·'))
}

/** Lines as one entry of `Violation.because`, which reports show verbatim. */
export function verbatim(lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`${shortened(lines.join('\n'), MAX_BLOCK_LENGTH)}\n`]
}

export function causeLines({ causes }: Thrown, place: Place): readonly string[] {
  return causes.flatMap((cause) => [
    `Caused by: ${cause.heading}`,
    ...stackLines(cause.frames, place),
    ...causeLines(cause, place),
  ])
}

export function stackLines(frames: readonly (CodeSite & { readonly isAsync?: boolean })[], place: Place): string[] {
  return frames
    .map(
      (frame) =>
        `  at ${frame.isAsync === true ? 'async ' : ''}${siteText({ ...frame, name: frame.name.replace(/^Simulated(?=Socket|Server)/, ''), file: shownPath(frame.file, place) })}`,
    )
    .filter((line, index, all) => line !== all[index - 1])
}

/** How an uncaught error ended a program. */
export interface Uncaught {
  readonly thrown: Thrown
  readonly isRejection: boolean
  /** In a traced run: what led to the rejected promise, or to the callback that threw. */
  readonly origin: Origin | undefined
}

/** Describes the crash of the program whose main module is `file`. */
export function crashOf({ thrown, isRejection, origin }: Uncaught, place: Place, file: string): Crash {
  const { heading, frames, emitted, request } = thrown
  const kind = isRejection
    ? 'an unhandled promise rejection'
    : emitted === undefined
      ? 'an uncaught exception'
      : `an 'error' event${emitted.by} that had no listener`
  const section = (title: string, sites: readonly CodeSite[] = []): readonly string[] =>
    sites.length === 0 ? [] : [title, ...stackLines(sites, place)]
  const lines = [
    heading,
    ...stackLines(frames, place),
    ...causeLines(thrown, place),
    ...section('The event was emitted:', emitted?.frames),
    ...section(
      isRejection ? 'The promise that nothing handled was created:' : 'This code was scheduled:',
      origin?.stack,
    ),
    ...section('It was handling a socket that was opened:', isRejection ? [] : origin?.socketStack),
  ]
  const crash = {
    place: crashPlace(thrown, basename(file)),
    because: [`The process crashed on ${kind}.`, ...verbatim(lines)],
  }
  const isPlaced = request === undefined || userFrames(frames).length > 0
  return isPlaced ? crash : { ...crash, kind: `${request} fails` }
}

/** Identifies a crash for its fingerprint. It uses no trace data, because a sweep and a replay must agree. */
function crashPlace({ heading, frames, emitted }: Thrown, program: string): string {
  // Ignore the message, because one missing listener or `await` lets through many different errors.
  if (emitted !== undefined) return placeOf(program + emitted.by, emitted.frames.slice(0, 1))
  if (userFrames(frames).length > 0) return placeOf('', userFrames(frames))
  if (frames.at(-1)?.isAsync === true) return placeOf(program, frames.slice(-1))
  // A driver creates all its errors at one line, so only the message can tell them apart.
  return placeOf(program + withoutValues(heading.split('\n')[0]!), frames.slice(0, 1))
}

function shortened(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength)}... (truncated)` : text
}
