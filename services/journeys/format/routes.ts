import type { JourneyRequest, Message } from './journey.ts'
import { isObject } from './leaves.ts'

export const PARAMETER = ':id'

/** Captures the type of the first operation of a document, and its first field without any alias. */
const GRAPHQL_OPERATION = /(?:^|\})\s*(?:(query|mutation|subscription)\b[^{]*)?\{\s*(?:\w+\s*:\s*)?(\w+)/

export function graphqlOperationOf({ json }: Message): { isMutation: boolean; field: string } | undefined {
  if (!isObject(json) || typeof json['query'] !== 'string') return undefined
  const [, type, field] = GRAPHQL_OPERATION.exec(json['query'].replaceAll(/^[ \t]*#.*/gm, '')) ?? []
  return field === undefined ? undefined : { isMutation: type === 'mutation', field }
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
