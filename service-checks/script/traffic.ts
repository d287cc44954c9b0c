import { readRequestLine } from '../../sim/protocols/http-lines.ts'
import { hasReceivedDatagrams } from '../../nodejs/machine.ts'
import type { Flow, Segment, Socket } from '../../sim/delivery/connection.ts'
import type { SourceLine } from '../../sim/machine/kernel.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { httpDecoder, type HttpMessage } from '../../sim/protocols/http.ts'
import { httpSteps } from '../../sim/protocols/http-steps.ts'
import {
  acceptedMail,
  type Envelope,
  isSmtpGreeting,
  isSmtpHello,
  smtpDecoder,
  smtpSteps,
} from '../../sim/protocols/smtp.ts'
import { STEP_EFFECTS, type StepReader, type StepRequest, withoutIds } from '../../sim/protocols/steps.ts'
import type { World } from '../../sim/world.ts'
import { type AwsCall, awsCallReader } from './aws-calls.ts'
import type { RequestLabel, ServiceProvider } from '../../stores/contract/service-provider.ts'
import type { Services } from './services.ts'
import { TEST_NODE } from './test-node.ts'
import type { ServiceRequest } from './types.ts'
import { PREFACE } from '../../sim/protocols/http2.ts'
import { http2Steps } from '../../sim/protocols/http2-steps.ts'
import { type Http2Requests, http2Requests } from './http2-requests.ts'
import { StepSecrets } from './step-secrets.ts'

/** A request as it was sent. */
export interface Call extends StepRequest {
  /** The events from the client's previous input to this request. A timer set in them is probably its timeout. */
  readonly events: readonly [first: number, last: number]
  readonly bytes: Uint8Array
  /** The line that sent the request. Set only in a traced run. */
  readonly source: SourceLine | undefined
}

/** What one end of a connection wrote in one instant, such as a head and its body. */
export interface Message {
  readonly flow: Flow
  readonly isResponse: boolean
  readonly link: Link
  /** The requests that it carries or answers. Empty if it continues an earlier message. */
  readonly calls: Call[]
  /** The most significant of `calls`, or the call that this message continues. */
  call: Call
  status: number | undefined
  sizeBytes: number
  /** Its name in version 3 tokens. */
  readonly legacy: RequestLabel | undefined
}

/** The two ends of a connection. */
export interface Link {
  readonly client: NodeId
  readonly server: NodeId
  /** The services to which those replicas belong. */
  readonly from: string
  readonly to: string
  /** Set for HTTP/1. */
  decoder: ReturnType<typeof httpDecoder> | undefined
}

interface Connection extends Link {
  reader: StepReader | undefined
  http2?: Http2Requests
  smtp?: { readonly decoder: ReturnType<typeof smtpDecoder>; readonly accepted: ReturnType<typeof acceptedMail> }
  /** True while the server has greeted as a mail server does, and the client has not spoken. */
  isGreeted?: boolean
  /** True once the client has sent a WebSocket message. */
  hasFrames?: boolean
  readonly readAwsCall: ReturnType<typeof awsCallReader>
  last: Message | undefined
  lastSentUs: number
  lastStatus?: number | undefined
  /** The nth status answers the nth request. It may be sent before that request is complete. */
  readonly statuses: number[]
  /** The responses of HTTP/1, in the order of `statuses`. */
  readonly responses: HttpResponse[]
  /** What the client has sent, even if it has never arrived. Only for HTTP/1. */
  readonly sentBytes: Uint8Array[]
  requests: number
}

const MAX_REQUEST_LINE_BYTES = 8192
const FIRST_CONTROL_OPCODE = 8
const UNKNOWN: StepRequest = { label: 'data', key: 'data', effect: 'commit' }

function requestLine(bytes: Uint8Array): string | undefined {
  const request = readRequestLine(Buffer.from(bytes.subarray(0, MAX_REQUEST_LINE_BYTES)).toString('latin1'))
  return request && `${request.method} ${request.target.split('?')[0]}`
}

type HttpResponse = Extract<HttpMessage, { type: 'response' }>

