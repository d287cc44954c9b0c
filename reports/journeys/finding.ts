import type { FindingJourney } from '../../checks/journey-results.ts'

/** The journey file has the earlier ones. */
const MAX_LISTED_REQUESTS = 12

/** The lines of a finding that say how to reach its state. */
export function journeyLines({ journey, hasFixture, before, operations }: FindingJourney): readonly string[] {
  const unlisted = before.length - MAX_LISTED_REQUESTS
  const steps = [
    ...(hasFixture ? ['its fixture'] : []),
    ...(unlisted > 0 ? [`${unlisted} earlier requests`] : []),
    ...before.slice(-MAX_LISTED_REQUESTS).map(({ route, position }) => `#${position} ${route}`),
  ]
  const sources = operations.map(
    (one) => `${one.label} is #${one.position}${one.journey === journey ? '' : ` of ${one.journey}`}`,
  )
  return [
    `Journey: ${journey}, ${steps.length === 0 ? 'at its start' : `after ${steps.join(', ')}`}`,
    ...(sources.length === 0 ? [] : [`Requests: ${sources.join('; ')}`]),
  ]
}
