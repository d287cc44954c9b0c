import type { Place } from '../modules/place.ts'
import { withRealPaths } from './stacks.ts'
import { isPackageFrame, parseStack, positionOf } from '../../sim/process/stack.ts'

/** What a program has asked of the world. */
interface Call {
  readonly node: string
  /** The line of the program, where one can be found. */
  readonly place: string | undefined
  readonly what: string
}

/** Of the run under way, where they are wanted. */
let calls: Call[] | undefined

/** So much of a call is shown. */
const MOST_TEXT = 100

/**
 * Does a run twice, and tells in words which call of a program was the first to be another one the second time. Undefined
 * where there is none.
 */
export function firstDifferentCall(run: () => unknown): string | undefined {
  const [first, second] = [callsOf(run), callsOf(run)]
  const index = first.findIndex(({ node, what }, at) => node !== second[at]?.node || what !== second[at].what)
  const call = first[index]
  if (call === undefined) return undefined
  const then = second[index]
  const where = call.place === undefined ? '' : ` at ${call.place}`
  const other =
    then === undefined ? 'nothing' : then.node === call.node ? short(call.what, then.what) : `a call of ${then.node}`
  return `the first call that differed is that of ${call.node}${where}: ${short(then?.what ?? '', call.what)}, then ${other}`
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

/** The second text, from a little before the place where the two part. */
function short(one: string, text: string): string {
  let same = 0
  while (same < text.length && text[same] === one[same]) same++
  const from = same < (MOST_TEXT * 3) / 4 ? 0 : same - MOST_TEXT / 4
  const part = text.slice(from, from + MOST_TEXT)
  return `${from > 0 ? '…' : ''}${part}${from + part.length < text.length ? '…' : ''}`
}

/** The context of a program, whose calls are recorded where somebody wants them. */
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
          calls?.push({ node, place: lineOf(place), what: `${full}(${items.map(written).join(', ')})` })
          return Reflect.apply(value, target, items) as unknown
        })
      else return value
      return known.get(name)
    },
  })
}

/** What has calls of its own. */
const PARTS = new Set(['disk', 'history', 'kernel'])

function written(item: unknown): string {
  if (item instanceof Uint8Array) return JSON.stringify(Buffer.from(item).toString('latin1'))
  return item instanceof Error ? String(item) : JSON.stringify(item)
}

/** Where the program is: in its own code, or else in that of its packages. */
function lineOf(place: Place): string | undefined {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 100
  const { stack = '' } = new Error('here')
  Error.stackTraceLimit = stackTraceLimit
  const frames = parseStack(withRealPaths(stack, place))
  const frame = frames.find((one) => !isPackageFrame(one)) ?? frames[0]
  return frame && positionOf(frame)
}
