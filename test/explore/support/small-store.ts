import { defineScenario, type ScenarioDefinition } from '../../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { SweepMerge, type SweepRequest, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { workloadClient } from '../../../nodes/workload-client.ts'

/** A client that sends `ask` and expects `answer`. */
export const asking =
  (options: object = {}): ScenarioDefinition['client'] =>
  ({ servers, operations }) =>
    workloadClient<{ type: string; id: number; output?: string; outcome?: 'ok' | 'fail' }>({
      servers,
      operations,
      timeoutMs: 200,
      request: ({ id, input }) => ({ type: 'ask', id, input }),
      reply: ({ id, output, outcome = 'ok' }) => ({ operation: id, outcome, output }),
      ...options,
    })

export function smallStore(definition: Partial<ScenarioDefinition>): Scenario {
  return defineScenario({
    name: 'store',
    about: 'a small store',
    protocol: {
      ask: { transport: 'datagram', open: true },
      answer: { transport: 'datagram' },
      gossip: { transport: 'datagram' },
    },
    defaults: { operations: 20, durationMs: 1000 },
    network: { loss: 0, duplication: 0 },
    server: () => ({ start: () => ({}), onMessage: (_, ctx, from, { id }) => ctx.send(from, { type: 'answer', id }) }),
    client: asking(),
    operation: () => ({ action: 'read' }),
    properties: [],
    faults: { kinds: [] },
    ...definition,
  })
}

export function sweepOf(scenario: Scenario, runs: number, request: Partial<SweepRequest> = {}) {
  const merge = new SweepMerge(scenario, scenario.defaults, request.nemesis)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults, ...request }, 1, runs))
  return merge.totals()
}
