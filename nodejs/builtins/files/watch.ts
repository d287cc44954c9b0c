import { AsyncResource } from 'node:async_hooks'
import { EventEmitter, on } from 'node:events'
import type { Stats } from 'node:fs'
import { posix } from 'node:path'
import type { DiskWatcher } from '../../../sim/node/disk.ts'
import type { Timeout } from '../../host/timers.ts'
import type { Later } from '../later.ts'
import {
  checkedOptions,
  encodedName,
  type FileOptions,
  invalidType,
  named,
  optionsOf,
  type PathLike,
  throwIfAborted,
} from './arguments.ts'
import { asCall } from './failure.ts'
import type { FileSystem } from './file-system.ts'
import { missingStats, type StatsOptions, statsOf } from './stats.ts'

type Listener = (...items: unknown[]) => void

interface WatchOptions extends FileOptions, StatsOptions {
  readonly persistent?: boolean
  readonly recursive?: boolean
  readonly interval?: number
}

/** How soon a program learns of a change by another process on its host. */
const SHARED_DISK_POLL_MS = 10
const NEVER_MS = 2_147_483_647
const WATCH_FILE_INTERVAL_MS = 5007

/** Polls until it is closed. Its timer is what keeps the program alive. */
class Watcher extends EventEmitter {
  isClosed = false
  readonly #timer: Timeout
  readonly #lastEvent: string

  constructor({ timers }: Later, everyMs: number, poll: () => void, lastEvent: 'close' | 'stop') {
    super()
    this.#lastEvent = lastEvent
    this.#timer = timers.after(everyMs, () => {
      this.#timer.refresh()
      poll()
    })
  }

  ref(): this {
    this.#timer.ref()
    return this
  }

  unref(): this {
    this.#timer.unref()
    return this
  }

  close(): void {
    if (this.isClosed) return
    this.isClosed = true
    this.#timer.close()
    process.nextTick(() => this.emit(this.#lastEvent))
  }

  stop(): void {
    this.close()
  }
}

/** `fs.watch`, as with inotify: a watch on a file follows that file, and not a file that replaces it. */
export function watchOf(files: FileSystem, later: Later) {
  const { program } = files
  const watch = (path: PathLike, given?: unknown, listener: unknown = given): Watcher => {
    const options = checkedOptions<WatchOptions>(optionsOf(given), 'persistent', 'recursive')
    const name = named(path)
    const watched = asCall('watch', () => files.onDisk(files.find(name)), name)
    const pending: (readonly [type: string, name: string])[] = []
    const deliver = AsyncResource.bind(() => {
      for (const [type, changed] of pending.splice(0))
        if (!watcher.isClosed) watcher.emit('change', type, encodedName(changed, options))
    })
    const watcher: Watcher = new Watcher(
      later,
      program.spec.mount?.host === undefined ? NEVER_MS : SHARED_DISK_POLL_MS,
      deliver,
      'close',
    )
    const { watchers } = files.disk
    const notice: DiskWatcher = (type, changedPath, file, by) => {
      if (watcher.isClosed || program.hasEnded) {
        watchers.delete(notice)
        return
      }
      const isItself = file === watched.file
      const changed = isItself ? posix.basename(watched.path) : posix.relative(watched.path, changedPath)
      const isBelow = watched.kind === 'folder' && !/^(?:\.\.)?(?:\/|$)/.test(changed)
      if (!isItself && !(isBelow && (options.recursive === true || !changed.includes('/')))) return
      // The kernel merges an event with an identical one that has not been read yet.
      if (pending.at(-1)?.join() === [type, changed].join()) return
      if (pending.push([type, changed]) === 1 && by === program) later.complete(`fs.watch('${name}')`, deliver)
    }
    watchers.add(notice)
    if (options.persistent === false) watcher.unref()
    if (typeof listener === 'function') watcher.on('change', listener as Listener)
    if (options.signal?.aborted === true) watcher.close()
    options.signal?.addEventListener('abort', () => watcher.close())
    return watcher
  }
  async function* changes(path: PathLike, options: WatchOptions = {}): AsyncGenerator<object> {
    throwIfAborted(checkedOptions(options))
    const watcher = watch(path, options)
    try {
      for await (const [eventType, filename] of on(watcher, 'change', { signal: options.signal }))
        yield { eventType, filename }
    } finally {
      watcher.close()
    }
  }
  return { watch, changes }
}

/** `fs.watchFile` and `fs.unwatchFile`, which compare the results of `stat`. */
export function watchFileOf(files: FileSystem, later: Later): object {
  const watchers = new Map<string, Watcher>()
  const start = (path: string, options: WatchOptions): Watcher => {
    const versionOf = ({ ino, size, ctimeMs, mtimeMs }: Stats): string => [ino, size, ctimeMs, mtimeMs].join()
    let previous = missingStats(options)
    let version: string | undefined
    const poll = (): void => {
      let found: Stats | undefined
      try {
        found = statsOf(files.disk, files.find(path), options)
      } catch {
        // As in Node, a failure is reported as stats in which everything is zero.
      }
      const [current, before] = [found ?? missingStats(options), previous]
      const hasChanged = version === undefined ? found === undefined : version !== versionOf(current)
      version = versionOf(current)
      previous = found ?? previous
      if (hasChanged && !watcher.isClosed) watcher.emit('change', current, before)
    }
    const watcher: Watcher = new Watcher(later, Math.max(1, options.interval ?? WATCH_FILE_INTERVAL_MS), poll, 'stop')
    later.complete(`fs.watchFile('${path}')`, poll)
    watchers.set(path, watcher)
    return options.persistent === false ? watcher.unref() : watcher
  }
  return {
    watchFile: (name: PathLike, given?: unknown, listener: unknown = given): Watcher => {
      const path = files.absolute(named(name))
      if (typeof listener !== 'function') throw invalidType('listener', 'of type function', listener)
      return (watchers.get(path) ?? start(path, optionsOf(given))).on('change', listener as Listener)
    },
    unwatchFile: (name: PathLike, listener?: Listener): void => {
      const path = files.absolute(named(name))
      const watcher = watchers.get(path)
      if (typeof listener === 'function') watcher?.off('change', listener)
      else watcher?.removeAllListeners('change')
      if (watcher?.listenerCount('change') !== 0) return
      watcher.close()
      watchers.delete(path)
    },
  }
}
