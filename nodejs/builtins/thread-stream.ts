import { EventEmitter } from 'node:events'
import type fs from 'node:fs'
import type { Writable } from 'node:stream'
import type { Loader } from '../modules/loader.ts'

interface Options {
  readonly filename: string
  readonly workerData?: unknown
}

interface Host {
  readonly loader: Loader
  builtin(name: string): unknown
}

/**
 * Replaces the package thread-stream, with which pino runs a transport in a worker thread. The transport runs in the
 * program itself, with its own instances of all modules.
 */
export function threadStreamOf(host: Host): unknown {
  return class ThreadStream extends InProcessStream {
    constructor(options: Options) {
      super(host, options)
    }
  }
}

class InProcessStream extends EventEmitter {
  ready = false
  closed = false
  writableEnded = false
  readonly worker = Object.assign(new EventEmitter(), {
    postMessage: (message: unknown) => this.emit('message', message),
  })
  #destination: Writable | undefined
  readonly #backlog: string[] = []

  constructor(host: Host, options: Options) {
    super()
    const own = host.builtin('process') as NodeJS.Process
    // The last lines usually say why a program exits, so they are printed if the transport is not ready for them.
    const printBacklog = (): void => {
      this.closed = true
      for (const line of this.#backlog.splice(0)) own.stdout.write(line)
    }
    own.on('exit', printBacklog)
    this.once('ready', () => own.off('exit', printBacklog))
    this.#start(host, options).catch((error: unknown) => process.nextTick(() => this.emit('error', error)))
  }

  async #start({ loader, builtin }: Host, { filename, workerData }: Options): Promise<void> {
    const thread = { isMainThread: false, threadId: 1, parentPort: this.#parentPort(), workerData: { workerData } }
    const modules = {
      worker_threads: { ...(builtin('worker_threads') as object), ...thread },
      fs: withImmediateWrites(builtin('fs') as typeof fs),
    }
    let build = await loader.fork(modules).importFrom(filename, filename)
    for (let depth = 0; depth < 2 && typeof build === 'object'; depth++) build = Reflect.get(build!, 'default')
    if (typeof build !== 'function') throw new TypeError(`The transport ${filename} does not export a function.`)
    const destination = (await build(workerData)) as Writable
    destination.on('error', (error) => this.emit('error', error))
    destination.on('close', () => {
      this.closed = true
      if (this.writableEnded) this.emit('finish')
      this.emit('close')
    })
    this.#destination = destination
    for (const line of this.#backlog.splice(0)) destination.write(line)
    this.ready = true
    this.emit('ready')
    if (this.writableEnded) destination.end()
  }

  /** pino sends its configuration before a transport listens, so each new listener gets the earlier messages. */
  #parentPort(): EventEmitter {
    const sent: unknown[] = []
    const postMessage = (message: { code?: string; name: string; args?: unknown }): unknown =>
      message?.code === 'EVENT'
        ? this.emit(message.name, ...[message.args].flat())
        : this.worker.emit('message', message)
    const port = Object.assign(new EventEmitter(), { postMessage })
    port.on('newListener', (event, listener: () => void) => {
      if (event === 'message') for (const message of sent) process.nextTick(listener, message)
    })
    this.on('message', (message) => {
      sent.push(message)
      port.emit('message', message)
    })
    return port
  }

  get writable(): boolean {
    return !this.writableEnded && !this.closed
  }

  write(line: string): boolean {
    if (!this.writable) process.nextTick(() => this.emit('error', new Error('the worker has exited')))
    else if (this.#destination === undefined) this.#backlog.push(line)
    else this.#destination.write(line)
    return this.writable
  }

  end(): void {
    if (this.writable) this.#destination?.end()
    this.writableEnded = true
  }

  flush(done: () => void = () => {}): void {
    if (this.ready) process.nextTick(done)
    else this.once('ready', () => this.flush(done))
  }

  /** Does nothing, because each line is passed to the transport as soon as it is written. */
  flushSync(): void {}

  ref(): void {}

  unref(): void {}
}

/** An `fs` whose writes take effect at once. A real transport would finish pending writes while the program exits. */
function withImmediateWrites(files: typeof fs): object {
  const write = (descriptor: number, data: unknown, ...rest: unknown[]): void => {
    const done = rest.pop() as (error: unknown, count?: number, data?: unknown) => void
    let count: number
    try {
      count = Reflect.apply(files.writeSync, files, [descriptor, data, ...rest]) as number
    } catch (error) {
      process.nextTick(done, error)
      return
    }
    done(null, count, data)
  }
  return { ...files, write }
}
