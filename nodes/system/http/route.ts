import { utf8Length } from '../../../sim/encoding/utf8.ts'
import type { Schema } from '../../../sim/machine/protocol.ts'
import { schemaWords } from '../../../sim/validation/schema-words.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { type Body as ParsedBody, DEFAULT_MAX_BODY_BYTES, parseJsonBody, tooLarge, UNWANTED_BODY } from './body.ts'
import { isLowerCaseHeader, pickHeaders } from './headers.ts'
import { type HttpRequest, type HttpResponse, problem } from './messages.ts'
import type { HttpMethod, Match, Router } from './router.ts'

/** A response that a route gives by itself. `respondNow` creates it. */
export interface Immediate {
  readonly $response: HttpResponse
}

/** JSON has no symbols, so a client's body cannot pass for a response. */
const IS_IMMEDIATE = Symbol.for('petrel.immediate')

/** Lets a route answer without asking the machine, as when it refuses a request. */
export function respondNow(response: HttpResponse): Immediate {
  const marked = { $response: response, [IS_IMMEDIATE]: true }
  return marked
}

export function isImmediate(value: unknown): value is Immediate {
  return typeof value === 'object' && value !== null && IS_IMMEDIATE in value
}

type Texts = Readonly<Record<string, string>>

/** The names of a pattern's parameters: `job` for `GET /jobs/:job`. */
type ParameterNames<Pattern> = Pattern extends `${string}:${infer Name}/${infer Rest}`
  ? Name | ParameterNames<Rest>
  : Pattern extends `${string}:${infer Name}`
    ? Name
    : never

/** What a request must look like. One that does not fit gets status 400, or 413 if its body is too large. */
export interface RouteRules<Params, Query, Headers, Body> {
  readonly params?: Schema<Params>
  readonly query?: Schema<Query>
  /** A zod object with the lower-case names of the headers that the route sees. No other header reaches the machine. */
  readonly headers?: Schema<Headers> & { readonly shape: object }
  /** The schema of a JSON body. Without one, a request must have no body. */
  readonly body?: Schema<Body>
  /** Default: 1 MiB. */
  readonly maxBodyBytes?: number
  /** Limits a JSON body without its strings, because arrays and objects are much slower to parse. */
  readonly maxBytesBesideTexts?: number
}

export interface RouteRequest<Params, Query, Headers, Body> {
  readonly params: Params
  readonly query: Query
  readonly headers: Headers
  readonly body: Body
}

/** A kind of request, and the question that it becomes. */
export interface Route<Question> {
  readonly method: HttpMethod
  readonly path: string
  readonly headerNames: readonly string[]
  readonly maxBodyBytes: number
  readonly ask: (match: Omit<Match<unknown>, 'route'>, request: HttpRequest) => Question | Immediate
}

const PATTERN = /^(GET|PUT|POST|PATCH|DELETE) (\/[^\s?#]*)$/
/** Schemas and encoders recurse, so a much deeper body could stop the node. */
const MAX_JSON_DEPTH = 32
/** A recording holds every header that a route sees. */
const CREDENTIALS: ReadonlySet<string> = new Set(['authorization', 'proxy-authorization', 'cookie'])

/** Declares a route such as `PUT /jobs/:job`. `ask` turns a valid request into a question, which must be plain data. */
export function route<
  Pattern extends `${HttpMethod} /${string}`,
  const Question,
  Params = Readonly<Record<ParameterNames<Pattern>, string>>,
  Query = Partial<Texts>,
  Headers = unknown,
  Body = undefined,
>(
  pattern: Pattern,
  rules: RouteRules<Params, Query, Headers, Body>,
  ask: (request: RouteRequest<Params, Query, Headers, Body>) => Question | Immediate,
): Route<Exclude<Question, Immediate>> {
  const [, method, path] = PATTERN.exec(pattern) ?? []
  if (path === undefined) throw badRoute(pattern, 'write a method and a path, such as GET /jobs/:job')
  const headerNames = headerNamesOf(pattern, rules.headers)
  const { maxBodyBytes = DEFAULT_MAX_BODY_BYTES } = rules
  return {
    method: method as HttpMethod,
    path,
    headerNames,
    maxBodyBytes,
    ask: ({ parameters, query }, request) => {
      const body = readBody(request.body ?? '', rules, maxBodyBytes)
      if (!body.ok) return respondNow(body.answer)
      const headers = pickHeaders(request.headers, headerNames)
      const given: Record<string, unknown> = { params: parameters, query, headers, body: body.body }
      for (const [part, noun] of PARTS) {
        const parsed = rules[part]?.safeParse(given[part])
        if (parsed?.success === false) return respondNow(problem(400, `invalid ${noun}: ${schemaWords(parsed.error)}`))
        if (parsed !== undefined) given[part] = parsed.data
      }
      const question = ask(given as unknown as RouteRequest<Params, Query, Headers, Body>)
      return question as Exclude<Question, Immediate> | Immediate
    },
  }
}

const PARTS = [
  ['params', 'path'],
  ['query', 'query'],
  ['headers', 'headers'],
] as const

function headerNamesOf(pattern: string, schema: { readonly shape: object } | undefined): readonly string[] {
  if (schema === undefined) return []
  if (typeof schema.shape !== 'object') throw badRoute(pattern, '"headers" must be a z.object, which lists their names')
  const names = Object.keys(schema.shape)
  const misspelt = names.find((name) => !isLowerCaseHeader(name))
  if (misspelt !== undefined) throw badRoute(pattern, `write the header ${misspelt} in lower case`)
  const credential = names.find((name) => CREDENTIALS.has(name))
  if (credential === undefined) return names
  throw badRoute(pattern, `the header ${credential} would reach recordings. Let a proxy check it, and name the caller`)
}

function badRoute(pattern: string, advice: string): UsageError {
  return new UsageError('bad-route', `route(${JSON.stringify(pattern)}): ${advice}.`)
}

function readBody(text: string, rules: RouteRules<unknown, unknown, unknown, unknown>, maxBytes: number): ParsedBody {
  if (exceedsBytes(text, maxBytes)) return tooLarge(maxBytes)
  const { body, maxBytesBesideTexts } = rules
  if (body !== undefined) return parseJsonBody(text, body, { maxBytesBesideTexts, maxDepth: MAX_JSON_DEPTH })
  return text === '' ? { ok: true, body: undefined } : UNWANTED_BODY
}

/** A code unit takes at most three bytes, so a short text need not be measured. */
export function exceedsBytes(text: string, maxBytes: number): boolean {
  return 3 * text.length > maxBytes && utf8Length(text) > maxBytes
}

/** Routes and validates a request. */
export function askOf<Question>(router: Router<Route<Question>>, request: HttpRequest): Question | Immediate {
  const match = router.find(request.method, request.path)
  return 'route' in match ? match.route.ask(match, request) : respondNow(match)
}
