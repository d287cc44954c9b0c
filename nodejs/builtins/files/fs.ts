import real from 'node:fs'
import { promisify } from 'node:util'
import type { Program } from '../../host/program.ts'
import { type Later, runBlocking, type Work } from '../later.ts'
import { simulated } from '../refused.ts'
import { invalidType, type PathLike, pieceOf, type Time, timeMs } from './arguments.ts'
import { onContents } from './contents.ts'
import { onDescriptors } from './descriptor-calls.ts'
import { Descriptors } from './descriptors.ts'
import { unlessMissing } from './failure.ts'
import { FileSystem } from './file-system.ts'
import { onFolders } from './folder-calls.ts'
import { Dir } from './folder.ts'
import type { Promised } from './handle.ts'
import { onNames } from './names.ts'
import { promisesOf } from './promises.ts'
import type { StatsOptions } from './stats.ts'
import { streamsOf } from './streams.ts'
import { cpOf } from './trees.ts'
import { watchFileOf, watchOf } from './watch.ts'

type Call = (...items: unknown[]) => unknown
type Done = (error: unknown, ...answer: unknown[]) => void
type Start = (items: readonly unknown[], done: Done) => void

/** These call back with a count and the buffer, which `promisify` returns under these names. */
const COUNTING: Readonly<Record<string, readonly [string, string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
}
const WITH_TWO_PATHS: ReadonlySet<string> = new Set(['rename', 'link', 'symlink', 'copyFile', 'cp'])

/**
 * `node:fs` over the disk of a node. Each function is defined once, as a sequence of system calls, so its synchronous,
 * callback and promise forms have the same effect.
 */
export function fsOf(program: Program, later: Later): object {
  const files = new FileSystem(program)
  const descriptors = new Descriptors(files)
  const onOpen = onDescriptors(files, descriptors)
  const calls = { ...onOpen, ...onContents(files, descriptors, onOpen), ...onNames(files), ...onFolders(files, later) }
  const pathOf = (item: unknown): string => `'${String(descriptors.find(item as number)?.name ?? item)}'`
  const own: Record<string, Call> = {}
  const promised: Record<string, Promised> = {}
  for (const [name, call] of Object.entries({ ...calls, cp: cpOf(files, calls) })) {
    const workOf = call as (...items: unknown[]) => Work
    const pathsOf = (items: readonly unknown[]): string =>
      items
        .slice(0, WITH_TWO_PATHS.has(name) ? 2 : 1)
        .map(pathOf)
        .join(', ')
    const start: Start = (items, done) => {
      const work = workOf(...items)
      const origin = new Error('called')
      later.run(`fs.${name}(${pathsOf(items)})`, work, (error, value) => done(placed(error, origin), value))
    }
    own[`${name}Sync`] = (...items) => {
      const work = workOf(...items)
      program.ctx.kernel.choices.happened(`fs.${name}Sync(${pathsOf(items)})`)
      const mayBeMissing = name.endsWith('stat') && (items[1] as StatsOptions | undefined)?.throwIfNoEntry === false
      try {
        return runBlocking(mayBeMissing ? unlessMissing(work) : work)
      } catch (error) {
        throw placed(error, new Error('called'))
      }
    }
    own[name] = withCallback(name, start)
    promised[name] = (...items) =>
      new Promise((resolve, reject) => {
        start(items, (error, value) => (error === null ? resolve(value) : reject(error as Error)))
      })
  }
  for (const name of ['realpath', 'realpathSync']) Object.assign(own[name]!, { native: own[name] })
  const streams = streamsOf(() => module)
  const { watch, changes } = watchOf(files, later)
  const promises = simulated('fs.promises', real.promises, { ...promisesOf(promised, streams), watch: changes })
  const toSeconds = (time: Time): number => timeMs(time, program.ctx.wallClock) / 1000
  const exists = existsOf(own['access']!, own['accessSync']!)
  const openAsBlob = async (path: PathLike, options?: { readonly type?: string }): Promise<Blob> =>
    new Blob([(await promised['readFile']!(path)) as never], options)
  const module = simulated(
    'fs',
    real,
    {
      ...own,
      ...exists,
      ...streams,
      ...watchFileOf(files, later),
      watch,
      openAsBlob,
      _toUnixTimestamp: toSeconds,
      Dir,
      promises,
    },
    ['Stats', 'Dirent'],
  )
  return module
}

/** Gives the error of a system call the stack of the program's call, so that a report can show the line. */
function placed(error: unknown, origin: Error): Error {
  const failure = error as NodeJS.ErrnoException
  if (failure?.syscall !== undefined) failure.stack = String(origin.stack).replace(/^.*/, () => String(failure))
  return failure
}

function withCallback(name: string, start: Start): Call {
  const fields = COUNTING[name]
  const call = (...items: unknown[]): void => {
    while (items.length > 1 && items.at(-1) === undefined) items.pop()
    const done = (name === 'close' && items.length < 2 ? throwIfFailed : items.pop()) as Done
    if (typeof done !== 'function') throw invalidType('cb', 'of type function', done)
    const piece = name === 'read' ? pieceOf(items.slice(1), 'readSync') : undefined
    start(piece === undefined ? items : [items[0], piece], (error, value) => {
      if (fields !== undefined) done(error, value ?? 0, piece?.buffer ?? items[1])
      else if (value === undefined) done(error)
      else done(error, value)
    })
  }
  Object.defineProperty(call, 'name', { value: name })
  if (fields === undefined) return call
  const promised = async (...items: unknown[]): Promise<object> =>
    await new Promise((resolve, reject) => {
      call(...items, (error: unknown, count: number, buffer: unknown) =>
        error === null ? resolve({ [fields[0]]: count, [fields[1]]: buffer }) : reject(error as Error),
      )
    })
  return Object.defineProperty(call, promisify.custom, { value: promised })
}

function throwIfFailed(error: unknown): void {
  if (error !== null) throw error as Error
}

/** As in Node, any error means false, an invalid path included. */
function existsOf(access: Call, accessSync: Call): object {
  const existsSync = (path: PathLike): boolean => {
    try {
      accessSync(path)
      return true
    } catch {
      return false
    }
  }
  const exists = (path: PathLike, done: (isThere: boolean) => void): void => {
    if (typeof done !== 'function') throw invalidType('cb', 'of type function', done)
    try {
      access(path, (error: unknown) => done(error === null))
    } catch {
      done(false)
    }
  }
  const promised = async (path: PathLike): Promise<boolean> => await new Promise((resolve) => exists(path, resolve))
  return { existsSync, exists: Object.defineProperty(exists, promisify.custom, { value: promised }) }
}
