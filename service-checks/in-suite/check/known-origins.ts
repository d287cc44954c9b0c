/** Where the values of each route come from, so that a later search with the same routes needs fewer twin runs. */
import { distinct, unique } from '../../search/data/lists.ts'
import type { Origin } from '../../search/data/masks.ts'

export class KnownOrigins {
  private readonly byRoute = new Map<string, readonly Origin[]>()

  /** Undefined unless all routes have been searched. */
  of(routes: readonly string[]): readonly Origin[] | undefined {
    const known = routes.map((route) => this.byRoute.get(route))
    return known.every((origins) => origins !== undefined) ? distinct(known.flat()) : undefined
  }

  /** The origins of a pair are dropped, because they would mask the values of one route in a later search of the other. */
  add(routes: readonly string[], origins: readonly Origin[]): void {
    if (unique(routes).length === 1) this.byRoute.set(routes[0]!, origins)
  }
}
