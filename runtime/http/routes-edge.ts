/** Carries real HTTP requests to the routes inside a machine, and their responses back. */
import { NOT_JSON } from '../../nodes/system/http/body.ts'
import type { HttpMessage, HttpResponse } from '../../nodes/system/http/messages.ts'
import type { Route } from '../../nodes/system/http/route.ts'
import { DEFAULT_ANSWER_MS, type Http } from '../../nodes/system/http/routes-part.ts'
import { textOf } from './body.ts'
import type { HttpEdgeOptions } from './http-edge.ts'
import type { HttpQuestion, HttpRoute } from './routes.ts'

/** The name of the service, and so the sender of a machine's real requests. */
export const HTTP_SERVICE = '.http'

/** The machine answers every request itself, so the server's own timeout only catches a node that is stuck. */
const SLACK_MS = 5_000
const MAX_ANSWER_MS = 120_000

/** The server matches the routes too, but only to know which headers to pass on, and how many bytes to read. */
export function edgeOf({ routes, pages = {}, timeoutMs = DEFAULT_ANSWER_MS, withdraw }: Http): HttpEdgeOptions {
  return {
    pages,
    isDrainedByMachine: true,
    limits: { answerMs: timeoutMs < Infinity ? timeoutMs + SLACK_MS : MAX_ANSWER_MS },
    routes: routes.map(edgeRouteOf),
    ...(withdraw && { withdraw: (id: number): HttpMessage => ({ type: 'http/withdraw', id }) }),
    answer: (tagged) => {
      const message = tagged as HttpMessage
      return message.type === 'http/response' ? { id: message.id, answer: message.response } : undefined
    },
  }
}

function edgeRouteOf({ method, path, headerNames, maxBodyBytes }: Route<unknown>): HttpRoute {
  const ask = ({ id, request, body: bytes }: HttpQuestion): HttpMessage | HttpResponse => {
    const body = textOf(bytes as Uint8Array)
    if (body === undefined) return NOT_JSON.answer
    const given = headerNames.filter((name) => request.headers[name] !== undefined)
    const headers = Object.fromEntries(given.map((name) => [name, String(request.headers[name])]))
    return { type: 'http/request', id, request: { method: request.method!, path: request.url!, headers, body } }
  }
  return { method, path, body: 'bytes', mostBodyBytes: maxBodyBytes, ask }
}
