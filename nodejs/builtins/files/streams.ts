import real from 'node:fs'
import { callbackify } from 'node:util'
import { codedError, optionsOf } from './arguments.ts'
import { FileHandle } from './handle.ts'

type Done = (error: unknown, ...answer: unknown[]) => void
type Stream = real.ReadStream | real.WriteStream
type StreamClass = new (path: unknown, options?: unknown) => Stream

/** Node's own streams, over the functions of the program's `node:fs`. */
export function streamsOf(module: () => object) {
  const [ReadStream, WriteStream] = [subclassOf(real.ReadStream, module), subclassOf(real.WriteStream, module)]
  return {
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    createReadStream: (path: unknown, options?: unknown) => new ReadStream(path, options) as real.ReadStream,
    createWriteStream: (path: unknown, options?: unknown) => new WriteStream(path, options) as real.WriteStream,
  }
}

/** A function instead of a class, because packages such as graceful-fs call it on objects of their own. */
function subclassOf(Real: typeof real.ReadStream | typeof real.WriteStream, module: () => object): StreamClass {
  function Own(this: unknown, path: unknown, given?: unknown): Stream {
    const self = (this instanceof Own ? this : Object.create(Own.prototype as object)) as Stream
    const options = optionsOf(given) as { readonly fd?: unknown; readonly fs?: object }
    const handle = options.fd instanceof FileHandle ? options.fd : undefined
    if (handle !== undefined && options.fs)
      throw codedError('ERR_METHOD_NOT_IMPLEMENTED', 'The FileHandle with fs method is not implemented')
    // Node would use the real disk for any falsy `fs`. It also reads inherited options.
    const own = handle === undefined ? { fs: options.fs || module() } : { fd: handle.fd, fs: callbacksOf(handle) }
    Reflect.apply(Real, self, [path, Object.setPrototypeOf(own, options)])
    handle?.on('close', () => self.close())
    return self
  }
  Object.setPrototypeOf(Own.prototype, Real.prototype)
  Object.setPrototypeOf(Own, Object.getPrototypeOf(Real) as object)
  return Object.defineProperty(Own, 'name', { value: Real.name }) as unknown as StreamClass
}

function callbacksOf(handle: FileHandle): object {
  const calling =
    (method: 'read' | 'write' | 'writev' | 'sync' | 'close') =>
    (_descriptor: number, ...items: unknown[]): void => {
      const done = items.pop() as Done
      const result = Reflect.apply(handle[method], handle, items) as Promise<Record<string, unknown> | undefined>
      callbackify(() => result)((error, counts) =>
        done(error, counts?.['bytesRead'] ?? counts?.['bytesWritten'], items[0]),
      )
    }
  return {
    read: calling('read'),
    write: calling('write'),
    writev: calling('writev'),
    fsync: calling('sync'),
    close: calling('close'),
  }
}
