/** Builds the copies of a request, and classifies their responses. */
import { withEdit } from '../../search/data/arguments.ts'
import type { Operation } from '../../search/data/spec.ts'
import { type CallResult, MAX_MESSAGE_LENGTH, type SentRequest } from '../../search/data/trial.ts'
import { defaultOutcome, resultText } from '../../search/run/calls.ts'
import { sentRequestOf } from '../../search/run/observations.ts'
import { headerOf } from '../../../sim/protocols/http.ts'
import { bodyOf, type ObservedRequest, redirectIn } from '../hub/requests.ts'
import { type CopyOrder, fromBase64, type HttpRequest, type HttpResponse, toBase64 } from '../../agent/protocol.ts'

/** A request to send in trials. */
export interface Sendable {
  /** Its application, its mocks and the replies of its providers are those of this one. */
  readonly original: ObservedRequest
  readonly request: HttpRequest
  /** Where a successful response leads. */
  readonly redirect: string | undefined
  /** Set for a request that is checked as a refusal, because it writes all the same. */
  readonly expectedStatus?: number | undefined
  /** Set if `original` is from another test. It goes to the application of the request with the id `sender`. */
  readonly borrowed?: { readonly sender: number; readonly isFromSameProcess: boolean }
}

/** Returns the response, or the message of an error. */
export type Send = (request: Sendable) => Promise<HttpResponse | string>

/** A copy has a connection of its own, and its response must be readable. */
const TRANSPORT_HEADERS = new Set(['connection', 'content-length', 'transfer-encoding', 'expect', 'accept-encoding'])

export function copyOf({ method, path, headers, body }: HttpRequest, edit: Operation['edit']): HttpRequest {
  const bytes = fromBase64(body)
  const { target, content } = edit
    ? withEdit(path, headerOf(headers, 'content-type'), bytes, edit)
    : { target: path, content: bytes }
  const kept = headers.filter(([name]) => !TRANSPORT_HEADERS.has(name))
  return {
    method,
    path: target,
    headers: [...kept, ['content-length', String(content.length)]],
    body: toBase64(content),
  }
}

export function addressCopy({ original: { captured }, borrowed }: Sendable): Pick<CopyOrder, 'original' | 'borrowed'> {
  if (borrowed === undefined) return { original: captured.id }
  const original = borrowed.isFromSameProcess ? captured.id : undefined
  return { original: borrowed.sender, borrowed: { pattern: captured.pattern, original } }
}

export function parsed(request: HttpRequest): SentRequest {
  const headers = Object.fromEntries(request.headers)
  return sentRequestOf({ ...request, headers, body: fromBase64(request.body).toString() })
}

/** `response` is the message of an error if there was none. */
export function classify(
  { redirect, expectedStatus }: Sendable,
  response: HttpResponse | string,
): Omit<CallResult, 'operation' | 'durationMs'> {
  if (typeof response === 'string') return { outcome: 'unknown', text: response.slice(0, MAX_MESSAGE_LENGTH) }
  const { status } = response
  // A redirect to another page, such as that of the login, acknowledges nothing.
  const target = redirectIn(response)
  if (target !== undefined && target !== redirect) return { outcome: 'unknown', text: `${status} to ${target}` }
  const body = bodyOf(response)
  const outcome = status === expectedStatus ? 'ok' : defaultOutcome({ status, body })
  return { outcome, status, text: resultText(status, outcome), body }
}
