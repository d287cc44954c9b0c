/** A browser keeps the cookies of a failed response, and sends them with its retry. */
import { headerOf } from '../../../sim/protocols/http.ts'
import type { HttpRequest, HttpResponse } from '../../agent/protocol.ts'

function nameOf(cookie: string): string {
  return cookie.split('=', 1)[0]!
}

/** A cookie that a response clears stays as it was, because its user would sign in again before retrying. */
export function withCookiesOf(responses: readonly HttpResponse[], request: HttpRequest): HttpRequest {
  const fields = responses.flatMap(({ headers }) => headers).filter(([name]) => name === 'set-cookie')
  const received = fields.map(([, value]) => value.split(';', 1)[0]!.trim())
  const added = received.filter((cookie) => cookie !== `${nameOf(cookie)}=`)
  if (added.length === 0) return request
  const own = headerOf(request.headers, 'cookie')?.split(/;\s*/) ?? []
  const byName = new Map([...own, ...added].map((cookie) => [nameOf(cookie), cookie]))
  const otherHeaders = request.headers.filter(([name]) => name !== 'cookie')
  return { ...request, headers: [...otherHeaders, ['cookie', [...byName.values()].join('; ')]] }
}
