import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { downloadsAreWhole, searchesAreTrue } from '../../../nodes/distrisearch/properties/sees-files.ts'
import { loginsHold, rightsAreKept } from './people/rights.ts'

/** Adapts the scenario for `--https`: the file properties of the simulation, plus the authorization properties. */
export function overHttps(scenario: Scenario): Scenario {
  if (scenario.name !== 'distrisearch')
    throw new UsageError('no-https', `--https is only supported for distrisearch, not ${scenario.name}.`)
  const { real: _real, ...shared } = scenario
  return {
    ...shared,
    defaults: { nodes: 3, clients: 4, operations: 600, durationMs: 60_000 },
    evidence: 0.2,
    properties: () => [downloadsAreWhole, searchesAreTrue, rightsAreKept, loginsHold],
  }
}
