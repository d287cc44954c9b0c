import type { FindingJourney, RequestVariation } from '../../results/journey-results.ts'

/** The journey file has the earlier ones. */
const MAX_LISTED_REQUESTS = 12

const VARIATIONS: Readonly<Record<RequestVariation, string>> = {
  'second user': 'sent by the second user',
  'second row': 'for the second row',
  'swapped users': 'with two users swapped',
  reversed: 'with its two rows swapped',
}

/** The lines of a finding that say how to reach its state. */
export function journeyLines({
  journey,
  hasFixture,
  before,
  repeated = [],
  operations,
}: FindingJourney): readonly string[] {
  const unlisted = before.length - MAX_LISTED_REQUESTS
  const steps = [
    ...(hasFixture ? ['its fixture'] : []),
    ...(unlisted > 0 ? [`${unlisted} earlier requests`] : []),
    ...before.slice(-MAX_LISTED_REQUESTS).map(({ route, position }) => `#${position} ${route}`),
    ...repeated.map(({ position }) => `#${position} again`),
  ]
  const sources = operations.map((one) => {
    const origin = one.journey === journey ? '' : ` of ${one.journey}`
    const variation = one.variation === undefined ? '' : `, ${VARIATIONS[one.variation]}`
    return `${one.label} is #${one.position}${origin}${variation}`
  })
  return [
    `Journey: ${journey}, ${steps.length === 0 ? 'at its start' : `after ${steps.join(', ')}`}`,
    ...(sources.length === 0 ? [] : [`Requests: ${sources.join('; ')}`]),
  ]
}
