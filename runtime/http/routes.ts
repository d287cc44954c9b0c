import type { IncomingMessage, ServerResponse } from 'node:http'
import type { HttpMethod } from '../../nodes/system/http/router.ts'
import type { Tagged } from '../../sim/machine/machine.ts'
import type { Schema } from '../../sim/machine/protocol.ts'
import type { Caller, Right } from './policy.ts'

/** A parsed and validated request. */
export interface HttpQuestion {
  /** Pairs the answer with the request: the message must carry it, and so must the answer. */
  readonly id: number
  /** The parts of the path that the route names, percent-decoded. */
  readonly parameters: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, string>>
  /** Bytes, validated JSON or undefined, depending on the route's `body` option. */
  readonly body: unknown
  /** The method, the path with its query, and the headers, as they came. */
  readonly request: Pick<IncomingMessage, 'method' | 'url' | 'headers'>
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
