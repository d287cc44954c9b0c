import { constants, type Stats } from 'node:fs'
import type { FileAttributes } from '../../../sim/machine/kernel.ts'
import type { Work } from '../later.ts'
import {
  checkedInteger,
  encodedName,
  modeOf,
  named,
  optionsOf,
  ownerOf,
  type PathLike,
  type Time,
  timesOf,
} from './arguments.ts'
import { Failure } from './failure.ts'
import type { Entry, FileSystem } from './file-system.ts'
import { fileSystemStats, type StatsOptions, statsOf } from './stats.ts'

/** The calls that act on a symbolic link itself instead of its target. */
const NOT_FOLLOWING: ReadonlySet<string> = new Set(['lstat', 'lchown', 'lutime', 'readlink', 'unlink'])

/** The functions of `node:fs` that are one system call on a path. */
export function onNames(files: FileSystem) {
  const on = <Result>(path: PathLike, syscall: string, action: (entry: Entry) => Result): Work<Result> => {
    const name = named(path)
    return files.systemCall(syscall, () => action(files.find(name, !NOT_FOLLOWING.has(syscall))), name)
  }
  const onTwo = (syscall: string, action: (from: string, to: string) => void) => (from: PathLike, to: PathLike) => {
    const [source, target] = [named(from), named(to)]
    return files.systemCall(syscall, () => action(source, target), source, target)
  }
  const stat =
    (syscall: string) =>
    (path: PathLike, options?: StatsOptions): Work<Stats> =>
      on(path, syscall, (entry) => statsOf(files.disk, entry, options))
  const change = (path: PathLike, syscall: string, values: Partial<FileAttributes>): Work<void> =>
    on(path, syscall, (entry) => files.change(files.onDisk(entry).file, values))
  return {
    stat: stat('stat'),
    lstat: stat('lstat'),
    statfs: (path: PathLike, options?: StatsOptions) => on(path, 'statfs', () => fileSystemStats(files.disk, options)),
    access: (path: PathLike, wanted?: number): Work<void> => {
      const mode = checkedInteger(wanted ?? constants.F_OK, 'mode', 0, 7)
      return on(path, 'access', ({ kind, file }) => {
        const isExecutable = kind === 'folder' || ((file?.attributes?.mode ?? 0) & 0o111) !== 0
        if ((mode & constants.X_OK) !== 0 && !isExecutable) throw new Failure('EACCES')
      })
    },
    chmod: (path: PathLike, mode: number | string) => change(path, 'chmod', { mode: modeOf(mode) }),
    chown: (path: PathLike, uid: number, gid: number) => change(path, 'chown', ownerOf(uid, gid)),
    lchown: (path: PathLike, uid: number, gid: number) => change(path, 'lchown', ownerOf(uid, gid)),
    utimes: (path: PathLike, accessed: Time, modified: Time) =>
      change(path, 'utime', timesOf(accessed, modified, files.program.ctx.wallClock)),
    lutimes: (path: PathLike, accessed: Time, modified: Time) =>
      change(path, 'lutime', timesOf(accessed, modified, files.program.ctx.wallClock)),
    realpath: (path: PathLike, given?: unknown): Work<string | Buffer> => {
      const options = optionsOf(given)
      return on(path === '' ? '.' : path, 'realpath', (entry) => encodedName(entry.path, options))
    },
    readlink: (path: PathLike, given?: unknown): Work<string | Buffer> => {
      const options = optionsOf(given)
      return on(path, 'readlink', (entry) => {
        if (entry.kind !== 'link') throw new Failure('EINVAL')
        return encodedName(files.targetOf(entry.path)!, options)
      })
    },
    link: onTwo('link', (from, to) => files.link(files.find(from, false), files.resolve(to, false))),
    symlink: onTwo('symlink', (target, path) => files.symlink(target, files.resolve(path, false))),
    rename: onTwo('rename', (from, to) => files.rename(files.resolve(from, false), files.resolve(to, false))),
    unlink: (path: PathLike) => on(path, 'unlink', (entry) => files.unlink(entry.path)),
  }
}
