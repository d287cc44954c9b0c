import type { Place } from '../helpers/place.ts'
import { withRealPaths } from './stacks.ts'
import { isPackageFrame, parseStack, positionOf } from '../../sim/process/stack.ts'

/** A call from a program to the simulator. */
interface Call {
  readonly node: string
  /** The source location of the call, if known. */
  readonly place: string | undefined
  readonly what: string
}

/** The calls of the current run. Undefined unless they are being recorded. */
let calls: Call[] | undefined

/** The maximum number of characters shown for a call. */
const MAX_TEXT = 100

/**
 * Executes a run twice and describes the first call that differs. Returns undefined if none does.
 *
 * @param mask hides the secrets of a call. It comes before the excerpt, which could cut one in two.
 */
export function firstDifferentCall(run: () => unknown, mask: (text: string) => string): string | undefined {
  const [first, second] = [callsOf(run), callsOf(run)]
  const index = first.findIndex(({ node, what }, at) => node !== second[at]?.node || what !== second[at].what)
  const call = first[index]
  if (call === undefined) return undefined
  const then = second[index]
  const where = call.place === undefined ? '' : ` at ${call.place}`
  const [what, thenWhat] = [mask(call.what), mask(then?.what ?? '')]
  const other =
    then === undefined ? 'nothing' : then.node === call.node ? excerpt(what, thenWhat) : `a call of ${then.node}`
  return `the first call that differed is that of ${call.node}${where}: ${excerpt(thenWhat, what)}, then ${other}`
}

function callsOf(run: () => unknown): readonly Call[] {
  const made: Call[] = []
  calls = made
  try {
    run()
  } finally {
    calls = undefined
  }
  return made
}

/** Returns an excerpt of `text` that starts shortly before its first difference from `one`. */
function excerpt(one: string, text: string): string {
  let same = 0
  while (same < text.length && text[same] === one[same]) same++
  const from = same < (MAX_TEXT * 3) / 4 ? 0 : same - MAX_TEXT / 4
  const part = text.slice(from, from + MAX_TEXT)
  return `${from > 0 ? '…' : ''}${part}${from + part.length < text.length ? '…' : ''}`
}

/** Wraps a program's context to record its calls, if recording is on. */
export function recorded<Context extends { readonly self: string }>(context: Context, place: Place): Context {
  return calls === undefined ? context : record(context, '', context.self, place)
}

function record<Target extends object>(target: Target, path: string, node: string, place: Place): Target {
  const known = new Map<PropertyKey, unknown>()
  return new Proxy(target, {
    get: (_target, name) => {
      if (known.has(name)) return known.get(name)
      const value = Reflect.get(target, name, target) as unknown
      const full = `${path}${String(name)}`
      if (PARTS.has(full)) known.set(name, record(value as object, `${full}.`, node, place))
      else if (typeof value === 'function')
        known.set(name, (...items: unknown[]) => {
          calls?.push({ node, place: lineOf(place), what: `${full}(${items.map(formatArgument).join(', ')})` })
          return Reflect.apply(value, target, items) as unknown
        })
      else return value
      return known.get(name)
    },
  })
}

/** Members of the context whose methods are recorded too. */
const PARTS = new Set(['disk', 'history', 'kernel'])

function formatArgument(item: unknown): string {
  if (item instanceof Uint8Array) return JSON.stringify(Buffer.from(item).toString('latin1'))
  return item instanceof Error ? String(item) : JSON.stringify(item)
}

/** The current source location, preferring the program's own code to that of its packages. */
function lineOf(place: Place): string | undefined {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 100
  const { stack = '' } = new Error('here')
  Error.stackTraceLimit = stackTraceLimit
  const frames = parseStack(withRealPaths(stack, place))
  const frame = frames.find((one) => !isPackageFrame(one)) ?? frames[0]
  return frame && positionOf(frame)
}
