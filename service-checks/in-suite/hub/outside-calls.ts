/** Follows the real connections of one process to anything but a relayed store. */
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import { accessOfRequests } from '../../../stores/contract/data-access.ts'
import { httpDecoder, type HttpMessage } from '../../../sim/protocols/http.ts'
import { httpStep } from '../../../sim/protocols/http-steps.ts'
import type { StepRequest } from '../../../sim/protocols/steps.ts'
import { type AgentMessage, fromBase64, type Peer } from '../../agent/protocol.ts'
import type { Hub } from './hub.ts'
import { type Link, serviceNameOf } from './link.ts'
import { addressOf, type RecordedCall, type Request, type Response, SEND_MAIL } from './providers.ts'
import type { TakenStep } from './requests.ts'
import { isTelemetry } from './telemetry.ts'

/** The request that makes a call. */
export interface Caller {
  readonly taken: TakenStep[]
  readonly calls: RecordedCall[]
  obstacle: Obstacle | undefined
}

interface Connection {
  readonly peer: Peer
  readonly localPort: number
  readonly decoder: ReturnType<typeof httpDecoder>
  readonly requests: Request[]
  caller: Caller | undefined
  isWaiting: boolean
}

/** Matches the path segments that may be shown. Any other part of a path may be an id, or the key of a webhook. */
const PLAIN_SEGMENT = /^(?:[a-z_-]{0,15}|v\d)$/

const EMPTY_SUCCESS: Response = {
  type: 'response',
  status: 200,
  statusText: 'OK',
  headers: [['content-type', 'application/json']],
  body: Buffer.from('{}'),
}

export class OutsideCalls {
  private readonly hub: Hub
  private readonly connections = new Map<number, Connection>()
  private readonly withheldSockets = new Set<number>()

  constructor(hub: Hub) {
    this.hub = hub
  }

  get isWaiting(): boolean {
    return [...this.connections.values()].some(({ isWaiting }) => isWaiting)
  }

  opened({ socket, peer, localPort }: Extract<AgentMessage, { type: 'open' }>): void {
    if (peer.isRelayed || localPort === undefined) return
    // Runners and Docker talk over pipes.
    if (peer.port !== 0) this.hub.outsidePeers.push(peer)
    this.connections.set(socket, {
      peer,
      localPort,
      decoder: httpDecoder(),
      requests: [],
      caller: undefined,
      isWaiting: false,
    })
  }

  observed({ socket, side, bytes }: Extract<AgentMessage, { type: 'observed' }>, caller: Caller | undefined): void {
    const connection = this.connections.get(socket)!
    const { peer } = connection
    connection.caller = caller
    if (peer.protocol === 'http') {
      if (side === 'client') this.setWaiting(connection, true)
      this.read(connection, connection.decoder.push(side, fromBase64(bytes)))
    } else if (peer.protocol === 'smtp') {
      this.setWaiting(connection, side === 'client')
      this.noteStep(connection, SEND_MAIL)
    }
    const isKnown = peer.protocol === 'smtp' || (peer.protocol === 'http' && !connection.decoder.isBroken)
    if (isKnown) return
    this.setWaiting(connection, false)
    if (caller !== undefined && peer.port !== 0)
      caller.obstacle ??= peer.obstacle ?? { kind: 'unknown protocol', subject: addressOf(peer) }
  }

  calledLater({ socket, peer, requestLine, isWithheld }: Extract<AgentMessage, { type: 'later call' }>): void {
    if (isWithheld) this.withheldSockets.add(socket)
    else if (this.hub.isWithinSuite(peer)) return
    const [method, target = ''] = requestLine.split(/[ ?]/)
    const segments = target.split('/').map((segment) => (PLAIN_SEGMENT.test(segment) ? segment : '*'))
    const calls = isWithheld ? this.hub.withheldCalls : this.hub.laterCalls
    calls.add(`${method} ${addressOf(peer)}${segments.join('/')}`.trim())
  }

  isWithheld({ id }: Link): boolean {
    return this.withheldSockets.has(id)
  }

  /** A withheld call succeeds, because a client would otherwise keep its buffer and try again. */
  answerWithheld(link: Link, { method, path }: Request): Response | undefined {
    if (!this.isWithheld(link)) return undefined
    const kind = JSON.stringify([serviceNameOf(link.peer), httpStep(method, path).key])
    return this.hub.recordedCalls.get(kind)?.response ?? EMPTY_SUCCESS
  }

  closed(socket: number): void {
    const connection = this.connections.get(socket)
    if (connection === undefined) return
    this.read(connection, connection.decoder.end('server'))
    this.setWaiting(connection, false)
    this.connections.delete(socket)
  }

  private read(connection: Connection, messages: readonly HttpMessage[]): void {
    for (const message of messages) {
      if (message.type === 'request') {
        connection.requests.push(message)
        if (!isTelemetry(message)) this.noteStep(connection, httpStep(message.method, message.path))
      } else this.setWaiting(connection, false)
      if (message.type !== 'response' || connection.requests.length === 0) continue
      const call = { service: serviceNameOf(connection.peer), request: connection.requests.shift()!, response: message }
      connection.caller?.calls.push(call)
      const { key } = httpStep(call.request.method, call.request.path)
      if (message.status < 400) this.hub.recordedCalls.set(JSON.stringify([call.service, key]), call)
    }
  }

  private noteStep({ caller, peer }: Connection, step: StepRequest): void {
    caller?.taken.push({
      service: serviceNameOf(peer),
      key: step.key,
      isCall: true,
      access: () => accessOfRequests([step]),
    })
  }

  private setWaiting(connection: Connection, isWaiting: boolean): void {
    connection.isWaiting = isWaiting
    if (isWaiting) this.hub.callingPorts.add(connection.localPort)
    else this.hub.callingPorts.delete(connection.localPort)
  }
}
