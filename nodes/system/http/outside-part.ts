/** Calls an outside service from inside a machine, so that simulation runs its timeouts and errors too. */
import type { Context, Millis } from '../../../sim/machine/machine.ts'
import type { CallOutcome } from '../outcome.ts'
import { drawFirstId, MACHINE, type Part } from '../parts.ts'
import { findBadHeader, pickHeaders } from './headers.ts'
import { type HttpMessage, type HttpRequest, type HttpResponse, isHttpRequest, NOT_SENT_CODES } from './messages.ts'
import { exceedsBytes } from './route.ts'

/** An HTTP service that is not part of the system. */
export interface Outside {
  /** What precedes the path of each request, such as `https://api.example.com/v1`. */
  readonly url: string
  /** Default: 10 s. */
  readonly timeoutMs?: Millis
  /** For each header, the environment variable with its value. The host adds them, so they reach no recording. */
  readonly secrets?: Readonly<Record<string, string>>
  /** The lower-case names of the response headers that the machine sees. Default: none. */
  readonly responseHeaders?: readonly string[]
  /** A larger response ends the call as `unknown`. Default: 1 MiB. */
  readonly maxResponseBytes?: number
}

/** The messages between a machine and an outside service. Each `fetch` gets exactly one `fetched`, with its `tag`. */
export type Fetching<Tag = undefined> =
  | { readonly type: 'fetch'; readonly request: HttpRequest; readonly tag: Tag }
  | ({ readonly type: 'fetched'; readonly tag: Tag } & CallOutcome<HttpResponse>)

export const RESPONSE_TOO_LARGE = 'ERR_RESPONSE_TOO_LARGE'
const METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'PUT', 'POST', 'PATCH', 'DELETE', 'OPTIONS'])
const ENCODED_PATH = /^\/[\w\-.~!$&'()*+,;=:@/?%[\]]*$/
/** A real client would resolve these, and so leave the path that the machine has chosen. */
const DOT_SEGMENT = /^[^?]*\/(?:\.|%2e){1,2}(?:[/?]|$)/i

export function withOutsideDefaults(outside: Outside): Required<Outside> {
  return { timeoutMs: 10_000, secrets: {}, responseHeaders: [], maxResponseBytes: 1024 * 1024, ...outside }
}

interface State {
  nextId: number
  /** The tag of each call that has not ended. */
  readonly tags: Map<number, unknown>
}

type Message = HttpMessage | Fetching<unknown>
type Ctx = Context<Message, { readonly type: 'timeout'; readonly id: number }>

export function outsidePart(name: string, outside: Outside): Part {
  const { timeoutMs, responseHeaders, maxResponseBytes } = withOutsideDefaults(outside)

  const outcomeOf = ({ status, headers, body = '' }: HttpResponse): CallOutcome<HttpResponse> => {
    if (exceedsBytes(body, maxResponseBytes)) return { outcome: 'unknown', reason: RESPONSE_TOO_LARGE }
    return { outcome: 'ok', answer: { status, headers: pickHeaders(headers, responseHeaders), body } }
  }

  const call = (state: State, ctx: Ctx, request: HttpRequest, tag: unknown): void => {
    const reason = refusalOf(request)
    if (reason !== undefined) return ctx.send(MACHINE, { type: 'fetched', tag, outcome: 'refused', reason })
    const id = state.nextId++
    state.tags.set(id, tag)
    ctx.send(name, { type: 'http/request', id, request: { ...request, body: (request.body ?? '').toWellFormed() } })
    ctx.setTimer({ type: 'timeout', id }, timeoutMs)
  }

  return {
    takes: (from) => from === name,
    start: (ctx: Ctx): State => ({ nextId: drawFirstId(ctx), tags: new Map() }),
    onMessage: (state: State, ctx: Ctx, _from, message: Message) => {
      if (message.type === 'fetch') call(state, ctx, message.request, message.tag)
      else if (message.type === 'http/response') end(state, ctx, message.id, outcomeOf(message.response))
      else if (message.type === 'http/error') {
        const outcome = NOT_SENT_CODES.has(message.code) ? 'failed' : 'unknown'
        end(state, ctx, message.id, { outcome, reason: message.code })
      } else
        throw new TypeError(`the outside service ${name} takes messages of the type "fetch", not "${message.type}"`)
    },
    onTimer: (state: State, ctx: Ctx, { id }) =>
      end(state, ctx, id, { outcome: 'unknown', reason: 'no answer in time' }),
  }
}

function end({ tags }: State, ctx: Ctx, id: number, outcome: CallOutcome<HttpResponse>): void {
  if (!tags.has(id)) return
  ctx.send(MACHINE, { type: 'fetched', tag: tags.get(id), ...outcome })
  ctx.cancelTimer({ type: 'timeout', id })
  tags.delete(id)
}

/** Says why a real client could not send the request as it is. */
function refusalOf(request: HttpRequest): string | undefined {
  if (!isHttpRequest(request)) return 'a request needs a method and a path, and its headers and body must be text'
  const { method, path, headers, body = '' } = request
  if (!METHODS.has(method)) return `the method must be one of ${[...METHODS].join(', ')}`
  if (!ENCODED_PATH.test(path)) return 'the path must begin with a slash, and be percent-encoded'
  if (DOT_SEGMENT.test(path)) return 'the path must not have the segment . or ..'
  if (body !== '' && (method === 'GET' || method === 'HEAD')) return `a ${method} request must not have a body`
  return findBadHeader(headers)
}
