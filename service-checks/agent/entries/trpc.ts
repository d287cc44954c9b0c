/** Procedures that tests call through a tRPC caller. They are presented as the requests that a client would send. */
import { STATUS_CODES } from 'node:http'
import { fromBase64, type HttpRequest, type HttpResponse, toBase64 } from '../protocol.ts'
import { intercept } from '../native.ts'
import { state } from '../state.ts'
import { isNewRequest, Original, type Transformer } from './originals.ts'

/** Version 10 has `rawInput`, and version 11 `getRawInput`. */
interface ProcedureCall {
  readonly path: string
  readonly type: string
  readonly ctx?: unknown
  readonly rawInput?: unknown
  readonly getRawInput?: () => Promise<unknown>
}

type Procedure = (call: ProcedureCall) => Promise<unknown>

interface Router {
  readonly _def?: {
    readonly _config?: { transformer?: Transformer }
    readonly procedures?: Readonly<Record<string, Procedure>>
  }
}

const JSON_HEADERS = [['content-type', 'application/json']] as const
/** The codes of tRPC's errors are the names of HTTP statuses. */
const STATUSES = new Map([
  ...Object.entries(STATUS_CODES).map(
    ([status, name]) => [name!.toUpperCase().replaceAll(' ', '_'), Number(status)] as const,
  ),
  ['UNPROCESSABLE_CONTENT', 422],
  ['PARSE_ERROR', 400],
])

/** That of the router for which a caller was last made. A procedure does not know its own. */
let transformer: Transformer | undefined
/** The procedures of the routers, by path. */
const procedures = new Map<string, Procedure>()
const contextIds = new WeakMap<object, number>()

/** Watches the routers and procedures that are made with the result of `initTRPC.create()`. */
export function watchTrpc(root: { readonly procedure: object }): object {
  watchBuilder(root.procedure)
  for (const name of ['router', 'mergeRouters']) intercept(root, name, (proceed) => watchRouter(proceed() as Router))
  intercept(root, 'createCallerFactory', (proceed, [router]) => {
    noteRouter(router)
    return proceed()
  })
  return root
}

/** Each method of a builder returns another builder, or the finished procedure. */
function watchBuilder(builder: object): object {
  for (const name of Object.keys(builder))
    intercept(builder, name, (proceed) => {
      const result = proceed() as object
      return typeof result === 'function' ? watchProcedure(result as Procedure) : watchBuilder(result)
    })
  return builder
}

function watchRouter(router: Router): Router {
  noteRouter(router)
  intercept(router, 'createCaller', (proceed) => {
    noteRouter(router)
    return proceed()
  })
  return router
}

function noteRouter(router: Router): void {
  for (const [path, procedure] of Object.entries(router._def?.procedures ?? {})) procedures.set(path, procedure)
  transformer = router._def?._config?.transformer
}

function watchProcedure(procedure: Procedure): Procedure {
  return new Proxy(procedure, {
    apply: (_procedure, self, parameters: [ProcedureCall?]) => {
      const [call] = parameters
      const isRequest = typeof call?.path === 'string' && (call.type === 'mutation' || call.type === 'query')
      return isRequest && isNewRequest() ? capture(procedure, call) : Reflect.apply(procedure, self, parameters)
    },
  })
}

async function capture(procedure: Procedure, call: ProcedureCall): Promise<unknown> {
  const input = (await call.getRawInput?.()) ?? call.rawInput
  const body = jsonOf(input)
  const original = new Original(state.realm, { kind: 'procedure', input, transformer }, ({ request, borrowed }) => {
    if (borrowed !== undefined) return callOtherProcedure(request, call)
    // The original input may have dates and other values that JSON loses.
    if (request.body === body) return responseOf(procedure(call))
    const rawInput: unknown = JSON.parse(fromBase64(request.body).toString())
    return responseOf(procedure({ ...call, rawInput, getRawInput: async () => rawInput }))
  })
  const path = (original.pattern = `/${call.path}`)
  const result = original.start(() => procedure(call))
  const request = { method: call.type === 'query' ? 'GET' : 'POST', path, headers: JSON_HEADERS, body }
  const context: object = Object(call.ctx)
  if (!contextIds.has(context)) contextIds.set(context, original.id)
  await original.answered({
    context: contextIds.get(context),
    request,
    response: await responseOf(result),
    clientPort: undefined,
    obstacle: undefined,
  })
  return await result
}

/** Sends the request of another test in the context of this call, which has the user and often the database. */
async function callOtherProcedure(
  { method, path: target, body }: HttpRequest,
  call: ProcedureCall,
): Promise<HttpResponse> {
  const path = target.slice(1)
  const procedure = procedures.get(path)
  if (procedure === undefined) throw new Error(`no procedure ${path}`)
  const rawInput: unknown = body === '' ? undefined : JSON.parse(fromBase64(body).toString())
  const type = method === 'GET' ? 'query' : 'mutation'
  return await responseOf(procedure({ ...call, path, type, rawInput, getRawInput: async () => rawInput }))
}

function jsonOf(value: unknown): string {
  try {
    return toBase64(
      JSON.stringify(value, (_key, item: unknown) => (typeof item === 'bigint' ? String(item) : item)) ?? '',
    )
  } catch {
    // A caller can pass a value that refers to itself.
    return ''
  }
}

function responseOf(result: Promise<unknown>): Promise<HttpResponse> {
  return result.then(
    (value) => ({ status: 200, headers: JSON_HEADERS, body: jsonOf(value) }),
    (error) => ({
      status: STATUSES.get(error?.code) ?? 500,
      headers: JSON_HEADERS,
      body: jsonOf({ message: error?.message }),
    }),
  )
}
