import type { Scenario } from '../../explore/scenario/scenario.ts'

/** A bundled scenario. Each is loaded on demand, to avoid loading the other systems. */
export interface ShippedScenario {
  readonly name: string
  readonly load: () => Promise<Scenario>
}

/** All scenarios that come with Petrel. */
export const shippedScenarios: readonly ShippedScenario[] = [
  { name: 'raft-kv', load: async () => (await import('../../scenarios/raft-kv.ts')).raftKv },
  { name: 'dht-kv', load: async () => (await import('../../scenarios/dht-kv.ts')).dhtKv },
  { name: 'distrisearch', load: async () => (await import('../../scenarios/distrisearch.ts')).distriSearch },
  {
    name: 'distrisearch-checkpoints',
    load: async () => (await import('../../scenarios/distrisearch-checkpoints.ts')).distriSearchCheckpoints,
  },
  { name: 'chord', load: async () => (await import('../../scenarios/chord.ts')).chord },
  { name: 'broker', load: async () => (await import('../../scenarios/broker.ts')).broker },
  { name: 'monitor', load: async () => (await import('../../scenarios/monitor.ts')).monitor },
  {
    name: 'mutual-exclusion',
    load: async () => (await import('../../scenarios/mutual-exclusion.ts')).mutualExclusion,
  },
  {
    name: 'two-phase-commit',
    load: async () => (await import('../../scenarios/two-phase-commit.ts')).twoPhaseCommit,
  },
  {
    name: 'distributed-snapshot',
    load: async () => (await import('../../scenarios/distributed-snapshot.ts')).distributedSnapshot,
  },
  {
    name: 'replicated-data',
    load: async () => (await import('../../scenarios/replicated-data.ts')).replicatedData,
  },
  { name: 'coffee-shop', load: async () => (await import('../../scenarios/pipelines/coffee-shop.ts')).coffeeShop },
  { name: 'bike-rides', load: async () => (await import('../../scenarios/pipelines/bike-rides.ts')).bikeRides },
  {
    name: 'pipeline-recovery',
    load: async () => (await import('../../scenarios/pipelines/coffee-shop.ts')).pipelineRecovery,
  },
  {
    name: 'distrisearch-recovery',
    load: async () => (await import('../../scenarios/distrisearch.ts')).distriSearchRecovery,
  },
]

/**
 * Finds named scenarios that tokens can refer to but lists omit: those of lessons, which have fixed plans, and those of
 * `petrel maelstrom`, which need a program.
 */
export async function unlistedScenarios(names: readonly string[]): Promise<readonly Scenario[]> {
  const { typedScenarios } = await import('./typed-scenarios.ts')
  const typed = typedScenarios(names)
  // The lessons are slow to load.
  if (typed.length === names.length) return typed
  const { lessons } = await import('../../scenarios/lessons/index.ts')
  const taught = [...lessons.values()].map(({ scenario }) => scenario).filter(({ name }) => names.includes(name))
  return [...taught, ...typed]
}
