/** Compares the writing routes that the applications declare with the requests of the tests. */
import type { RouteCoverage } from '../../results/suite-results.ts'
import type { DeclaredRoute } from '../../agent/protocol.ts'
import { matchesRoute } from '../../journeys/format/routes.ts'
import { normalizeRoutePath } from '../hub/requests.ts'
import { maskRouteName } from './route-names.ts'

const WRITING_METHODS = new Set(['POST', 'PUT', 'PATCH', 'DELETE'])
/** A pattern with a wildcard or an optional part stands for an unknown number of routes. */
const OPEN_PATTERN = /[*?]|\{[/.:]/

export class DeclaredRoutes {
  private readonly names = new Set<string>()

  add(routes: readonly DeclaredRoute[] = []): void {
    for (const { method, path } of routes)
      if (WRITING_METHODS.has(method) && !OPEN_PATTERN.test(path))
        this.names.add(`${method} ${normalizeRoutePath(path)}`)
  }

  /** Compares the declared routes with those seen. Returns undefined if no framework has listed a writing route. */
  compareWith(seenRoutes: readonly string[]): RouteCoverage | undefined {
    if (this.names.size === 0) return undefined
    const unreached = new Set(this.names)
    for (const seen of seenRoutes) {
      // The name of a GraphQL route continues with its field.
      const route = seen.split(' ', 2).join(' ')
      const declared = this.findDeclared(route)
      if (declared !== undefined) unreached.delete(declared)
    }
    return { declared: this.names.size, unreached: [...unreached].sort() }
  }

  private findDeclared(route: string): string | undefined {
    if (this.names.has(route)) return route
    // The name of a request may have a parameter in place of a router's prefix, such as `/oauth2`.
    return [...this.names].find((name) => matchesRoute(route, name) || maskRouteName(route) === maskRouteName(name))
  }
}
