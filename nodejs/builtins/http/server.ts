import { EventEmitter } from 'node:events'
import real from 'node:http'
import realNet from 'node:net'
import { checkType } from '../../host/arguments.ts'
import type { Program } from '../../host/program.ts'
import { adopt } from '../../host/realm/adopt.ts'
import type { ProgramTimers, Timeout } from '../../host/timers.ts'
import { callable } from '../ancestor.ts'
import type { NetClasses } from '../sockets/net.ts'
import type { SimulatedSocket } from '../sockets/socket.ts'
import { Requests } from './requests.ts'

type Listener = (...items: unknown[]) => void
type Settings = Readonly<Record<'headersTimeout' | 'requestTimeout' | 'connectionsCheckingInterval', number>>
type Done = (error?: Error) => void

/** What `node:http` needs of a program. */
export interface HttpHost {
  readonly program: Program
  readonly timers: ProgramTimers
  readonly net: NetClasses
  /** The program's `node:http`. */
  readonly module: () => typeof real
}

/** `http.Server`. Extends the simulated `net.Server` and runs Node's HTTP implementation on its connections. */
export function httpServerOf(host: () => HttpHost, ServerResponse: object): NetClasses['Server'] {
  class Server extends host().net.Server {
    readonly #host = host()
    timeout!: number
    readonly #requests = new Requests()
    #checking: Timeout | undefined

    constructor(...items: unknown[]) {
      const options = (typeof items[0] === 'function' ? {} : (items[0] ?? {})) as real.ServerOptions
      checkType(options, 'options', 'object')
      const like = new real.Server({
        ...options,
        ServerResponse: options.ServerResponse ?? ServerResponse,
      } as real.ServerOptions)
      super({ noDelay: true, ...options, allowHalfOpen: true, pauseOnConnect: false })
      for (const key of Reflect.ownKeys(like)) if (!PLAIN.has(key)) Reflect.set(this, key, Reflect.get(like, key))
      const listener = items.find((item) => typeof item === 'function')
      if (listener !== undefined) this.on('request', listener as Listener)
      this.on('connection', like.listeners('connection')[0] as Listener)
      this.on('connection', (socket) =>
        this.#requests.follow(socket as SimulatedSocket, () => this.#host.program.ctx.now),
      )
      this.on('listening', () => this.#check())
    }

    override emit(event: string | symbol, ...items: unknown[]): boolean {
      if (event === 'listening') this.#host.program.httpServers.add(this)
      else if (event === 'close') this.#host.program.httpServers.delete(this)
      const [message] = items
      if (message instanceof real.IncomingMessage) {
        adopt(message.headers)
        this.#requests.head(message)
      }
      return super.emit(event, ...items)
    }

    /** Periodically enforces `headersTimeout` and `requestTimeout`. */
    #check(): void {
      const { connectionsCheckingInterval } = this as unknown as Settings
      const checkTimeouts = (): void => {
        const { headersTimeout, requestTimeout } = this as unknown as Settings
        for (const socket of this.#requests.late(this.#host.program.ctx.now, headersTimeout, requestTimeout))
          socket.emit('error', Object.assign(new Error('Request timeout'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' }))
      }
      if (this.#checking !== undefined) this.#host.timers.clear(this.#checking)
      this.#checking = this.#host.timers.setInterval(checkTimeouts, connectionsCheckingInterval).unref()
    }

    override close(done?: Done): this {
      this.closeIdleConnections()
      if (this.#checking !== undefined) this.#host.timers.clear(this.#checking)
      this.#checking = undefined
      return super.close(done)
    }

    override [EventEmitter.captureRejectionSymbol](...items: unknown[]): void {
      Reflect.apply(real.Server.prototype[EventEmitter.captureRejectionSymbol]!, this, items)
    }

    closeIdleConnections(): void {
      for (const socket of this.#requests.idle()) socket.destroy()
    }

    closeAllConnections(): void {
      for (const socket of this.#requests.sockets()) socket.destroy()
    }

    setTimeout(ms: number, done?: Listener): this {
      this.timeout = ms
      if (done !== undefined) this.on('timeout', done)
      return this
    }
  }
  return callable(Server)
}

/** The instance properties of `net.Server`. Any others on an `http.Server` are specific to HTTP. */
const PLAIN = new Set(Reflect.ownKeys(new realNet.Server()))
