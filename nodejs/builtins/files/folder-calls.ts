import { Dirent } from 'node:fs'
import { posix } from 'node:path'
import { codedError } from '../../host/errors.ts'
import type { Later, Work } from '../later.ts'
import {
  checkedInteger,
  checkedOptions,
  encodedName,
  type FileOptions,
  modeOf,
  named,
  optionsOf,
  type PathLike,
} from './arguments.ts'
import { Failure, unlessMissing } from './failure.ts'
import type { FileSystem, Kind } from './file-system.ts'
import { Dir } from './folder.ts'
import { treeError } from './trees.ts'

interface Options extends FileOptions {
  readonly recursive?: boolean
  readonly force?: boolean
  readonly withFileTypes?: boolean
  readonly bufferSize?: number
  readonly maxRetries?: number
}

const LETTERS = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789']
/** libuv's UV_DIRENT constants. */
const DIRENT_TYPES: Readonly<Record<Kind, number>> = { file: 1, folder: 2, link: 3, device: 6 }
/** Node's type declarations leave the constructor out. */
const Entry = Dirent as unknown as new (name: string | Buffer, type: number, folder: string) => Dirent

/** The functions of `node:fs` that create, list and remove directories. */
export function onFolders(files: FileSystem, later: Later) {
  const random = files.program.ctx.random.named('mkdtemp')
  /** Returns the first directory that it created. */
  const makeAll = (name: string, mode: number): string | undefined => {
    const path = files.resolve(name)
    if (files.isFolder(path)) return undefined
    if (name === '.') throw new Failure('ENOENT')
    const above = files.kindOf(path) === undefined ? makeAll(posix.dirname(name), mode) : undefined
    if (files.disk.fileAt(`${path}/`) === undefined) files.makeFolder(files.resolve(name, false), mode)
    return above ?? name
  }
  const entriesIn = (top: string, options: Options): Dirent[] => {
    const folders = [top]
    const entries: Dirent[] = []
    for (const folder of folders) {
      const path = files.resolve(folder)
      for (const name of files.namesIn(path)) {
        const kind = files.mustExist(posix.join(path, name))
        entries.push(new Entry(encodedName(name, options), DIRENT_TYPES[kind], folder))
        if (options.recursive === true && kind === 'folder') folders.push(posix.join(folder, name))
      }
    }
    return entries
  }
  return {
    ...removing(files),
    mkdir: (path: PathLike, given?: Options | number | string | null): Work<string | undefined> => {
      const options = typeof given === 'object' ? checkedOptions(given ?? {}, 'recursive') : {}
      const isMode = typeof given === 'number' || typeof given === 'string'
      const [name, mode] = [named(path), modeOf(isMode ? given : (options.mode ?? 0o777))]
      const make = (): string | undefined =>
        options.recursive === true ? makeAll(name, mode) : void files.makeFolder(files.resolve(name, false), mode)
      return files.systemCall('mkdir', make, name)
    },
    *mkdtemp(prefix: PathLike, given?: unknown): Work<string | Buffer> {
      const options = optionsOf(given)
      const name = named(prefix) + Array.from({ length: 6 }, () => random.pick(LETTERS)).join('')
      yield* files.systemCall('mkdtemp', () => files.makeFolder(files.resolve(name), 0o700), `${named(prefix)}XXXXXX`)
      return encodedName(name, options)
    },
    *readdir(path: PathLike, given?: unknown): Work<readonly (string | Buffer | Dirent)[]> {
      const options: Options = optionsOf(given)
      const folder = named(path)
      const entries = yield* files.systemCall('scandir', () => entriesIn(folder, options), folder)
      if (options.withFileTypes === true) return entries
      return entries.map(({ name, parentPath }) =>
        parentPath === folder ? name : posix.relative(files.absolute(folder), files.absolute(`${parentPath}/${name}`)),
      )
    },
    opendir: (path: PathLike, given?: unknown): Work<Dir> => {
      const options: Options = optionsOf(given)
      const name = named(path)
      if (options.bufferSize !== undefined) checkedInteger(options.bufferSize, 'options.bufferSize', 1)
      return files.systemCall('opendir', () => new Dir(name, entriesIn(name, options), later), name)
    },
  }
}

function removing(files: FileSystem) {
  const kindOf = (name: string): Work<Kind> => files.systemCall('lstat', () => files.find(name, false).kind, name)
  const removeFolder = (name: string): Work<void> =>
    files.systemCall('rmdir', () => files.removeFolder(files.resolve(name, false)), name)
  /** Removes a directory tree one entry at a time, so a kill can leave part of it behind. */
  function* removeTree(name: string, retries = 0): Work<void> {
    if ((yield* kindOf(name)) !== 'folder') {
      yield* files.systemCall('unlink', () => files.unlink(files.resolve(name, false)), name)
      return
    }
    for (const entry of yield* files.systemCall('scandir', () => files.namesIn(files.resolve(name)), name))
      yield* unlessMissing(removeTree(posix.join(name, entry), retries))
    try {
      yield* removeFolder(name)
    } catch (error) {
      if (retries <= 0 || (error as NodeJS.ErrnoException).code !== 'ENOTEMPTY') throw error
      yield* removeTree(name, retries - 1)
    }
  }
  return {
    *rm(path: PathLike, options: Options = {}): Work<void> {
      const name = named(path)
      const { force, recursive, maxRetries } = checkedOptions(options, 'force', 'recursive')
      const kind = yield* force === true ? unlessMissing(kindOf(name)) : kindOf(name)
      if (kind === 'folder' && recursive !== true)
        throw treeError('ERR_FS_EISDIR', 'Path is a directory', 'rm', name, ['EISDIR', 'is a directory'])
      if (kind !== undefined) yield* unlessMissing(removeTree(name, maxRetries))
    },
    *rmdir(path: PathLike, options: Options = {}): Work<void> {
      const name = named(path)
      const { recursive } = checkedOptions(options)
      const refusal = `The property 'options.recursive' is no longer supported. Received ${recursive}`
      if (recursive !== undefined) throw codedError('ERR_INVALID_ARG_VALUE', refusal, TypeError)
      yield* removeFolder(name)
    },
  }
}
