import type { AnyMachine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type ClientOperation, type Reply, workloadClient } from '../../workload-client.ts'
import {
  type HttpMessage,
  type HttpRequest,
  type HttpResponse,
  isHttpRequest,
  NOT_SENT_CODES,
} from '../http/messages.ts'
import { STATUS_OF_FULL_STORE, STATUS_OF_OUTCOME } from '../outcome.ts'

export interface HttpClientOptions {
  /** How long to wait for a response, before the outcome is unknown. Default: 1 s. */
  readonly timeoutMs?: Millis
  /** Returns the request to send in place of the planned one, such as one with a token from an earlier response. */
  readonly prepare?: (
    planned: HttpRequest,
    answered: readonly { readonly input: HttpRequest; readonly output: HttpResponse }[],
  ) => HttpRequest
}

interface Setup {
  readonly servers: readonly NodeId[]
  readonly operations: readonly ClientOperation[]
  readonly timeoutFactor: number
}

const DEFAULT_TIMEOUT_MS = 1_000
/** These statuses promise that the request had no effect. */
const WITHOUT_EFFECT: ReadonlySet<number> = new Set([
  STATUS_OF_OUTCOME.refused,
  413,
  STATUS_OF_OUTCOME.failed,
  STATUS_OF_FULL_STORE,
])

/**
 * The client of a system with routes. Each operation's input is a request, and its output is the response. The statuses
 * 400, 413 and 503 are recorded as failures without effect, and other statuses from 500 as unknown outcomes.
 */
export function httpClient(options: HttpClientOptions = {}): (setup: Setup) => AnyMachine {
  const { timeoutMs = DEFAULT_TIMEOUT_MS, prepare } = options
  return ({ servers, operations, timeoutFactor }) =>
    workloadClient<HttpMessage, HttpRequest>({
      servers,
      operations,
      timeoutMs: timeoutMs * timeoutFactor,
      ...(prepare && { prepare: (planned, answered) => prepare(planned, answered as Parameters<typeof prepare>[1]) }),
      request: ({ id, input }) => ({ type: 'http/request', id, request: checked(input) }),
      reply: readReply,
    })
}

function checked(input: HttpRequest): HttpRequest {
  if (isHttpRequest(input)) return input
  throw new TypeError(`an operation must be a request such as { method: 'PUT', path: '/a', body: JSON.stringify(…) }`)
}

function readReply(message: HttpMessage): Reply | undefined {
  if (message.type === 'http/response') return replyOf(message.id, message.response)
  if (message.type !== 'http/error') return undefined
  return { operation: message.id, outcome: NOT_SENT_CODES.has(message.code) ? 'fail' : 'info', reason: message.code }
}

function replyOf(operation: number, { status, headers = {}, body = '' }: HttpResponse): Reply {
  const reason = `${status} ${body}`.trim()
  if (WITHOUT_EFFECT.has(status)) return { operation, outcome: 'fail', reason }
  if (status >= 500) return { operation, outcome: 'info', reason }
  return { operation, outcome: 'ok', output: { status, headers, body } }
}
