import type { Scenario } from '../../../explore/scenario/scenario.ts'

/** The scenario without its upgraded code, whose plans have no rollouts. */
export function withOneVersion(scenario: Scenario): Scenario {
  return {
    ...scenario,
    topology: (input) => {
      const topology = scenario.topology(input)
      return { ...topology, nodes: topology.nodes.map(({ upgraded: _upgraded, ...node }) => node) }
    },
  }
}
