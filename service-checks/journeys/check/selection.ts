import { UsageError } from '../../../sim/validation/usage-error.ts'
import { unique } from '../../search/data/lists.ts'
import { namesRoute } from '../format/routes.ts'
import type { Catalogue } from './catalogue.ts'

/** The routes that these patterns choose, sorted. `option` names their source in errors. */
export function selectedRoutes(
  { entries, excluded }: Catalogue,
  patterns: readonly string[],
  option: string,
): string[] {
  const routes = unique(entries.map(({ route }) => route))
  const selected = patterns.flatMap((pattern) => {
    const named = routes.filter((route) => namesRoute(pattern, route))
    const kept = named.filter((route) => !excluded.has(route))
    if (kept.length > 0) return kept
    const why = named.length > 0 ? 'only excluded routes.' : `no route. The journeys have ${routes.join(', ')}.`
    throw new UsageError('bad-option', `"${pattern}" in ${option} matches ${why}`)
  })
  return unique(selected).sort()
}
