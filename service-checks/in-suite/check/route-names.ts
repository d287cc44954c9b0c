/** Version 0.5 also took a declared segment such as `2fa` for an id, and its baselines have those route names. */
import { withoutIds } from '../../../sim/protocols/steps.ts'
import { PARAMETER } from '../../journeys/format/routes.ts'
import { normalizeRoutePath } from '../hub/requests.ts'
import type { SuiteRules } from './options.ts'

/** Replaces each segment of a route's path that looks like an id. */
export function maskRouteName(route: string): string {
  const [method, path = '', ...graphqlField] = route.split(' ')
  const segments = normalizeRoutePath(path, '')
    .split('/')
    .map((segment) => withoutIds(segment, PARAMETER))
  return [method, segments.join('/'), ...graphqlField].join(' ')
}

/** Returns the route's name in version 0.5 if the known findings refer to the route only by that name. */
export function chooseRouteName(route: string, { known = [] }: SuiteRules): string {
  const former = maskRouteName(route)
  const isInKnown = (name: string): boolean => known.some((entry) => String(entry).includes(name))
  return former !== route && isInKnown(former) && !isInKnown(route) ? former : route
}
