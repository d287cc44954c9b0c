import type { JSONRPCRequest, JSONRPCServer } from 'json-rpc-2.0'
import { z } from 'zod'
import type { HttpAnswer, HttpExchange, ServedRoute } from '../../../runtime/http/routes.ts'
import { schemaWords } from '../../../sim/validation/schema-words.ts'
import { auditAs } from '../access/audit.ts'
import { found, refused } from './answers.ts'

/** JSON-RPC methods, and the routes that implement them. */
const METHODS: Readonly<Record<string, string>> = {
  search: 'GET /api/search',
  'files.get': 'GET /api/files/:id',
  'files.delete': 'DELETE /api/files/:id',
  'nodes.list': 'GET /api/nodes',
  'replication.read': 'GET /api/replication/read/:id',
  'replication.write': 'POST /api/replication/write',
  'replication.merkleRoot': 'GET /api/replication/merkle/root',
}
const MAX_BODY_BYTES = 16 << 20
const MAX_CALLS = 100
const INVALID_PARAMS = -32_602

const flatParams = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]).transform(String))

/** JSON-RPC 2.0 for nodes and administrators, who have the rights of all these routes. */
export function rpcRoute(routes: readonly ServedRoute[]): ServedRoute {
  return {
    method: 'POST',
    path: '/api/rpc',
    right: 'internal:rpc',
    body: 'bytes',
    mostBodyBytes: MAX_BODY_BYTES,
    serve: (exchange) => serve(routes, exchange),
  }
}

async function serve(routes: readonly ServedRoute[], exchange: HttpExchange): Promise<HttpAnswer> {
  const { JSONRPCErrorException, JSONRPCServer: Server } = await import('json-rpc-2.0')
  const server = new Server({ errorListener: () => undefined })
  const calls: string[] = []
  for (const [name, target] of Object.entries(METHODS)) {
    const route = routes.find(({ method, path }) => `${method} ${path}` === target)
    if (route === undefined) continue
    server.addMethod(name, async (params: { readonly id?: unknown; readonly path?: unknown } | undefined) => {
      calls.push(`${name}(${String(params?.id ?? params?.path ?? '')})`)
      auditAs(exchange.response, calls.join(' '))
      const { status, body } = await call(route, params ?? {}, exchange)
      if (status < 400) return body
      throw new JSONRPCErrorException(
        (body as { readonly error: string }).error,
        status === 400 ? INVALID_PARAMS : status,
      )
    })
  }
  const reply = await dispatch(server, Buffer.from(exchange.body as Uint8Array).toString())
  return reply === null ? { status: 204 } : found(reply)
}

/** Batches are split here: the library unwraps a batch with one response, and throws on `null` in a batch. */
async function dispatch(server: JSONRPCServer, text: string): Promise<unknown> {
  let body: unknown
  try {
    body = JSON.parse(text)
  } catch {
    return server.receiveJSON(text)
  }
  const isBatch = Array.isArray(body) && body.length > 0
  const requests = isBatch ? (body as unknown[]) : [body]
  if (requests.length > MAX_CALLS)
    return { jsonrpc: '2.0', id: null, error: { code: 413, message: `a batch can have at most ${MAX_CALLS} calls` } }
  const replies = await Promise.all(requests.map((request) => server.receive({ ...(request as JSONRPCRequest) })))
  const given = replies.filter((reply) => reply !== null)
  return isBatch && given.length > 0 ? given : (given[0] ?? null)
}

async function call(route: ServedRoute, params: unknown, exchange: HttpExchange): Promise<HttpAnswer> {
  const parsed = (typeof route.body === 'object' ? route.body : flatParams).safeParse(params)
  if (!parsed.success) return refused(400, schemaWords(parsed.error))
  const query = route.body === undefined ? (parsed.data as Record<string, string>) : {}
  if (route.path.includes(':id') && query['id'] === undefined) return refused(400, '"id" is required')
  return (await route.serve({ ...exchange, parameters: query, query, body: parsed.data }))!
}
