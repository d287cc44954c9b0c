import type { ClusterSettings } from 'node:cluster'
import { EventEmitter } from 'node:events'
import type { Member } from '../../host/program.ts'
import { adopt } from '../../host/realm/adopt.ts'
import type { Network, SocketAddress } from '../sockets/network.ts'
import { LISTENING } from '../sockets/server.ts'
import { fork } from './child-process.ts'
import { tellParent } from './launch.ts'

/** A `ChildProcess` in the primary, and `process` in the worker itself. */
type Endpoint = EventEmitter & {
  readonly connected: boolean
  send(...items: unknown[]): boolean
  disconnect(): void
}

interface Controls {
  disconnect(): void
  kill(signal?: string): void
}

class Worker extends EventEmitter {
  readonly id: number
  readonly process: Endpoint
  state = 'none'
  exitedAfterDisconnect: boolean | undefined
  readonly #controls: Controls

  constructor(id: number, endpoint: EventEmitter, controls: Controls) {
    super()
    this.id = id
    this.process = endpoint as Endpoint
    this.#controls = controls
    for (const event of ['message', 'error']) endpoint.on(event, (...items) => this.emit(event, ...items))
  }

  send(...items: unknown[]): boolean {
    return this.process.send(...items)
  }

  isConnected(): boolean {
    return this.process.connected
  }

  isDead(): boolean {
    return this.state === 'dead'
  }

  disconnect(): this {
    this.exitedAfterDisconnect = true
    this.#controls.disconnect()
    return this
  }

  kill(signal?: string): void {
    this.#controls.kill(signal)
  }

  destroy(signal?: string): void {
    this.kill(signal)
  }
}

/** `node:cluster`. Its functions are fields, because programs import them by name. */
export class Cluster extends EventEmitter {
  isPrimary = true
  isMaster = true
  isWorker = false
  worker: Worker | undefined
  readonly workers: Record<number, Worker> = adopt({})
  settings: ClusterSettings = {}
  schedulingPolicy = 2
  readonly SCHED_NONE = 1
  readonly SCHED_RR = 2
  readonly Worker = Worker
  readonly #network: Network
  #lastId = 0

  constructor(network: Network) {
    super()
    this.#network = network
  }

  readonly setupPrimary = (settings?: ClusterSettings): void => {
    this.settings = { ...this.settings, ...settings }
    process.nextTick(() => this.emit('setup', this.settings))
  }

  readonly setupMaster = this.setupPrimary

  readonly fork = (env?: object): Worker => {
    const { program } = this.#network
    const { argv } = program.process as unknown as NodeJS.Process
    const { exec = argv[1]!, args = argv.slice(2), ...options } = this.settings
    const announce = (state: string, event: string, ...items: unknown[]): void => {
      worker.state = state
      worker.emit(event, ...items)
      this.emit(event, worker, ...items)
    }
    const child = fork(this.#network, [exec, args, { ...options, env: { ...program.process.env, ...env } }], (own) => {
      ;(own.builtin('cluster') as Cluster).#becomeWorker(worker)
      tellParent(own, 'a worker coming online', () => announce('online', 'online'))
      own.program.process.on(LISTENING, ({ address, port }: SocketAddress) => {
        const where = { addressType: 4, address: address === '::' ? null : address, port, fd: undefined }
        tellParent(own, 'a worker listening', () => announce('listening', 'listening', adopt(where)))
      })
    })
    const member: Member = program.family.members.at(-1)!
    const leave = (): unknown => (member.builtin('cluster') as Cluster).worker!.disconnect()
    const worker: Worker = new Worker(++this.#lastId, child, {
      disconnect: () => program.family.post(program, member.program, 'worker.disconnect', leave),
      kill: (signal) => child.kill(signal),
    })
    worker.on('message', (...items) => this.emit('message', worker, ...items))
    child.once('disconnect', () => {
      worker.exitedAfterDisconnect ??= false
      announce('disconnected', 'disconnect')
    })
    child.once('exit', (...status) => {
      delete this.workers[worker.id]
      announce('dead', 'exit', ...status)
    })
    process.nextTick(() => this.emit('fork', worker))
    return (this.workers[worker.id] = worker)
  }

  readonly disconnect = (done?: () => void): void => {
    const connected = Object.values(this.workers).filter((worker) => worker.isConnected())
    afterAll(
      connected,
      (worker, next) => worker.disconnect().once('disconnect', next),
      () => done?.(),
    )
  }

  #becomeWorker(inPrimary: Worker): void {
    const { program, servers } = this.#network
    const worker: Worker = new Worker(inPrimary.id, program.process, {
      disconnect: () => {
        inPrimary.exitedAfterDisconnect = true
        afterAll(
          [...servers],
          (server, next) => server.close(next),
          () => worker.isConnected() && worker.process.disconnect(),
        )
      },
      kill: () => {
        inPrimary.exitedAfterDisconnect = true
        program.exit(0)
      },
    })
    worker.state = 'online'
    program.isClusterWorker = true
    program.process.once('disconnect', () => {
      worker.emit('disconnect')
      if (!worker.exitedAfterDisconnect) program.exit(0)
    })
    Object.assign(this, { isPrimary: false, isMaster: false, isWorker: true, worker })
  }
}

function afterAll<Item>(items: readonly Item[], start: (item: Item, next: () => void) => void, done: () => void): void {
  let left = items.length + 1
  const next = (): unknown => --left === 0 && done()
  for (const item of items) start(item, next)
  process.nextTick(next)
}
