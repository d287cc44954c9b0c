/** Answers requests from a table such as `{ 'POST /charges': { id: 'ch_1' } }`. */
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { wildcardSource } from '../../../sim/encoding/regexp.ts'

/** What the function of a route receives. */
export interface FakeRequest {
  readonly method: string
  /** Without the query. */
  readonly path: string
  /** The values of `:name` in the route. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, string>>
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  // oxlint-disable-next-line typescript/no-explicit-any -- as in Express, a body is usable without a cast
  readonly body: any
}

/** A `Response`, a status, a text, or a value to send as JSON. Undefined gives status 204. */
export type FakeReply = object | number | string | boolean | null | undefined | void

/** Replies by route: `'POST /charges'`, `'GET /users/:id'`, `'/files/*'` for every method, or `'*'`. The first match counts. */
export type FakeRoutes = Readonly<Record<string, ((request: FakeRequest) => FakeReply) | FakeReply>>

type Scheme = 'https' | 'http'

/** Returns undefined if it has no response. Simulated TLS cannot always be told from plain text, so it may try both schemes. */
export type Responder = (requestWith: (scheme: Scheme) => Request, likely: Scheme) => Promise<Response | undefined>

interface Route {
  readonly method: string | undefined
  readonly pattern: RegExp
  readonly names: readonly string[]
  readonly reply: FakeRoutes[string]
}

const ROUTE = /^(?:([a-z-]+) +)?(\/[^\s?]*|\*)$/i
/** A colon within a segment is literal, as in Google's `/topics/orders:publish`. */
const PARAMETER = /(?<=\/):(\w+)/g

/** Throws if a route is invalid. */
export function responderOfRoutes(table: FakeRoutes): Responder {
  const routes = Object.entries(table).map(([text, reply]) => routeOf(text, reply))
  return async (requestWith) => {
    const request = requestWith('https')
    const { pathname: path, searchParams } = new URL(request.url)
    const { method } = request
    const route = routes.find((one) => (one.method ?? method) === method && one.pattern.test(path))
    if (route === undefined) return undefined
    if (typeof route.reply !== 'function') return responseOf(route.reply)
    const values = route.pattern.exec(path)!.slice(1)
    const params = Object.fromEntries(route.names.map((name, index) => [name, decoded(values[index]!)]))
    const [query, headers] = [Object.fromEntries(searchParams), Object.fromEntries(request.headers)]
    const body = bodyOf(await request.text(), headers['content-type'])
    return responseOf((await route.reply({ method, path, params, query, headers, body })) as FakeReply)
  }
}

function routeOf(text: string, reply: Route['reply']): Route {
  const [, method, path] = ROUTE.exec(text) ?? []
  if (path === undefined)
    throw new UsageError(
      'bad-option',
      `httpFake(): ${JSON.stringify(text)} is not a route. Write it like 'POST /charges' or 'GET /users/:id', without a host or query.`,
    )
  if (isResponse(reply))
    throw new UsageError(
      'bad-option',
      `httpFake(): a Response can be read only once. For ${text}, return it from a function.`,
    )
  if (typeof reply === 'number') checkStatus(reply)
  const source = wildcardSource(path.replace(/\/$/, '')).replaceAll(PARAMETER, '([^/]+)')
  const names = Array.from(path.matchAll(PARAMETER), ([, name]) => name!)
  return { method: method?.toUpperCase(), pattern: new RegExp(`^${source}/?$`), names, reply }
}

/** Invalid escapes stay as they are. */
function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    return segment
  }
}

/** JSON and forms are parsed. Any other body, including invalid JSON, is its text. */
function bodyOf(text: string, contentType = ''): unknown {
  if (text === '') return undefined
  if (/x-www-form-urlencoded/i.test(contentType)) return Object.fromEntries(new URLSearchParams(text))
  try {
    return JSON.parse(text) as unknown
  } catch {
    return text
  }
}

/** Not `instanceof`, because jest and packages have classes of their own. */
function isResponse(reply: unknown): reply is Response {
  return Object.prototype.toString.call(reply) === '[object Response]'
}

function checkStatus(status: number): void {
  if (Number.isInteger(status) && status >= 200 && status <= 599) return
  throw new UsageError(
    'bad-option',
    `httpFake(): ${status} is not a status from 200 to 599. To send a number, use Response.json(${status}).`,
  )
}

function responseOf(reply: FakeReply): Response {
  if (isResponse(reply)) return reply
  if (reply === undefined) return new Response(null, { status: 204 })
  if (typeof reply === 'string' || ArrayBuffer.isView(reply)) return new Response(reply as string)
  if (typeof reply !== 'number') return Response.json(reply)
  checkStatus(reply)
  return new Response(null, { status: reply })
}
