import type { Playback } from '../../explore/playback/playback.ts'
import { missingAt } from '../../explore/playback/missing.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { ScreenView } from './screen.ts'

/** Lists the run's properties, with the reason why each liveness property does not hold yet at this event. */
export function propertiesAt(scenario: Scenario, playback: Playback, event: number): ScreenView['properties'] {
  return scenario
    .properties(playback.plan.settings)
    .filter(({ kind }) => kind !== 'sometimes' && kind !== 'bounded')
    .map((property) => ({
      name: property.name,
      missing: property.kind === 'eventually' ? missingAt(playback, event, property) : undefined,
    }))
}
