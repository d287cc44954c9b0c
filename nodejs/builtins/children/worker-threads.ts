import { EventEmitter } from 'node:events'
import type { Readable, Writable } from 'node:stream'
import { isNativeError } from 'node:util/types'
import real, { type WorkerOptions } from 'node:worker_threads'
import { codedError } from '../../host/errors.ts'
import type { Ending } from '../../host/family.ts'
import type { Member, Program } from '../../host/program.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { SimulatedPort, type Transfer } from '../message-channel.ts'
import { simulated } from '../refused.ts'
import { Handle } from '../sockets/handle.ts'
import type { Network } from '../sockets/network.ts'
import { createChild, inputOf, outputOf, startChild, tellParent } from './launch.ts'

/** `node:worker_threads`. A thread is another program on the node, so threads interleave only between callbacks. */
export function workerThreadsOf(network: Network, channels: object): object {
  const data = new Map<unknown, unknown>()
  return simulated('worker_threads', real, {
    isMainThread: true,
    parentPort: null,
    threadId: 0,
    workerData: null,
    resourceLimits: {},
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
    markAsUntransferable: () => {},
    markAsUncloneable: () => {},
    isMarkedAsUntransferable: () => false,
    receiveMessageOnPort: SimulatedPort.take,
    Worker: class Worker extends SimulatedWorker {
      constructor(script: string | URL, options: WorkerOptions = {}) {
        super(network, data, script, options)
      }
    },
    ...channels,
  })
}

class SimulatedWorker extends EventEmitter {
  threadId: number
  readonly stdin: Writable | null
  readonly stdout: Readable
  readonly stderr: Readable
  readonly resourceLimits = {}
  readonly performance = { eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }) }
  readonly #thread: Member
  readonly #port: SimulatedPort
  readonly #handle: Handle

  constructor(network: Network, data: ReadonlyMap<unknown, unknown>, script: string | URL, options: WorkerOptions) {
    super()
    const { program } = network
    if (typeof script === 'string' && !options.eval && !/^\.{0,2}\//.test(script))
      throw codedError(
        'ERR_WORKER_PATH',
        `The worker script must be an absolute path or start with './' or '../'. Received "${script}"`,
        TypeError,
      )
    const parcel = SimulatedPort.pack([options.workerData, data], options.transferList)
    const launch = {
      [options.eval ? 'source' : 'script']: String(script),
      arguments: (options.argv ?? []).map(String),
      execArgv: options.execArgv,
      // Without this variable, Piscina's workers block on shared memory between tasks.
      env: { ...(typeof options.env === 'object' ? options.env : program.process.env), PISCINA_DISABLE_ATOMICS: '1' },
    }
    const thread = createChild(program, launch, (ending) =>
      tellParent(thread, 'the exit of a thread', () => this.#exited(ending)),
    )
    thread.program.isThread = true
    thread.program.process.pid = program.process.pid
    if (options.env === real.SHARE_ENV) thread.program.process.env = program.process.env
    const [port, parentPort] = SimulatedPort.pair(program, thread.program)
    const threadId = (this.threadId = ++program.family.lastThreadId)
    this.#thread = thread
    this.#port = port
    this.#handle = new Handle(network, 'MessagePort')
    this.#handle.setActive(true)
    const forward = (message: unknown): void => this.#handle.callBack(() => this.emit('message', message))
    this.on(
      'removeListener',
      (event) => event === 'message' && this.listenerCount(event) === 0 && port.off(event, forward),
    )
    this.on('newListener', (event) => event === 'message' && this.listenerCount(event) === 0 && port.on(event, forward))
    this.stdin = options.stdin ? inputOf(thread) : null
    this.stdout = outputOf(options.stdout ? thread : undefined, 1)
    this.stderr = outputOf(options.stderr ? thread : undefined, 2)
    startChild(thread, () => {
      const [workerData, inherited] = parcel(thread.program) as [unknown, Map<string, string>]
      const own = thread.builtin('worker_threads') as typeof real
      Object.assign(own, { isMainThread: false, parentPort, threadId, workerData })
      for (const [key, value] of inherited) own.setEnvironmentData(key, value)
      tellParent(thread, 'a thread coming online', () => this.emit('online'))
    })
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    this.#port.postMessage(value, transfer)
  }

  async terminate(): Promise<number | undefined> {
    if (this.#handle.isClosed) return undefined
    const program: Program = this.#thread.program
    this.ref()
    program.family.post(program.parent!, program, 'worker.terminate', () => program.die(1))
    return await new Promise((resolve) => this.once('exit', resolve))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate()
  }

  ref(): void {
    this.#handle.ref()
  }

  unref(): void {
    this.#handle.unref()
    this.#port.unref()
  }

  #exited(ending: Ending): void {
    for (let next; (next = SimulatedPort.take(this.#port));) this.emit('message', next.message)
    this.#port.close()
    this.#handle.close()
    for (const stream of [this.stdout, this.stderr]) stream.push(null)
    if ('error' in ending) this.#handle.callBack(() => this.emit('error', copyOfError(ending.error)))
    this.threadId = -1
    this.#handle.callBack(() => this.emit('exit', 'code' in ending ? ending.code : 1))
  }
}

function copyOfError(error: unknown): unknown {
  if (!isNativeError(error)) return error
  const Kind = [TypeError, RangeError, SyntaxError].find(({ name }) => name === error.name) ?? Error
  const copy = Object.assign(adopt(new Kind(error.message)), error, { stack: error.stack })
  return Object.defineProperty(copy, 'name', { value: error.name, writable: true, configurable: true })
}
