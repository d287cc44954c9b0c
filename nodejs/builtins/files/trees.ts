import { constants } from 'node:os'
import { posix } from 'node:path'
import { isPromise } from 'node:util/types'
import type { Work } from '../later.ts'
import { checkedInteger, checkedOptions, codedError, invalidType, named, type PathLike } from './arguments.ts'
import type { onContents } from './contents.ts'
import { unlessMissing } from './failure.ts'
import type { FileSystem } from './file-system.ts'
import type { onNames } from './names.ts'

type Calls = ReturnType<typeof onContents> &
  ReturnType<typeof onNames> & { mkdir(path: string, options: { recursive: true; mode?: number }): Work }

interface Options {
  readonly recursive?: boolean
  readonly force?: boolean
  readonly errorOnExist?: boolean
  readonly filter?: (from: string, to: string) => unknown
  readonly dereference?: boolean
  readonly preserveTimestamps?: boolean
  readonly verbatimSymlinks?: boolean
  readonly mode?: number
}

/**
 * Creates an error in the format of `fs.rm` and `fs.cp`: `Path is a directory: rm returned EISDIR (is a directory)
 * folder`.
 */
export function treeError(
  code: string,
  why: string,
  syscall: string,
  path: string,
  [errno, detail]: readonly ['EEXIST' | 'EINVAL' | 'EISDIR' | 'ENOTDIR', string],
): Error {
  return Object.assign(new Error(`${why}: ${syscall} returned ${errno} (${detail}) ${path}`), {
    name: 'SystemError',
    code,
    errno: constants.errno[errno],
    syscall,
    path,
  })
}

function cpError(code: string, why: string, path: string, ...cause: Parameters<typeof treeError>[4]): Error {
  return treeError(`ERR_FS_${code}`, why, 'cp', path, cause)
}

/** The result of a filter, which may be asynchronous in the asynchronous forms of `cp`. */
function* awaited(value: unknown): Work {
  if (!isPromise(value)) return value
  const [outcome] = (yield {
    isOnMainThread: true,
    wait: (resume) => void Promise.allSettled([value]).then(resume),
    block: () => {
      throw codedError('ERR_INVALID_RETURN_VALUE', 'The filter of cpSync must return a boolean, not a promise.')
    },
  }) as [PromiseSettledResult<unknown>]
  if (outcome.status === 'rejected') throw outcome.reason as Error
  return outcome.value
}

/** `fs.cp`, which copies whole folders. */
export function cpOf(files: FileSystem, calls: Calls) {
  const isWithin = (outer: string, inner: string): boolean =>
    `${files.absolute(inner)}/`.startsWith(`${files.absolute(outer)}/`)
  function* copyLink(from: string, to: string, isReplacing: boolean, { verbatimSymlinks }: Options): Work<void> {
    const text = String(yield* calls.readlink(from))
    const target = verbatimSymlinks === true ? text : posix.resolve(files.absolute(from), '..', text)
    if (isReplacing) {
      const old = posix.resolve(files.absolute(to), '..', String(yield* calls.readlink(to)))
      if (isWithin(target, old))
        throw cpError(
          'CP_EINVAL',
          'Invalid src or dest',
          to,
          'EINVAL',
          `cannot copy ${target} to a subdirectory of self ${old}`,
        )
      if (isWithin(old, target))
        throw cpError(
          'CP_SYMLINK_TO_SUBDIRECTORY',
          'Cannot overwrite symlink in subdirectory of self',
          to,
          'EINVAL',
          `cannot overwrite ${old} with ${target}`,
        )
      yield* calls.unlink(to)
    }
    yield* calls.symlink(target, to)
  }
  function* copy(from: string, to: string, options: Options): Work<void> {
    yield {}
    if (options.filter !== undefined && !(yield* awaited(options.filter(from, to)))) return
    const stat = options.dereference === true ? calls.stat : calls.lstat
    const source = yield* stat(from)
    const before = yield* unlessMissing(stat(to))
    if (source.ino === before?.ino || (source.isDirectory() && isWithin(files.resolve(from), files.resolve(to, false))))
      throw cpError('CP_EINVAL', 'Invalid src or dest', to, 'EINVAL', 'src and dest cannot be the same')
    if (source.isDirectory()) {
      if (before?.isDirectory() === false)
        throw cpError(
          'CP_DIR_TO_NON_DIR',
          'Cannot overwrite non-directory with directory',
          to,
          'EISDIR',
          `cannot overwrite non-directory ${to} with directory ${from}`,
        )
      if (options.recursive !== true)
        throw cpError('EISDIR', 'Path is a directory', from, 'EISDIR', `${from} is a directory (not copied)`)
      yield* calls.mkdir(to, { recursive: true, mode: source.mode })
      for (const name of yield* files.systemCall('opendir', () => files.namesIn(files.resolve(from)), from))
        yield* copy(posix.join(from, name), posix.join(to, name), options)
      return
    }
    if (before?.isDirectory() === true)
      throw cpError(
        'CP_NON_DIR_TO_DIR',
        'Cannot overwrite directory with non-directory',
        to,
        'ENOTDIR',
        `cannot overwrite directory ${to} with non-directory ${from}`,
      )
    yield* calls.mkdir(posix.dirname(to), { recursive: true })
    if (source.isSymbolicLink()) yield* copyLink(from, to, before?.isSymbolicLink() === true, options)
    else if (before === undefined || options.force !== false) {
      if (before !== undefined) yield* calls.unlink(to)
      yield* calls.copyFile(from, to, options.mode)
      if (options.preserveTimestamps === true) yield* calls.utimes(to, source.atime, source.mtime)
    } else if (options.errorOnExist === true)
      throw cpError('CP_EEXIST', 'Target already exists', to, 'EEXIST', `${to} already exists`)
  }
  return (source: PathLike, target: PathLike, options: Options = {}): Work<void> => {
    checkedOptions(
      options,
      'dereference',
      'errorOnExist',
      'force',
      'preserveTimestamps',
      'recursive',
      'verbatimSymlinks',
    )
    checkedInteger(options.mode ?? 0, 'mode', 0, 7)
    if (options.filter !== undefined && typeof options.filter !== 'function')
      throw invalidType('options.filter', 'of type function', options.filter)
    return copy(named(source), named(target), options)
  }
}
