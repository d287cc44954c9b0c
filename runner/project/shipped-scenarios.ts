import type { Scenario } from '../../explore/scenario/scenario.ts'

/** A bundled scenario. Each is loaded on demand, to avoid loading the other systems. */
export interface ShippedScenario {
  readonly name: string
  /** The folders of `nodes` with its own state machines, which `--coverage` reports on. */
  readonly folders: readonly string[]
  readonly load: () => Promise<Scenario>
}

const RAFT = ['raft', 'dictionary']
const DHT = ['dht', 'dht-kv', 'gossip', 'merkle', 'ring', 'versions']
const DISTRISEARCH = ['distrisearch', 'full-text']
const COFFEE_SHOP = ['pipeline', 'coffee-shop']
const BIKE_RIDES = ['pipeline', 'bike-rides']

/** All scenarios that come with Petrel. */
export const shippedScenarios: readonly ShippedScenario[] = [
  { name: 'raft-kv', folders: RAFT, load: async () => (await import('../../scenarios/raft-kv.ts')).raftKv },
  { name: 'dht-kv', folders: DHT, load: async () => (await import('../../scenarios/dht-kv.ts')).dhtKv },
  {
    name: 'distrisearch',
    folders: DISTRISEARCH,
    load: async () => (await import('../../scenarios/distrisearch.ts')).distriSearch,
  },
  {
    name: 'distrisearch-checkpoints',
    folders: DISTRISEARCH,
    load: async () => (await import('../../scenarios/distrisearch-checkpoints.ts')).distriSearchCheckpoints,
  },
  { name: 'chord', folders: ['chord'], load: async () => (await import('../../scenarios/chord.ts')).chord },
  { name: 'broker', folders: ['broker'], load: async () => (await import('../../scenarios/broker.ts')).broker },
  { name: 'monitor', folders: ['monitor'], load: async () => (await import('../../scenarios/monitor.ts')).monitor },
  {
    name: 'mutual-exclusion',
    folders: ['mutual-exclusion'],
    load: async () => (await import('../../scenarios/mutual-exclusion.ts')).mutualExclusion,
  },
  {
    name: 'two-phase-commit',
    folders: ['two-phase-commit'],
    load: async () => (await import('../../scenarios/two-phase-commit.ts')).twoPhaseCommit,
  },
  {
    name: 'distributed-snapshot',
    folders: ['distributed-snapshot'],
    load: async () => (await import('../../scenarios/distributed-snapshot.ts')).distributedSnapshot,
  },
  {
    name: 'replicated-data',
    folders: ['replicated-data'],
    load: async () => (await import('../../scenarios/replicated-data.ts')).replicatedData,
  },
  {
    name: 'rolling-upgrade',
    folders: ['number-set'],
    load: async () => (await import('../../scenarios/rolling-upgrade.ts')).rollingUpgrade,
  },
  {
    name: 'coffee-shop',
    folders: COFFEE_SHOP,
    load: async () => (await import('../../scenarios/pipelines/coffee-shop.ts')).coffeeShop,
  },
  {
    name: 'bike-rides',
    folders: BIKE_RIDES,
    load: async () => (await import('../../scenarios/pipelines/bike-rides.ts')).bikeRides,
  },
  {
    name: 'pipeline-recovery',
    folders: COFFEE_SHOP,
    load: async () => (await import('../../scenarios/pipelines/coffee-shop.ts')).pipelineRecovery,
  },
  {
    name: 'distrisearch-deployed',
    folders: DISTRISEARCH,
    load: async () => (await import('../../scenarios/distrisearch-deployed.ts')).distriSearchDeployed,
  },
  {
    name: 'distrisearch-accounts',
    folders: DISTRISEARCH,
    load: async () => (await import('../../scenarios/distrisearch-accounts.ts')).distriSearchAccounts,
  },
  {
    name: 'raft-kv-http',
    folders: [...RAFT, 'raft-kv', 'replicated'],
    load: async () => (await import('../../scenarios/raft-kv-http.ts')).raftKvHttp,
  },
  {
    name: 'raft-kv-overlaps',
    folders: RAFT,
    load: async () => (await import('../../scenarios/overlaps/raft-kv.ts')).raftKvOverlaps,
  },
  {
    name: 'dht-kv-overlaps',
    folders: DHT,
    load: async () => (await import('../../scenarios/overlaps/dht-kv.ts')).dhtKvOverlaps,
  },
  {
    name: 'distrisearch-overlaps',
    folders: DISTRISEARCH,
    load: async () => (await import('../../scenarios/overlaps/distrisearch.ts')).distriSearchOverlaps,
  },
  {
    name: 'coffee-shop-overlaps',
    folders: COFFEE_SHOP,
    load: async () => (await import('../../scenarios/overlaps/pipelines.ts')).coffeeShopOverlaps,
  },
  {
    name: 'bike-rides-overlaps',
    folders: BIKE_RIDES,
    load: async () => (await import('../../scenarios/overlaps/pipelines.ts')).bikeRidesOverlaps,
  },
]

/** Stored tokens can name these scenarios, whose runs are now those of `distrisearch`. */
const MERGED_INTO_DISTRISEARCH = ['distrisearch-recovery', 'distrisearch-healing', 'distrisearch-ranking']

/**
 * Finds named scenarios that tokens can refer to but lists omit: merged ones, those of lessons, which have fixed plans,
 * and those of `petrel maelstrom`, which need a program.
 */
export async function unlistedScenarios(names: readonly string[]): Promise<readonly Scenario[]> {
  const { typedScenarios } = await import('./typed-scenarios.ts')
  const typed = typedScenarios(names)
  // The lessons are slow to load.
  if (typed.length === names.length) return typed
  const { lessons } = await import('../../scenarios/lessons/index.ts')
  const taught = [...lessons.values()].map(({ scenario }) => scenario).filter(({ name }) => names.includes(name))
  const { distriSearch } = await import('../../scenarios/distrisearch.ts')
  const merged = MERGED_INTO_DISTRISEARCH.filter((name) => names.includes(name))
  return [...taught, ...typed, ...merged.map((name) => ({ ...distriSearch, name }))]
}