export interface AnsweredRequest extends ServiceRequest {
  readonly response?: Pick<HttpResponse, 'headers' | 'body'> | undefined
}

/** A mail, and the replica that accepted it. */
export interface AcceptedMail extends Envelope {
  readonly to: NodeId
}

function isDecoded({ decoder, http2, smtp }: Connection): boolean {
  return (decoder ?? http2 ?? smtp) !== undefined
}

/** Chooses the protocol from the first bytes that the client sends. */
function readerFor(connection: Connection, provider: ServiceProvider | undefined, bytes: Uint8Array): StepReader {
  if (provider === undefined && requestLine(bytes) !== undefined) {
    connection.decoder = httpDecoder()
    return httpSteps()
  }
  if (Buffer.from(bytes.subarray(0, PREFACE.length)).toString() === PREFACE) {
    connection.http2 = http2Requests(connection.statuses)
    return http2Steps()
  }
  return {
    request: (request) => {
      const { label, weight = 1 } = provider?.describeRequest?.(request) ?? { label: UNKNOWN.label }
      return [{ label, key: withoutIds(label), effect: weight < 1 ? 'routine' : 'commit' }]
    },
  }
}

/** Divides the TCP traffic of a run into messages that faults can aim at, and remembers the HTTP requests. */
export class Traffic {
  /** False in the replay of a version 3 token, which counts messages instead of naming steps. */
  hasNamedSteps = true
  /** When the body last sent an HTTP request, and the response that it last received data of. */
  readonly testHttp: { sentMs: number; receivedMs: number; status?: number } = { sentMs: -1, receivedMs: -1 }
  private readonly world: World
  private readonly services: Services
  /** The connections, by client socket. */
  private readonly connections = new Map<Socket, Connection>()
  private readonly inFlight = new WeakMap<Segment, Message>()
  private readonly calls = new WeakMap<StepRequest, Call>()
  private readonly lastInputEvent = new Map<NodeId, number>()
  /** What servers have read and written. It is decoded only if the test asks. */
  private readonly undecoded: (readonly [Connection, 'client' | 'server', Uint8Array])[] = []
  private readonly callsToAws: AwsCall[] = []
  private awsEvents = 0
  private readonly acceptedMails: AcceptedMail[] = []
  private readonly stepSecrets = new StepSecrets()
  /** The steps at which the run has faults to inject, as `from to key`. */
  private readonly expected = new Set<string>()
  private readonly decoded: (readonly [Omit<ServiceRequest, 'status'>, Connection, index: number])[] = []

  constructor(world: World, services: Services) {
    this.world = world
    this.services = services
  }

  /** Older tokens name some steps by a less specific key. If a token has such a step, the run uses that key too. */
  expectStep(id: string): void {
    this.stepSecrets.expect(id)
    this.expected.add(id.replace(/[<>]([^\s+]+)\+?/, ' $1'))
  }

  /** The name of a step, or of its file, without secrets. */
  maskName(name: string): string {
    return this.stepSecrets.mask(this.world.secrets.mask(name))
  }

  sent(flow: Flow, segment: Segment): void {
    const { bytes } = segment
    const connection = this.connectionOf(flow)
    const isResponse = flow.from.id < 0
    if (!isResponse) this.stepSecrets.learn(connection, bytes)
    if (isResponse && isDecoded(connection)) this.undecoded.push([connection, 'server', bytes])
    this.chooseReader(connection, flow, bytes)
    if (!isResponse && connection.decoder !== undefined) connection.sentBytes.push(bytes)
    const isSameInstant = connection.last?.flow === flow && connection.lastSentUs === this.world.nowUs
    const message = isSameInstant ? connection.last! : this.begin(connection, flow, segment)
    const add = (call: Call): void => {
      const isFirst = message.calls.push(call) === 1
      if (isFirst || STEP_EFFECTS.indexOf(call.effect) > STEP_EFFECTS.indexOf(message.call.effect)) message.call = call
    }
    if (flow.from.node.id === TEST_NODE && connection.decoder && requestLine(bytes))
      this.testHttp.sentMs = this.world.nowMs
    message.sizeBytes += bytes.length
    if (!isResponse)
      for (const request of connection.reader!.request(bytes)) add(this.callOf(request, connection, segment))
    else if (connection.reader?.response === undefined) add(message.call)
    else
      for (const { request, status } of connection.reader.response(bytes)) {
        add(this.calls.get(request) ?? this.callOf(request, connection, segment))
        message.status ??= status
        connection.lastStatus = status
      }
  }

