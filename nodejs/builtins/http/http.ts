import real from 'node:http'
import { adopt } from '../../host/realm/adopt.ts'
import type { Sandbox } from '../../host/sandbox.ts'
import { ancestor, callable } from '../ancestor.ts'
import { simulated } from '../refused.ts'
import { connectBy } from '../sockets/net.ts'
import type { SimulatedSocket } from '../sockets/socket.ts'
import { type HttpHost, httpServerOf } from './server.ts'

type Headers = Readonly<Record<string, unknown>> | readonly unknown[]
type ResponseCallback = (answer: real.IncomingMessage) => void

/** The internal method in which Node serializes a response's headers and adds `Date`. */
interface WithHeader {
  _storeHeader(line: string, headers: Headers | null): void
}

const SHARED = [
  'IncomingMessage',
  'OutgoingMessage',
  '_connectionListener',
  'isValidHeaderName',
  'isValidHeaderValue',
  'setMaxIdleHTTPParsers',
  'validateHeaderName',
  'validateHeaderValue',
  'websocketMask',
  'websocketUnmask',
]

/** `node:http`: Node's own parser, agents and messages, over simulated connections and on the simulated clock. */
export function httpOf(host: Omit<HttpHost, 'module'>, sandbox: Sandbox): object {
  const own: HttpHost = { ...host, module: () => http }
  const { Agent, ClientRequest, Server, ServerResponse } = sandbox.classesOf(httpClasses, own)
  const request = (target: string | URL | object, ...more: unknown[]): real.ClientRequest =>
    new ClientRequest(target, ...more)
  const http = simulated(
    'http',
    real,
    {
      Agent,
      globalAgent: new Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }),
      ClientRequest,
      Server,
      ServerResponse,
      METHODS: adopt([...real.METHODS]),
      STATUS_CODES: { ...real.STATUS_CODES },
      maxHeaderSize: 16_384,
      createServer: (...items: unknown[]) => new Server(...items),
      request,
      get: (target: string | URL | object, ...more: unknown[]): real.ClientRequest => {
        const outgoing = request(target, ...more)
        outgoing.end()
        return outgoing
      },
    },
    SHARED,
  ) as typeof real
  return http
}

interface HttpClasses {
  readonly Agent: typeof real.Agent
  readonly ClientRequest: new (target: string | URL | object, ...more: unknown[]) => real.ClientRequest
  readonly Server: new (...items: unknown[]) => object
  readonly ServerResponse: object
}

function httpClasses(host: () => HttpHost): HttpClasses {
  const ServerResponse = responseClassOf(host)
  return {
    Agent: agentOf(host),
    ClientRequest: requestOf(host),
    Server: httpServerOf(host, ServerResponse),
    ServerResponse,
  }
}

function requestOf(host: () => HttpHost): HttpClasses['ClientRequest'] {
  class ClientRequest extends ancestor(real.ClientRequest) {
    constructor(target: string | URL | object, ...more: unknown[]) {
      const done = more.find((item) => typeof item === 'function') as ResponseCallback | undefined
      const options = (typeof more[0] === 'object' ? more[0] : {}) as object
      const defaults = { _defaultAgent: host().module().globalAgent }
      if (typeof target === 'string' || target instanceof URL)
        super(target, { ...defaults, ...options } as unknown as ResponseCallback)
      else super({ ...defaults, ...target, ...options } as unknown as string)
      if (done !== undefined) this.once('response', done)
    }

    override emit(event: string | symbol, ...items: unknown[]): boolean {
      if (items[0] instanceof real.IncomingMessage) adopt(items[0].headers)
      return super.emit(event, ...items)
    }
  }
  return callable(ClientRequest)
}

function responseClassOf(host: () => HttpHost): object {
  class ServerResponse extends ancestor(real.ServerResponse) {
    _storeHeader(line: string, headers: Headers | null): void {
      const isDated = this.sendDate && !this.hasHeader('date') && !namesOf(headers).some((name) => /^date$/i.test(name))
      const { sendDate } = this
      const date = isDated ? new Date(host().program.ctx.wallClock).toUTCString() : undefined
      const areStored = headers === Reflect.get(this, STORED_HEADERS)
      // Node would take the date from the real clock.
      this.sendDate = false
      try {
        const all = date === undefined ? headers : withDate(areStored ? Object.values(headers ?? {}) : headers, date)
        ;(real.ServerResponse.prototype as unknown as WithHeader)._storeHeader.call(this, line, all)
      } finally {
        this.sendDate = sendDate
      }
    }
  }
  return callable(ServerResponse)
}

/** The symbol under which Node stores the headers set with `setHeader`. */
const STORED_HEADERS = Object.getOwnPropertySymbols(new real.OutgoingMessage()).find(
  ({ description }) => description === 'kOutHeaders',
)!

function withDate(headers: Headers | null, date: string): Headers {
  if (!Array.isArray(headers)) return { ...headers, Date: date }
  return Array.isArray(headers[0]) ? [...headers, ['Date', date]] : [...headers, 'Date', date]
}

/** Returns the header names from any form that `writeHead` accepts. For an array, the values are included too. */
function namesOf(headers: Headers | null): readonly string[] {
  return Array.isArray(headers) ? headers.flat().map(String) : Object.keys(headers ?? {})
}

function agentOf(host: () => HttpHost): typeof real.Agent {
  class Agent extends ancestor(real.Agent) {
    override createConnection(...items: unknown[]): SimulatedSocket {
      return connectBy(host().net.Socket, items)
    }
  }
  return callable(Agent) as unknown as typeof real.Agent
}
