import { constants } from 'node:fs'
import { type Data, dataOf, optionsOf, type PathLike, throwIfAborted } from './arguments.ts'
import { CHUNK_BYTES } from './contents.ts'
import { FileHandle, type HandleHost, type Promised } from './handle.ts'

/** The functions that `fs.promises` offers only as methods of a `FileHandle`. */
const ON_DESCRIPTORS = /^(?:f|close$|(?:read|write)v?$)/

/** `node:fs/promises`. `calls` are the functions of `node:fs`, each returning a promise. */
export function promisesOf(calls: Readonly<Record<string, Promised>>, streams: HandleHost['streams']): object {
  const writing =
    (name: string, usualFlag: string): Promised =>
    async (target, data, given) => {
      const options = optionsOf(given)
      throwIfAborted(options)
      if (!isIterable(data)) return await calls[name]!(target, data, given, CHUNK_BYTES)
      const descriptor =
        typeof target === 'number' ? target : await calls['open']!(target, options.flag ?? usualFlag, options.mode)
      try {
        throwIfAborted(options)
        for await (const part of data) {
          throwIfAborted(options)
          await calls['writeFile']!(descriptor, dataOf(part, options.encoding), undefined, CHUNK_BYTES)
        }
        return options.flush === true ? await calls['fsync']!(descriptor) : undefined
      } finally {
        if (descriptor !== target) await calls['close']!(descriptor)
      }
    }
  const promised = {
    ...calls,
    readFile: calls['readFile']!,
    writeFile: writing('writeFile', 'w'),
    appendFile: writing('appendFile', 'a'),
  }
  const orOnHandle =
    (name: keyof typeof promised): Promised =>
    (target, first, second) =>
      target instanceof FileHandle ? target[name](first, second) : promised[name](target, first, second)
  return {
    ...Object.fromEntries(Object.entries(calls).filter(([name]) => !ON_DESCRIPTORS.test(name))),
    constants,
    open: async (path: PathLike, flags?: string | number, mode?: number): Promise<FileHandle> =>
      new FileHandle((await calls['open']!(path, flags, mode)) as number, { promised, streams }),
    readFile: orOnHandle('readFile'),
    writeFile: orOnHandle('writeFile'),
    appendFile: orOnHandle('appendFile'),
  }
}

function isIterable(data: unknown): data is AsyncIterable<Data> {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false
  return Symbol.asyncIterator in data || Symbol.iterator in data
}
