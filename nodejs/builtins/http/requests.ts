import type { IncomingMessage } from 'node:http'
import type { SimulatedSocket } from '../sockets/socket.ts'
import type { HttpSocket } from './parsers.ts'

/** The index of the parser's `kOnMessageBegin` callback. */
const MESSAGE_BEGINS = 0

interface Exchange {
  /** When the request's first byte arrived. For the first request, when the connection was accepted. */
  beganMs: number
  /** Set once the headers have been parsed. */
  request: IncomingMessage | undefined
}

/** Tracks the current request on each connection of an HTTP server. Upgraded connections are excluded. */
export class Requests {
  private readonly exchanges = new Map<SimulatedSocket, Exchange>()

  /** Starts tracking a connection. Call this after Node has attached its parser. */
  follow(socket: SimulatedSocket, now: () => number): void {
    const exchange: Exchange = { beganMs: now(), request: undefined }
    this.exchanges.set(socket, exchange)
    socket.once('close', () => this.exchanges.delete(socket))
    const { parser } = socket as HttpSocket
    if (parser === undefined || parser === null) return
    parser[MESSAGE_BEGINS] = () => Object.assign(exchange, { beganMs: now(), request: undefined })
  }

  head(request: IncomingMessage): void {
    const exchange = this.exchanges.get(request.socket as unknown as SimulatedSocket)
    if (exchange !== undefined) exchange.request = request
  }

  sockets(): readonly SimulatedSocket[] {
    return [...this.exchanges.keys()].filter((socket) => (socket as HttpSocket).parser)
  }

  /** Returns the connections whose last request and response are both complete. */
  idle(): readonly SimulatedSocket[] {
    return this.sockets().filter((socket) => {
      const answer = (socket as HttpSocket)._httpMessage
      return this.exchanges.get(socket)!.request?.complete === true && (!answer || answer.finished)
    })
  }

  /** Returns the connections that have exceeded the headers timeout or the request timeout. 0 disables a timeout. */
  late(nowMs: number, headMs: number, wholeMs: number): readonly SimulatedSocket[] {
    // Node swaps the limits if the one for the head is the longer one.
    if (wholeMs > 0 && headMs > wholeMs) return this.late(nowMs, wholeMs, headMs)
    return this.sockets().filter((socket) => {
      const { request, beganMs } = this.exchanges.get(socket)!
      const isLate = (limitMs: number): boolean => limitMs > 0 && beganMs + limitMs < nowMs
      return request?.complete !== true && (isLate(wholeMs) || (request === undefined && isLate(headMs)))
    })
  }
}
