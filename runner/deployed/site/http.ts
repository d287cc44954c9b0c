/** HTTP as an outside client speaks it. It shares no code with the clients that Petrel deploys. */
import type http from 'node:http'
import type https from 'node:https'
import { buffer } from 'node:stream/consumers'
import { inlineBuiltin } from '../../../nodejs/host/inline-client.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import { type HttpHeaders, type HttpRequest, NOT_SENT_CODES } from '../../../nodes/system/http/messages.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'

export interface Endpoint {
  readonly host: NodeId
  readonly port: number
  /** In PEM. Without it, the requests are plain HTTP. */
  readonly tls?: Pick<https.RequestOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized'> | undefined
  readonly headers?: HttpHeaders | undefined
  /** The statuses that the manual lists for this API, if it lists them. */
  readonly statuses?: readonly number[] | undefined
}

export interface Answer {
  readonly status: number
  readonly headers: HttpHeaders
  readonly body: string
}

export interface NoAnswer {
  readonly status: undefined
  /** The error's code, such as `ECONNRESET`. */
  readonly code: string
  readonly mayHaveArrived: boolean
}

export type Reply = Answer | NoAnswer

/** Each request has a connection of its own, so that a refused connection proves that it was not sent. */
export function exchange(
  program: Program,
  endpoint: Endpoint,
  request: HttpRequest,
  { timeoutMs, onSent }: { readonly timeoutMs: Millis; readonly onSent: () => void },
): Promise<Reply> {
  const { host, port, tls } = endpoint
  const { method, path, body } = request
  const headers = { ...request.headers, ...endpoint.headers }
  const client = inlineBuiltin(tls === undefined ? 'http' : 'https') as typeof http | typeof https
  const { promise, resolve } = Promise.withResolvers<Reply>()
  const giveUp = ({ code, message }: NodeJS.ErrnoException): void =>
    resolve({ status: undefined, code: code ?? message, mayHaveArrived: !NOT_SENT_CODES.has(code ?? '') })
  const outgoing = client.request({ host, port, method, path, headers, agent: false, ...tls }, (response) => {
    const head = { status: response.statusCode!, headers: { ...response.headers } as HttpHeaders }
    buffer(response).then((bytes) => resolve({ ...head, body: bytes.toString() }), giveUp)
  })
  outgoing.on('error', giveUp).end(body, onSent)
  const cancel = program.wake(() => outgoing.destroy(new Error('no answer in time')), timeoutMs)
  return promise.finally(cancel)
}

export function describeReply(reply: Reply): string {
  return reply.status === undefined ? reply.code : `${reply.status} ${reply.body.trim().slice(0, 300)}`
}

/** The body of an answer, which the manual says is JSON. */
export function documentOf<Document>({ body }: Answer): Document {
  return JSON.parse(body) as Document
}
