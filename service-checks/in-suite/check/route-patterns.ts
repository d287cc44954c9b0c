/** Reads the patterns of `--route`, `--exclude` and `retryable` in the spellings of common routers and of OpenAPI. */
import { withoutIds } from '../../../sim/protocols/steps.ts'
import { namesRoute, PARAMETER } from '../../journeys/format/routes.ts'

const PARAMETER_SEGMENT = /^(?::[\w-]+\??|\{[^}]+\}|\[[^\]]+\]|<[^>]+>)(?=\*?$)/

/** A pattern may have an example of an id, as in `/orders/17`, in place of a parameter. */
export function matchesPattern(pattern: string, route: string): boolean {
  const withParameters = normalize(pattern, (segment) => withoutIds(segment, PARAMETER))
  return matchesDeclared(pattern, route) || namesRoute(withParameters, route.toLowerCase())
}

/** Like `matchesPattern`, but takes no segment for an id. */
function matchesDeclared(pattern: string, route: string): boolean {
  return namesRoute(pattern, route) || namesRoute(normalize(pattern), route.toLowerCase())
}

function normalize(pattern: string, mask = (segment: string): string => segment): string {
  const words = pattern.trim().split(/\s+/)
  const hasMethod = words.length > 1 && !words[0]!.includes('/')
  const [method, path = '', ...graphqlField] = hasMethod ? words : ['*', ...words]
  const segments = path
    .split('/')
    .filter((segment) => segment !== '')
    .map((segment) => mask(segment.replace(PARAMETER_SEGMENT, PARAMETER)))
  const root = path.startsWith('*') ? '' : '/'
  return [method, root + segments.join('/'), ...graphqlField].join(' ').toLowerCase()
}
