import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Tagged } from '../../sim/machine/machine.ts'
import type { Schema } from '../../sim/machine/protocol.ts'
import type { Caller, Right } from './policy.ts'

export type HttpMethod = 'GET' | 'PUT' | 'POST' | 'DELETE'

/** A parsed and validated request. */
export interface HttpQuestion {
  /** Pairs the answer with the request: the message must carry it, and so must the answer. */
  readonly id: number
  /** The parts of the path that the route names, percent-decoded. */
  readonly parameters: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, string>>
  /** Bytes, validated JSON or undefined, depending on the route's `body` option. */
  readonly body: unknown
}

/** A kind of request, and the message it becomes. */
export interface HttpRoute {
  readonly method: HttpMethod
  /** A path such as `/keys/:key`. A segment that starts with a colon is a parameter. */
  readonly path: string
  /** The required permission, if the server authenticates callers. */
  readonly right?: Right
  /** `bytes` accepts any body, and a schema accepts matching JSON. By default, requests with a body are rejected. */
  readonly body?: 'bytes' | Schema<unknown>
  /** Overrides the server's maximum body size. */
  readonly mostBodyBytes?: number
  /**
   * The maximum size of a JSON body excluding its strings. Arrays and objects are much slower to parse than strings.
   */
  readonly mostBytesBesideTexts?: number
  /** Returns the message for the machine, or an immediate response for an invalid request. */
  readonly ask: (question: HttpQuestion) => Tagged | HttpAnswer
}

/** The raw request and response, for a route that streams either. */
export interface HttpExchange extends Omit<HttpQuestion, 'id'> {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly caller: Caller
}

/** A route with a custom handler, for requests that need several messages or are too large for one. */
export interface ServedRoute extends Pick<HttpRoute, 'method' | 'path' | 'right' | 'body' | 'mostBodyBytes'> {
  /** Returns undefined if it has sent the response itself. If the route has no `body`, it also reads the request. */
  readonly serve: (exchange: HttpExchange) => Promise<HttpAnswer | undefined>
}

export type AnyRoute = HttpRoute | ServedRoute

/** A response with text, bytes, or plain data to send as JSON. */
export interface HttpAnswer {
  readonly status: number
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
}

/** A static resource, such as a page or a style sheet. */
export interface HttpPage {
  readonly contentType: string
  readonly content: string | Uint8Array
  readonly headers?: Readonly<Record<string, string>>
}

export type Found =
  | { readonly kind: 'route'; readonly route: AnyRoute; readonly parameters: Record<string, string> }
  | { readonly kind: 'wrong method'; readonly allowed: readonly string[] }
  | { readonly kind: 'nothing' }
  /** The path is not valid percent-encoded UTF-8. */
  | { readonly kind: 'malformed' }

/** Matches requests to routes by method and path pattern. */
export class Routes {
  private readonly routes: readonly { readonly route: AnyRoute; readonly parts: readonly string[] }[]

  constructor(routes: readonly AnyRoute[]) {
    this.routes = routes.map((route) => ({ route, parts: route.path.split('/').slice(1) }))
  }

  find(method: string, path: string): Found {
    const parts = path.split('/').slice(1)
    const fitting = this.routes.filter((candidate) => fits(candidate.parts, parts))
    const match = fitting.find(({ route }) => route.method === method)
    if (match === undefined) {
      return fitting.length === 0
        ? { kind: 'nothing' }
        : { kind: 'wrong method', allowed: fitting.map(({ route }) => route.method) }
    }
    const parameters: Record<string, string> = {}
    for (const [place, part] of match.parts.entries()) {
      const value = part.startsWith(':') ? decoded(parts[place]!) : ''
      if (value === undefined) return { kind: 'malformed' }
      if (part.startsWith(':')) parameters[part.slice(1)] = value
    }
    return { kind: 'route', route: match.route, parameters }
  }
}

function fits(pattern: readonly string[], parts: readonly string[]): boolean {
  return (
    pattern.length === parts.length &&
    pattern.every((part, place) => (part.startsWith(':') ? parts[place] !== '' : part === parts[place]))
  )
}

/** Percent-decodes a string. Returns undefined if it is not valid UTF-8. */
export function decoded(part: string): string | undefined {
  try {
    return decodeURIComponent(part)
  } catch {
    return undefined
  }
}
