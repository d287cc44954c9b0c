/** Finds the lines of the application that have led to the running code. */
import { createHook, executionAsyncResource } from 'node:async_hooks'
import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { fileURLToPath } from 'node:url'
import { findDataLibrary } from '../results/data-libraries.ts'
import type { Frame } from './protocol.ts'
import { isInTrial, state } from './state.ts'

/**
 * The most stack frames that are examined. An ORM puts a few dozen frames, and as many promises, between the
 * application and the socket. Compiled to ES5, each async call takes seven.
 */
const MAX_FRAMES = 150
const MAX_HOPS = 80
/** Reaches the caller of a timer function from within an async hook. */
const NEAR_FRAMES = 12
/** Prisma copies its runtime into the project. */
const PACKAGE_FILE = /[\\/]node_modules[\\/]|[\\/]runtime[\\/](?:client|library|wasm[\w-]*)\.[cm]?js$/
/** Mongoose runs its hooks with this package. */
const HOOK_RUNNER = /[\\/]node_modules[\\/]kareem[\\/]/
/** The application's own `then` of a query, as for logging, only sends what another line has built. */
const THEN_FRAME = /^\s+at (?:\S*\.)?then \(|\[as then\] \(/
const AGENT_FILE = fileURLToPath(import.meta.url)

interface Trace {
  readonly error: Error
  readonly parent: Trace | undefined
}

const traces = new WeakMap<object, Trace>()
const tracer = createHook({
  init: (_id, _type, _trigger, resource) => {
    if (isInTrial()) traces.set(resource, currentTrace())
  },
})
let isTracing = false

/** This takes a stack for every promise, so it is on only while a finding is confirmed. */
export function traceLines(isOn: boolean): void {
  isTracing = isOn
  if (isOn) tracer.enable()
  else tracer.disable()
}

export function isOwnFile(file: string): boolean {
  return isAbsolute(file) && file !== AGENT_FILE && !PACKAGE_FILE.test(file)
}

function pathOf(location: string): string {
  return location.startsWith('file:') ? fileURLToPath(location) : location
}

/** An error of the tests' own realm gets the runner's source maps. */
export function stackHolder(): Error {
  const { Error: RealmError } = state.realm
  const { stackTraceLimit } = RealmError
  RealmError.stackTraceLimit = MAX_FRAMES
  const error = new RealmError()
  RealmError.stackTraceLimit = stackTraceLimit
  return error
}

function currentTrace(): Trace {
  return { error: stackHolder(), parent: traces.get(executionAsyncResource()) }
}

export function ownFramesOf(error: unknown): Frame[] {
  const lines = String((error as Error | undefined)?.stack).matchAll(/^\s+at (?:.*? \(|async )?(.+):(\d+):\d+\)?$/gm)
  // The source map of a package, such as TypeORM's, can name files outside it that do not exist.
  return Array.from(lines, ([, file, line]) => ({ file: pathOf(file!), line: Number(line) })).filter(
    ({ file }) => isOwnFile(file) && existsSync(file),
  )
}

/** Innermost first. Undefined unless lines are being traced. */
export function tracedFrames(): readonly Frame[] | undefined {
  let trace = isTracing ? currentTrace() : undefined
  let library: Frame['library']
  let hookFrames: readonly Frame[] | undefined
  let wrapperFrames: readonly Frame[] | undefined
  for (let hops = 0; trace !== undefined && hops < MAX_HOPS; trace = trace.parent, hops++) {
    const lines = String(trace.error.stack).split('\n')
    const ownAt = lines.findIndex((line) => ownFramesOf({ stack: line }).length > 0)
    library ??= findDataLibrary(ownAt < 0 ? lines : lines.slice(0, ownAt))
    if (ownAt < 0) continue

    const ownFrames = ownFramesOf(trace.error).map((frame) => ({ ...frame, library }))
    const frames = THEN_FRAME.test(lines[ownAt]!) ? ownFrames.slice(1) : ownFrames
    const callee = lines[ownAt - 1] ?? ''
    const caller = lines[ownAt + 1] ?? ''
    if (frames.length === 0) wrapperFrames ??= ownFrames
    // A hook that calls next() only resumes the write that another line has begun.
    else if (HOOK_RUNNER.test(callee)) hookFrames ??= frames
    else if (hookFrames === undefined) return frames
    else if (findDataLibrary([callee]) === 'mongoose' && !HOOK_RUNNER.test(caller)) return frames
  }
  return hookFrames ?? wrapperFrames
}

/** The nearest callers outside the agent, without source maps. Those of Node itself have files such as `node:timers`. */
export function nearFrames(): Frame[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  Object.assign(Error, { stackTraceLimit: NEAR_FRAMES, prepareStackTrace: (_: Error, sites: unknown) => sites })
  const sites: unknown = new Error().stack
  Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  // While another stack is being formatted, V8 returns text.
  return (Array.isArray(sites) ? (sites as NodeJS.CallSite[]) : [])
    .map((site) => ({ file: pathOf(site.getFileName() ?? ''), line: site.getLineNumber() ?? 0 }))
    .filter(({ file }) => file !== '' && file !== AGENT_FILE)
}
