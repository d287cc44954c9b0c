/** Reads the patterns of `--route`, `--exclude` and `retryable` in the spellings of common routers and of OpenAPI. */
import { withoutIds } from '../../../sim/protocols/steps.ts'
import { namesRoute, PARAMETER } from '../../journeys/format/routes.ts'

const PARAMETER_SEGMENT = /^(?::[\w-]+\??|\{[^}]+\}|\[[^\]]+\]|<[^>]+>)(?=\*?$)/

export function matchesPattern(pattern: string, route: string): boolean {
  return namesRoute(pattern, route) || namesRoute(normalize(pattern), route.toLowerCase())
}

function normalize(pattern: string): string {
  const words = pattern.trim().split(/\s+/)
  const hasMethod = words.length > 1 && !words[0]!.includes('/')
  const [method, path = '', ...graphqlField] = hasMethod ? words : ['*', ...words]
  const segments = path
    .split('/')
    .filter((segment) => segment !== '')
    .map((segment) => withoutIds(segment.replace(PARAMETER_SEGMENT, PARAMETER), PARAMETER))
  const root = path.startsWith('*') ? '' : '/'
  return [method, root + segments.join('/'), ...graphqlField].join(' ').toLowerCase()
}
