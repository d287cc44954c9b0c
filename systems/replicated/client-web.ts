import type { Tagged } from '../../sim/machine/machine.ts'
import type { HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import type { HttpAnswer, HttpQuestion, ServedRoute } from '../../runtime/http/routes.ts'
import type { ClientRequest, SystemClient, SystemWeb, WebRoute } from './system.ts'
import type { Shown } from '../cluster/system/shown.ts'

/** Far longer than the client's own timeout, which gives a more informative error. */
const RESPONSE_TIMEOUT_MS = 120_000
const MAX_BODY_BYTES = 256 * 1024

interface PendingRequest {
  readonly request: ClientRequest
  readonly route: WebRoute
}

/** The HTTP interface of a system's client: a web page, and routes for its commands. */
export function clientWeb(
  client: SystemClient<unknown>,
  web: SystemWeb,
  otherRoutes: readonly ServedRoute[] = [],
): HttpEdgeOptions {
  const waiting = new Map<number, PendingRequest>()
  const ask = (route: WebRoute, question: HttpQuestion): Tagged | HttpAnswer => {
    const words = route.words(question)
    const request = typeof words === 'string' ? words : client.parse(words)
    if (typeof request === 'string') return { status: 400, body: { error: request } }
    waiting.set(question.id, { request, route })
    return request.message(question.id)
  }
  return {
    pages: { '/': web.page },
    limits: { answerMs: RESPONSE_TIMEOUT_MS, bodyBytes: MAX_BODY_BYTES },
    routes: [
      ...web.routes.map((route) => ({ ...route, ask: (question: HttpQuestion) => ask(route, question) })),
      ...otherRoutes,
    ],
    withdraw: web.withdraw,
    answer: (message) => {
      const id = client.idOf(message)
      const asked = id === undefined ? undefined : waiting.get(id)
      if (id === undefined || asked === undefined) return undefined
      waiting.delete(id)
      return { id, answer: answerOf(asked.request.read(message), asked.route) }
    },
  }
}

function answerOf({ outcome, text, document }: Shown, { statusOfNo }: WebRoute): HttpAnswer {
  const status = { yes: 200, no: statusOfNo, failed: 503, unknown: 504 }[outcome]
  return {
    status,
    body: { outcome, ...document, ...(status === 200 ? {} : { error: text }) },
    headers: { 'cache-control': 'no-store' },
  }
}