  /** The message that begins with this segment. Each is returned once. */
  take(segment: Segment): Message | undefined {
    const message = this.inFlight.get(segment)
    this.inFlight.delete(segment)
    return message
  }

  received(flow: Flow, bytes: Uint8Array): void {
    const connection = this.connectionOf(flow)
    this.lastInputEvent.set(flow.to.node.id, this.world.hash.events + 1)
    if (flow.to.node.id === TEST_NODE && connection.lastStatus !== undefined)
      Object.assign(this.testHttp, { receivedMs: this.world.nowMs, status: connection.lastStatus })
    if (flow.to.id < 0 && isDecoded(connection)) this.undecoded.push([connection, 'client', bytes])
  }

  /** Resets the connections to replicas that are between two HTTP requests. */
  closeIdleHttp(): void {
    for (const [{ isOpen, flows }, { last, server, to, decoder }] of this.connections)
      if (isOpen && server !== to && decoder !== undefined && last?.status !== undefined && last.status !== 101)
        this.world.kernels.connections.break(flows!.out)
  }

  requests(): readonly ServiceRequest[] {
    this.decode()
    return this.decoded.map(([request, { statuses }, index]) => ({ ...request, status: statuses[index] }))
  }

  answeredRequests(): readonly AnsweredRequest[] {
    return this.requests().map((request, position) => {
      const [, { responses }, index] = this.decoded[position]!
      return { ...request, response: responses[index] }
    })
  }

  /** Returns the path and query of each request to a service, including the requests that a fault has dropped. */
  listTargets(service: string): readonly string[] {
    this.decode()
    const targets = this.decoded.filter(([, { to }]) => to === service).map(([{ path }]) => path)
    for (const { to, sentBytes } of this.connections.values()) {
      if (to !== service) continue
      for (const message of httpDecoder().push('client', Buffer.concat(sentBytes)))
        if (message.type === 'request') targets.push(message.path)
    }
    return targets
  }

  mails(): readonly AcceptedMail[] {
    this.decode()
    return this.acceptedMails
  }

  awsCalls(): readonly AwsCall[] {
    this.decode()
    return this.callsToAws
  }

  /** Whether another service has sent it anything but HTTP requests and SMTP. */
  hasUnreadInput(service: string): boolean {
    if (this.services.named(service).some(({ node }) => hasReceivedDatagrams(node.machine))) return true
    this.decode()
    return [...this.connections.values()].some((connection) => {
      const { from, to, reader, isGreeted, decoder, smtp, hasFrames } = connection
      if (to !== service || from === service || from === TEST_NODE || reader === undefined || isGreeted) return false
      return !isDecoded(connection) || (decoder ?? smtp?.decoder)?.isBroken === true || hasFrames === true
    })
  }

  private chooseReader(connection: Connection, flow: Flow, bytes: Uint8Array): void {
    if (connection.reader !== undefined && connection.isGreeted !== true) return
    const { from, to } = connection
    const provider = this.services.planOf((flow.from.id < 0 ? flow.from : flow.to).node)?.provider
    const namesMail = this.hasNamedSteps && !this.expected.has(`${from} ${to} ${UNKNOWN.key}`)
    if (flow.from.id < 0) {
      if (connection.last !== undefined || provider !== undefined || !namesMail || !isSmtpGreeting(bytes)) return
      connection.isGreeted = true
      connection.reader = smtpSteps()
      return
    }
    const isSmtp = provider === undefined && isSmtpHello(bytes)
    if (isSmtp) connection.smtp = { decoder: smtpDecoder(), accepted: acceptedMail() }
    // FTP greets in the same way.
    if (!isSmtp || connection.isGreeted !== true) connection.reader = readerFor(connection, provider, bytes)
    connection.isGreeted = false
  }

