import { type GraphqlOperation, operationIn } from './graphql.ts'
import type { JourneyRequest, Message } from './journey.ts'
import { parseJson } from './leaves.ts'
import { wildcardSource } from '../../../sim/encoding/regexp.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export const PARAMETER = ':id'

/** A segment that is longer, or has other characters, is taken for a value. */
const FIXED_SEGMENT = /^[a-z_.-]{0,20}$/i

/** A batch counts as its first request. An upload has its request in the field `operations`. */
export function graphqlOperationOf({ json, multipart }: Message): GraphqlOperation | undefined {
  const upload = multipart?.find(({ name }) => name === 'operations')?.text
  const [request] = [upload === undefined ? json : parseJson(upload)].flat() as unknown[]
  if (!isRecord(request)) return undefined
  const { query, operationName, extensions } = request
  if (typeof query !== 'string') {
    // Only the server knows whether a persisted query writes.
    const isPersisted = isRecord(extensions) && 'persistedQuery' in extensions && typeof operationName === 'string'
    return isPersisted ? { isMutation: true, field: operationName } : undefined
  }
  return operationIn(query, operationName)
}

/** The target of a redirect without its host and its values, such as `/orders/*?error`. */
export function redirectOf(status: number, location: string | null | undefined): string | undefined {
  const base = 'http://service'
  if (status < 300 || status >= 400 || !location || !URL.canParse(location, base)) return undefined
  const { pathname, searchParams } = new URL(location, base)
  const masked = (text: string): string => (FIXED_SEGMENT.test(text) ? text : '*')
  const names = [...new Set(searchParams.keys())].map(masked).sort()
  return pathname.split('/').map(masked).join('/') + (names.length === 0 ? '' : `?${names.join('&')}`)
}

export function defaultRouteOf(path: string): string {
  return path
    .split('/')
    .map((segment) => (segment.includes('{{') ? PARAMETER : segment))
    .join('/')
}

/** The name of a request's operation in reports, such as `POST /orders/:id/lines` or `POST /graphql addLine`. */
export function routeNameOf(request: Message & Pick<JourneyRequest, 'route'>): string {
  const field = graphqlOperationOf(request)?.field
  return `${request.method} ${request.route ?? defaultRouteOf(request.path)}${field === undefined ? '' : ` ${field}`}`
}

/** Whether the protocol says that the request does not write. */
export function isDeclaredRead(request: Message): boolean {
  return ['GET', 'HEAD', 'OPTIONS'].includes(request.method) || graphqlOperationOf(request)?.isMutation === false
}

/** Whether a path or a route is an instance of a route. A trailing slash does not count. */
export function matchesRoute(path: string, route: string): boolean {
  const [given, pattern] = [path, route].map((text) => text.replace(/\/$/, '').split('/')) as [string[], string[]]
  return given.length === pattern.length && pattern.every((part, at) => part === PARAMETER || part === given[at])
}

/** Whether a pattern names a route. `*` stands for any text. */
export function namesRoute(pattern: string, route: string): boolean {
  return new RegExp(`^${wildcardSource(pattern)}$`).test(route)
}
