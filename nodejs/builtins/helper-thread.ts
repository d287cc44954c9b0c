import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { refusal } from '../host/errors.ts'

interface Reply {
  readonly value?: unknown
  readonly error?: { readonly name: string; readonly message: string; readonly code: unknown }
}

const TIMEOUT_MS = 120_000

/** Does asynchronous work on a real thread and blocks for the result, because the real event loop stops during a run. */
export class HelperThread {
  private readonly handler: string
  private link: { readonly port: MessagePort; readonly done: Int32Array } | undefined

  /** `handler`: the source of a function that answers one request. */
  constructor(handler: string) {
    this.handler = handler
  }

  call<Result>(what: string, request: unknown): Result {
    const { port, done } = (this.link ??= this.start())
    Atomics.store(done, 0, 0)
    port.postMessage(request)
    // The notification for the previous call can arrive late.
    while (Atomics.load(done, 0) === 0) {
      if (Atomics.wait(done, 0, 0, TIMEOUT_MS) !== 'timed-out') continue
      this.link = undefined
      throw refusal(`a call of ${what} that takes over two minutes`, 'Use cheaper parameters in tests.')
    }
    const { value, error } = receiveMessageOnPort(port)!.message as Reply
    if (error === undefined) return value as Result
    const { name, message, code } = error
    if (typeof code === 'number') throw new DOMException(message, name)
    const Kind = name === 'TypeError' ? TypeError : name === 'RangeError' ? RangeError : Error
    throw Object.assign(new Kind(message), { code })
  }

  private start(): NonNullable<HelperThread['link']> {
    const source = `
      const { port, done } = require('node:worker_threads').workerData
      const handle = ${this.handler}
      port.on('message', async (request) => {
        try {
          port.postMessage({ value: await handle(request) })
        } catch ({ name, message, code }) {
          port.postMessage({ error: { name, message, code } })
        }
        Atomics.store(done, 0, 1)
        Atomics.notify(done, 0)
      })`
    const { port1, port2 } = new MessageChannel()
    const done = new Int32Array(new SharedArrayBuffer(4))
    const isolated = { execArgv: [], env: {}, stdout: true, stderr: true }
    new Worker(source, { ...isolated, eval: true, workerData: { port: port2, done }, transferList: [port2] }).unref()
    return { port: port1, done }
  }
}
