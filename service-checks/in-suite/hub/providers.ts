/** Records what outside systems answer to the tests, and answers the trials in their place. */
import { STATUS_CODES } from 'node:http'
import { Obstructed } from '../../../stores/contract/obstacle.ts'
import type { Relay } from '../../../stores/databases/relay.ts'
import { httpDecoder, type HttpMessage } from '../../../sim/protocols/http.ts'
import { httpStep } from '../../../sim/protocols/http-steps.ts'
import { acceptedMail, SEND_CONTENT, smtpDecoder, type SmtpMessage } from '../../../sim/protocols/smtp.ts'
import type { StepRequest } from '../../../sim/protocols/steps.ts'
import type { Peer } from '../../agent/protocol.ts'
import { API, type Link, type LinkRequest, serviceNameOf } from './link.ts'
import { isTelemetry } from './telemetry.ts'

export type Request = Extract<HttpMessage, { type: 'request' }>
export type Response = Extract<HttpMessage, { type: 'response' }>

export interface RecordedCall {
  readonly service: string
  readonly request: Request
  readonly response: Response
}

export type FindResponse = (link: Link, request: Request) => Response | undefined

export const SEND_MAIL: StepRequest = { label: 'send mail', key: 'send mail', effect: 'commit' }
/** For a collector that only trials call, as when they report an injected error. */
const ACCEPTED = { status: 200, headers: [], body: Buffer.alloc(0) }
const FRAMING_HEADERS = new Set(['content-length', 'transfer-encoding', 'connection', 'keep-alive'])
const SMTP_FAILURE = Buffer.from('451 Local error in processing (injected)\r\n')
const SMTP_REPLIES: Readonly<Record<string, string>> = {
  EHLO: '250-petrel\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN',
  AUTH: '235 Accepted',
  DATA: `${SEND_CONTENT} Continue`,
  STARTTLS: '502 Not available',
  QUIT: '221 Bye',
}

export function addressOf({ host, port }: Peer): string {
  return port === 0 ? host : `${host}:${port}`
}

/** The recorded calls that are like a request, with those that have the same path if there are any. */
export function callsLike(
  calls: readonly RecordedCall[],
  service: string,
  { method, path }: Request,
): readonly RecordedCall[] {
  const { key } = httpStep(method, path)
  const alike = calls.filter(
    (call) => call.service === service && httpStep(call.request.method, call.request.path).key === key,
  )
  const same = alike.filter(({ request }) => request.path === path)
  return same.length > 0 ? same : alike
}

/** Takes the place of a server that is not a store. Nothing is sent anywhere. */
export function standInFor(link: Link, isNew: boolean, findResponse: FindResponse): Relay {
  const { protocol, obstacle } = link.peer
  if (protocol === 'smtp' && isNew) link.send(Buffer.from('220 petrel ESMTP\r\n'))
  const refuse = (): readonly LinkRequest[] => [
    requestOf(link, [], () => {
      throw new Obstructed(obstacle?.kind ?? 'unrecorded call', addressOf(link.peer))
    }),
  ]
  return {
    isInTransaction: false,
    split:
      protocol === 'http' ? httpStandIn(link, findResponse) : protocol === 'smtp' ? smtpStandIn(link, isNew) : refuse,
    isBlocked: async () => false,
    leaveCopy: async () => {},
    close: async () => {},
  }
}

function requestOf(link: Link, steps: readonly StepRequest[], answer: () => Buffer): LinkRequest {
  const lose = (): Buffer => {
    link.reset()
    return Buffer.alloc(0)
  }
  return {
    steps,
    database: undefined,
    execute: async ({ fails }) => (fails === true ? lose() : answer()),
    withError: lose,
    summarize: (reply) => ({ text: /\b\d{3}\b[^\r]*/.exec(reply.toString('latin1'))?.[0] ?? 'connection reset' }),
  }
}

/** It ends the connection, so that the client does not keep it for the tests. */
function encodeResponse({ status, headers, body }: Pick<Response, 'status' | 'headers' | 'body'>): Buffer {
  const fields = [
    ...headers.filter(([name]) => !FRAMING_HEADERS.has(name)),
    ['content-length', body.length],
    ['connection', 'close'],
  ]
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`,
    ...fields.map(([name, value]) => `${name}: ${value}`),
  ]
  return Buffer.concat([Buffer.from(`${head.join('\r\n')}\r\n\r\n`), body])
}

function errorResponse(status: number): Buffer {
  const body = Buffer.from(JSON.stringify({ error: `${STATUS_CODES[status]} (injected)` }))
  return encodeResponse({ status, headers: [['content-type', 'application/json']], body })
}

function httpStandIn(link: Link, findResponse: FindResponse): Relay['split'] {
  const decoder = httpDecoder()
  const to = serviceNameOf(link.peer)
  const replayed = (sent: Request): LinkRequest => {
    if (isTelemetry(sent)) return requestOf(link, [], () => encodeResponse(findResponse(link, sent) ?? ACCEPTED))
    const { method, path, headers, body } = sent
    const step = httpStep(method, path)
    const answer = (): Buffer => {
      const response = findResponse(link, sent)
      if (response === undefined) throw new Obstructed('unrecorded call', `${step.key} on ${to}`)
      const { status } = response
      request.call = {
        from: API,
        to,
        method,
        path,
        headers: Object.fromEntries(headers),
        body: Buffer.from(body).toString(),
        status,
        response,
      }
      return encodeResponse(response)
    }
    const request: LinkRequest = { ...requestOf(link, [step], answer), errorResponse }
    return request
  }
  return (bytes) => {
    const requests = decoder.push('client', bytes).flatMap((one) => (one.type === 'request' ? replayed(one) : []))
    // Such as a WebSocket that was opened before the check.
    const refusal = requestOf(link, [], () => {
      throw new Obstructed('unknown protocol', addressOf(link.peer))
    })
    return decoder.isBroken ? [refusal] : requests
  }
}

function smtpStandIn(link: Link, isNew: boolean): Relay['split'] {
  const [decoder, follow] = [smtpDecoder(), acceptedMail()]
  const accepted = (sent: SmtpMessage): LinkRequest => {
    const success = Buffer.from(`${(sent.type === 'command' && SMTP_REPLIES[sent.verb]) || '250 OK'}\r\n`)
    const answer = (reply: Buffer): Buffer => {
      request.mail = [sent, ...decoder.push('server', reply)].map(follow).at(-1)
      return reply
    }
    const request = requestOf(link, sent.type === 'content' ? [SEND_MAIL] : [], () => answer(success))
    if (isNew) return request
    // The tests have opened this connection and may still need it, so a fault must not reset it.
    request.execute = async ({ fails }) => answer(fails === true ? SMTP_FAILURE : success)
    request.withError = () => SMTP_FAILURE
    return request
  }
  return (bytes) => decoder.push('client', bytes).map(accepted)
}