  private decode(): void {
    for (const [connection, side, bytes] of this.undecoded.splice(0)) {
      for (const message of connection.smtp?.decoder.push(side, bytes) ?? []) {
        const envelope = connection.smtp!.accepted(message)
        if (envelope !== undefined) this.acceptedMails.push({ ...envelope, to: connection.server })
      }
      for (const [request, stream] of connection.http2?.(side, bytes) ?? [])
        this.decoded.push([{ from: connection.client, to: connection.server, ...request }, connection, stream])
      for (const message of connection.decoder?.push(side, bytes) ?? []) {
        connection.readAwsCall(message)
        if (message.type === 'response') {
          connection.statuses.push(message.status)
          connection.responses.push(message)
        }
        if (message.type === 'websocket' && side === 'client' && message.opcode < FIRST_CONTROL_OPCODE)
          connection.hasFrames = true
        if (message.type !== 'request') continue
        const { method, path } = message
        const [headers, body] = [Object.fromEntries(message.headers), Buffer.from(message.body).toString()]
        const { client: from, server: to } = connection
        this.decoded.push([{ from, to, method, path, headers, body }, connection, connection.requests++])
      }
    }
  }

  private begin(link: Connection, flow: Flow, segment: Segment): Message {
    const { last } = link
    const isResponse = flow.from.id < 0
    const own = this.hasNamedSteps || isResponse ? undefined : this.legacyLabel(flow, segment.bytes)
    const legacy = own ?? (isResponse || last?.flow === flow ? last?.legacy : undefined)
    const call = last?.call ?? this.callOf(UNKNOWN, link, segment)
    link.last = { flow, isResponse, link, calls: [], call, status: undefined, sizeBytes: 0, legacy }
    link.lastSentUs = this.world.nowUs
    this.inFlight.set(segment, link.last)
    return link.last
  }

  private callOf(given: StepRequest, { client, from, to }: Link, { bytes, cause }: Segment): Call {
    const { formerKey, former = formerKey === undefined ? undefined : { ...given, key: formerKey } } = given
    const isRenamed =
      former === undefined || (this.hasNamedSteps && !this.expected.has(`${from} ${to} ${this.maskName(former.key)}`))
    const request = isRenamed ? given : former
    const events = [this.lastInputEvent.get(client) ?? 0, cause] as const
    const call = { bytes, events, source: this.world.io?.lastSource, ...request }
    call.key = this.maskName(request.key)
    if (request.name !== undefined) call.name = this.maskName(request.name)
    this.calls.set(given, call)
    return call
  }

  private legacyLabel(flow: Flow, bytes: Uint8Array): RequestLabel | undefined {
    const provider = this.services.planOf(flow.to.node)?.provider
    if (provider !== undefined) return provider.describeRequest?.(bytes)
    const label = requestLine(bytes)
    return label === undefined ? undefined : { label }
  }

  private connectionOf({ from, to }: Flow): Connection {
    const [client, server] = from.id > 0 ? [from, to] : [to, from]
    let connection = this.connections.get(client)
    if (connection === undefined) {
      const { machine, clock } = this.world.node(server.node.id)
      connection = {
        client: client.node.id,
        server: server.node.id,
        from: this.services.nameOf(client.node),
        to: this.services.nameOf(server.node),
        reader: this.services.planOf(server.node)?.provider?.steps?.(machine && { machine, socket: server.id }),
        decoder: undefined,
        last: undefined,
        lastSentUs: 0,
        readAwsCall: awsCallReader(
          this.callsToAws,
          this.services.nameOf(server.node),
          server.port,
          () => this.awsEvents++,
          () => clock.wallMs(this.world.nowUs),
        ),
        statuses: [],
        responses: [],
        sentBytes: [],
        requests: 0,
      }
      this.connections.set(client, connection)
    }
    return connection
  }
}
