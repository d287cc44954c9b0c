import type { FileAttributes } from '../../../sim/machine/kernel.ts'
import { fileError } from '../../host/errors.ts'
import type { Work } from '../later.ts'
import {
  checkedBuffers,
  checkedDescriptor,
  checkedLength,
  type Data,
  dataOf,
  flagBits,
  modeOf,
  named,
  ownerOf,
  type PathLike,
  pieceOf,
  positionOf,
  type Time,
  timesOf,
} from './arguments.ts'
import type { Descriptors, OpenFile } from './descriptors.ts'
import { asCall } from './failure.ts'
import type { FileSystem } from './file-system.ts'
import { type StatsOptions, statsOf } from './stats.ts'

/** The speed of copying to and from the page cache. */
const BYTES_PER_MS = 2_000_000

/** The functions of `node:fs` that work on file descriptors. */
export function onDescriptors(files: FileSystem, descriptors: Descriptors) {
  /** The descriptor is looked up when the call takes effect. It may have been closed or reused by then. */
  function* on<Result>(
    descriptor: number,
    syscall: string,
    action: (open: OpenFile) => Result,
    bytes = 0,
  ): Work<Result> {
    checkedDescriptor(descriptor)
    yield { syscall, costMs: bytes / BYTES_PER_MS }
    return asCall(syscall, () => {
      const open = descriptors.file(descriptor)
      // Linux frees a descriptor whatever happens, and a local disk reports no error there.
      if (syscall !== 'close') files.exposeToErrors(syscall, open.path)
      return action(open)
    })
  }
  function* sync(descriptor: number, syscall: string): Work<void> {
    const code = yield { ...descriptors.syncStep(checkedDescriptor(descriptor)), keepsThread: syscall === 'write' }
    if (typeof code === 'string') throw fileError(code, syscall)
  }
  function* writeFrom(descriptor: number, parts: readonly Uint8Array[], position: number | null): Work<number> {
    const length = parts.reduce((sum, part) => sum + part.length, 0)
    const write = (file: OpenFile): boolean =>
      descriptors.write(file, parts.length === 1 ? parts[0]! : Buffer.concat(parts), position)
    const open = descriptors.find(descriptor)
    // A pool thread prints before `process.exit` has finished. Loggers such as pino rely on that for a fatal error.
    if (open?.path === '/dev/stdout' || open?.path === '/dev/stderr') {
      asCall('write', () => write(open))
      return yield* on(descriptor, 'write', () => length, length)
    }
    if (yield* on(descriptor, 'write', write, length)) yield* sync(descriptor, 'write')
    return length
  }
  const readInto = (descriptor: number, parts: readonly Uint8Array[], position: number | null): Work<number> => {
    const length = parts.reduce((sum, part) => sum + part.length, 0)
    const read = (open: OpenFile): number => {
      const bytes = descriptors.read(open, length, position)
      let at = 0
      for (const part of parts) part.set(bytes.subarray(at, (at += part.length)))
      return bytes.length
    }
    return on(descriptor, 'read', read, Math.min(length, descriptors.find(descriptor)?.file?.length ?? 0))
  }
  const change = (descriptor: number, syscall: string, values: Partial<FileAttributes>): Work<void> =>
    on(descriptor, syscall, (open) => files.change(open.file ?? files.onDisk(open).file, values))
  return {
    open: (path: PathLike, flags?: string | number | null, mode?: number): Work<number> => {
      const [name, bits, permissions] = [named(path), flagBits(flags, 'r'), modeOf(mode ?? 0o666)]
      return files.systemCall('open', () => descriptors.open(name, bits, permissions), name)
    },
    close: (descriptor: number) => on(descriptor, 'close', () => descriptors.close(descriptor)),
    read: (descriptor: number, ...place: unknown[]): Work<number> => {
      const { buffer, offset, length, position } = pieceOf(place, 'readSync')
      return readInto(descriptor, [dataOf(buffer).subarray(offset, offset + length)], position)
    },
    readv: (descriptor: number, buffers: readonly ArrayBufferView[], position?: unknown) =>
      readInto(descriptor, checkedBuffers(buffers), positionOf(position)),
    write: (descriptor: number, data: Data, ...place: unknown[]): Work<number> => {
      if (typeof data === 'string') {
        const encoding = Buffer.isEncoding(place[1] as string) ? (place[1] as BufferEncoding) : 'utf8'
        return writeFrom(descriptor, [dataOf(data, encoding)], positionOf(place[0]))
      }
      const { offset, length, position } = pieceOf([data, ...place], 'writeSync')
      return writeFrom(descriptor, [dataOf(data).subarray(offset, offset + length)], position)
    },
    writev: (descriptor: number, buffers: readonly ArrayBufferView[], position?: unknown) =>
      writeFrom(descriptor, checkedBuffers(buffers), positionOf(position)),
    fsync: (descriptor: number) => sync(descriptor, 'fsync'),
    fdatasync: (descriptor: number) => sync(descriptor, 'fdatasync'),
    ftruncate: (descriptor: number, given?: number): Work<void> => {
      const length = checkedLength(given)
      return on(descriptor, 'ftruncate', (open) => descriptors.truncate(open, length))
    },
    fstat: (descriptor: number, options?: StatsOptions) =>
      on(descriptor, 'fstat', (open) => statsOf(files.disk, open, options)),
    fchmod: (descriptor: number, mode: number | string) => change(descriptor, 'fchmod', { mode: modeOf(mode) }),
    fchown: (descriptor: number, uid: number, gid: number) => change(descriptor, 'fchown', ownerOf(uid, gid)),
    futimes: (descriptor: number, accessed: Time, modified: Time) =>
      change(descriptor, 'futime', timesOf(accessed, modified, files.program.ctx.wallClock)),
  }
}
