/** Applications that tests call as a function from a Request to a Response: Hono, and the route files of Next.js. */
import { type DeclaredRoute, fromBase64, type HttpRequest, type HttpResponse } from '../protocol.ts'
import { type AnyFunction, type Arguments, intercept, isThenable } from '../native.ts'
import { origins, state } from '../state.ts'
import { declareRoutes } from './declared-routes.ts'
import { copyBody } from './fetch-bodies.ts'
import { isNewRequest, Original, type RouteContext } from './originals.ts'

interface Hono {
  readonly routes?: readonly DeclaredRoute[]
  readonly router: { match(method: string, path: string): [[[unknown, { method: string; path: string }]][]] }
}

interface HandlerCall {
  readonly app: object
  readonly method: string
  readonly pattern: string | undefined
  /** A test may call a route handler without one, or with an object that only resembles one. */
  readonly request: Request | undefined
  readonly context?: RouteContext
  readonly handle: (request: Request | undefined) => unknown
}

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']
/** What a server answers if its handler throws. */
const SERVER_ERROR: HttpResponse = { status: 500, headers: [], body: '' }

/** The handlers of the route files that have been loaded, by pattern. */
const routeFiles = new Map<string | undefined, Readonly<Record<string, unknown>>>()
const watchedApps = new WeakSet<Hono>()

export function watchHono(app: Hono): Hono {
  if (watchedApps.has(app)) return app
  watchedApps.add(app)
  intercept(app, 'fetch', (proceed, [request, ...rest]) => {
    const { method, url } = request as Request
    const [matches] = app.router.match(method, new URL(url).pathname)
    const pattern = matches.map(([[, route]]) => route).find((route) => route?.method === method)?.path
    const handle = (one: Request | undefined): unknown => {
      declareRoutes(origins.getStore(), app, () => app.routes ?? [])
      return proceed([one, ...rest])
    }
    if (isNewRequest()) return capture({ app, method, pattern, request, handle })
    const origin = origins.getStore()
    if (origin !== undefined) origin.pattern ??= pattern
    return handle(request)
  })
  return app
}

/** Returns the exports of a route file with its handlers watched. It is the same object if that can be changed. */
export function watchRouteFile(exports: Record<string, unknown>, pattern: string): object {
  const descriptors = Object.getOwnPropertyDescriptors(exports)
  const methods = METHODS.filter((method) => typeof exports[method] === 'function')
  const isChangeable = methods.every((method) => descriptors[method]?.configurable === true)
  routeFiles.set(pattern, Object.fromEntries(methods.map((method) => [method, exports[method]])))
  for (const method of methods) {
    const value = new Proxy(exports[method] as AnyFunction, {
      apply: (handler, self, [request, ...rest]: Arguments) => {
        const handle = (one: Request | undefined): unknown => handler.call(self, one, ...rest)
        if (!isNewRequest()) return handle(request)
        return capture({ app: state.realm, method, pattern, request, context: rest[0] ?? {}, handle })
      },
    })
    descriptors[method] = { value, enumerable: true, configurable: true, writable: true }
  }
  return Object.defineProperties(isChangeable ? exports : {}, descriptors)
}

/**
 * Finds the Next.js handler for a request. A route handler serves one route, so the request of another test needs its
 * own, and its own parameters.
 */
function findRouteHandler(
  { method, path }: HttpRequest,
  pattern: string | undefined,
  hasRequest: boolean,
): HandlerCall['handle'] {
  const handler = routeFiles.get(pattern)?.[method]
  if (typeof handler !== 'function' || !hasRequest) throw new Error(`no handler for ${method} ${pattern}`)
  const segments = path.split('?')[0]!.split('/')
  const params: Record<string, string> = {}
  for (const [index, part] of pattern!.split('/').entries()) {
    const name = /^\[(\w+)\]$/.exec(part)?.[1]
    if (name !== undefined) params[name] = decodeURIComponent(segments[index] ?? '')
  }
  // The parameters are a promise from Next.js 15 on, and a plain object before.
  return (request) => handler(request, { params: Object.assign(Promise.resolve(params), params) })
}

function capture({ app, method, pattern, request, context, handle }: HandlerCall): unknown {
  const isReal = typeof request?.clone === 'function'
  const url = new URL(isReal ? request.url : 'http://localhost')
  const head = { method, path: url.pathname + url.search, headers: isReal ? [...request.headers] : [] }
  const requestBody = isReal ? copyBody(request) : ''
  const entry = { kind: 'handler', host: url.host, isImitation: !isReal && request !== undefined, context } as const
  const original = new Original(app, entry, async ({ request: sent, borrowed }) => {
    const { path, headers, body } = sent
    const init = {
      method: borrowed === undefined ? (request?.method ?? method) : sent.method,
      headers: headers.map(([name, value]): [string, string] => [name, value]),
      body: body === '' ? null : fromBase64(body),
    }
    const copy = isReal ? new (request.constructor as typeof Request)(url.origin + path, init) : request
    const isForOtherFile = borrowed !== undefined && context !== undefined
    const send = isForOtherFile ? findRouteHandler(sent, borrowed.pattern, isReal) : handle
    return (await responseOf(new Promise((resolve) => resolve(send(copy))))) ?? SERVER_ERROR
  })
  original.pattern = pattern
  const report = async (result: unknown): Promise<void> => {
    const [body, response] = await Promise.all([requestBody, responseOf(result)])
    // A synchronous result cannot be kept from the test.
    const isHeld = isThenable(result) && body !== undefined && response !== undefined
    await original.answered({
      request: { ...head, body: body ?? '' },
      response: response ?? { ...SERVER_ERROR, status: 200 },
      clientPort: undefined,
      obstacle: isHeld ? undefined : { kind: 'stream' },
    })
  }
  let result: unknown
  try {
    result = original.start(() => handle(request))
  } finally {
    if (!isThenable(result)) void report(result)
  }
  return isThenable(result) ? report(result).then(() => result) : result
}

/** Undefined for a stream. The caller of the handler still gets its error. */
async function responseOf(result: unknown): Promise<HttpResponse | undefined> {
  const [settled] = await Promise.allSettled([result as Response | undefined])
  if (settled.status === 'rejected' || settled.value?.status === undefined) return SERVER_ERROR
  const { status, headers, clone } = settled.value
  if (typeof clone !== 'function') return { status, headers: [], body: '' }
  const body = await copyBody(settled.value)
  return body === undefined ? undefined : { status, headers: [...headers], body }
}
