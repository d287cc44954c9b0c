import { constants } from 'node:fs'
import type { Work } from '../later.ts'
import {
  checkedInteger,
  checkedLength,
  type Data,
  dataOf,
  type FileOptions,
  flagBits,
  named,
  optionsOf,
  type PathLike,
  throwIfAborted,
} from './arguments.ts'
import type { onDescriptors } from './descriptor-calls.ts'
import type { Descriptors } from './descriptors.ts'
import { asCall, Failure } from './failure.ts'
import type { FileSystem } from './file-system.ts'

type Target = PathLike | number

/** Node reads a file in chunks of this size, and `fs.promises` also writes it so. */
export const CHUNK_BYTES = 512 * 1024
const UNKNOWN_SIZE_CHUNK_BYTES = 8192

/** The functions of `node:fs` that work on whole files. Each is a sequence of system calls, as in Node. */
export function onContents(files: FileSystem, descriptors: Descriptors, calls: ReturnType<typeof onDescriptors>) {
  function* using<Result>(
    target: Target,
    usualFlag: string,
    options: FileOptions,
    action: (descriptor: number) => Work<Result>,
  ): Work<Result> {
    if (options.signal?.aborted === true) {
      yield {}
      throwIfAborted(options)
    }
    if (typeof target === 'number') return yield* action(target)
    const descriptor = yield* calls.open(target, options.flag || usualFlag, options.mode)
    try {
      return yield* action(descriptor)
    } finally {
      yield* calls.close(descriptor)
    }
  }
  const writing = (usualFlag: string) => (target: Target, data: Data, given?: unknown, chunkBytes?: unknown) => {
    const options = optionsOf(given)
    const bytes = dataOf(data, options.encoding)
    const maxBytes = chunkBytes === CHUNK_BYTES ? CHUNK_BYTES : Infinity
    return using(target, usualFlag, options, function* (descriptor) {
      let written = 0
      do {
        yield* checkSignal(options)
        written += yield* calls.write(descriptor, bytes.subarray(written, written + maxBytes))
      } while (written < bytes.length)
      if (options.flush === true) yield* calls.fsync(descriptor)
    })
  }
  return {
    readFile: (target: Target, given?: unknown): Work<Buffer | string> => {
      const options = optionsOf(given)
      return using(target, 'r', options, function* (descriptor) {
        // A file that grows meanwhile is read only up to this size, unless it was empty.
        const { size } = yield* calls.fstat(descriptor)
        const chunks: Buffer[] = []
        for (let left = size || Infinity; left > 0;) {
          yield* checkSignal(options)
          const chunk = Buffer.allocUnsafe(size === 0 ? UNKNOWN_SIZE_CHUNK_BYTES : Math.min(left, CHUNK_BYTES))
          const count = yield* calls.read(descriptor, chunk)
          if (count === 0) break
          chunks.push(chunk.subarray(0, count))
          left -= count
        }
        const bytes = Buffer.concat(chunks)
        return !options.encoding || options.encoding === 'buffer' ? bytes : bytes.toString(options.encoding)
      })
    },
    writeFile: writing('w'),
    appendFile: writing('a'),
    *copyFile(from: PathLike, to: PathLike, given?: number): Work<void> {
      const [source, target, mode] = [named(from), named(to), checkedInteger(given ?? 0, 'mode', 0, 7)]
      const isExclusive = (mode & constants.COPYFILE_EXCL) !== 0
      const call = <Result>(action: () => Result): Result => asCall('copyfile', action, source, target)
      const entry = yield* files.systemCall('copyfile', () => files.find(source), source, target)
      const bytes = call(() => Buffer.from(files.contentOf(entry)))
      const open = call(() => {
        if ((mode & constants.COPYFILE_FICLONE_FORCE) !== 0) throw new Failure('ENOTSUP')
        if (!isExclusive && entry.file !== undefined && entry.file === files.disk.fileAt(files.resolve(target)))
          return undefined
        const descriptor = descriptors.open(target, flagBits(isExclusive ? 'wx' : 'w', ''), 0)
        const copy = descriptors.file(descriptor)
        descriptors.close(descriptor)
        return copy
      })
      if (open === undefined) return
      files.change(open.file, { mode: entry.file?.attributes?.mode ?? 0o644 })
      yield { syscall: 'write', keepsThread: true }
      call(() => descriptors.write(open, bytes, null))
    },
    truncate: (path: PathLike, given?: number): Work<void> => {
      const length = checkedLength(given)
      return using(named(path), 'r+', {}, (descriptor) => calls.ftruncate(descriptor, length))
    },
  }
}

/** Node looks at the signal on the main thread, between two system calls. */
function* checkSignal(options: FileOptions): Work<void> {
  if (options.signal === undefined) return
  yield { isOnMainThread: true }
  throwIfAborted(options)
}
