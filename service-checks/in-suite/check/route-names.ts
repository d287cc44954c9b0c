/**
 * Keeps the route names of version 0.5 working. That version also took a declared segment such as `2fa` for an id, and
 * users' options and baselines have those names.
 */
import { withoutIds } from '../../../sim/protocols/steps.ts'
import { PARAMETER } from '../../journeys/format/routes.ts'
import { normalizeRoutePath } from '../hub/requests.ts'
import type { SuiteRules } from './options.ts'
import { matchesDeclared, matchesPattern } from './route-patterns.ts'

/** Replaces each segment of a route's path that looks like an id. */
export function maskRouteName(route: string): string {
  const [method, path = '', ...graphqlField] = route.split(' ')
  const segments = normalizeRoutePath(path, '')
    .split('/')
    .map((segment) => withoutIds(segment, PARAMETER))
  return [method, segments.join('/'), ...graphqlField].join(' ')
}

/** Returns the route's name in version 0.5 if the options refer to the route only by that name. */
export function chooseRouteName(route: string, rules: SuiteRules): string {
  const former = maskRouteName(route)
  if (former === route) return route
  const { known = [], routes = [], exclude = [], retryable = [] } = rules
  const isInKnown = (name: string): boolean => known.some((entry) => String(entry).includes(name))
  if (isInKnown(route)) return route
  const needsFormer = (pattern: string): boolean => matchesDeclared(pattern, former) && !matchesPattern(pattern, route)
  return isInKnown(former) || [...routes, ...exclude, ...retryable].some(needsFormer) ? former : route
}
