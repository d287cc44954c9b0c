import type { Figure } from '../reports/documents/json.ts'

/** A benchmark. The names of its results start with `name`. */
export interface Benchmark {
  readonly name: string
  /** Whether its results appear in charts. */
  readonly isDrawn?: boolean
  readonly run: () => readonly Figure[] | Promise<readonly Figure[]>
}

/**
 * The benchmarks of docs/reference/benchmarks.md. Cold measurements come first, before the JIT warms up. Each benchmark
 * loads its code lazily, so that memory results exclude the others. The linearizability benchmark runs only if
 * `histories` names a folder of recorded histories.
 */
export function benchmarks(histories: string | undefined): readonly Benchmark[] {
  return [
    ...(histories === undefined
      ? []
      : [
          {
            name: 'linearizable',
            run: async () => (await import('./checks/linearizable.ts')).linearizableFigures(histories),
          },
        ]),
    { name: 'specialists', run: async () => (await import('./checks/specialists.ts')).specialistFigures() },
    { name: 'pingpong', run: async () => (await import('./simulation/messages.ts')).pingPong() },
    { name: 'gossip-10', run: async () => (await import('./simulation/messages.ts')).gossip(10) },
    { name: 'gossip-100', run: async () => (await import('./simulation/messages.ts')).gossip(100) },
    { name: 'gossip-1000', run: async () => (await import('./simulation/messages.ts')).gossip(1000) },
    { name: 'raft-5', run: async () => (await import('./simulation/raft.ts')).raft5() },
    { name: 'raft-kv-runs', run: async () => (await import('./simulation/raft.ts')).raftKvRuns() },
    { name: 'defaults', run: async () => (await import('./simulation/defaults.ts')).defaults() },
    { name: 'programs', run: async () => (await import('./programs/programs.ts')).programs() },
    { name: 'service-express', run: async () => (await import('./programs/services.ts')).service('express') },
    { name: 'service-nestjs', run: async () => (await import('./programs/services.ts')).service('nestjs') },
    { name: 'operations', run: async () => (await import('./operations/operations.ts')).operations() },
    { name: 'async-bugs', run: async () => (await import('./async/figures.ts')).bugFigures() },
    { name: 'async-passing', run: async () => (await import('./async/figures.ts')).passingFigures() },
    { name: 'async-peers', run: async () => (await import('./async/figures.ts')).peerFigures() },
    { name: 'async-scaling', run: async () => (await import('./async/figures.ts')).scalingFigures() },
    { name: 'chord-hops', isDrawn: true, run: async () => (await import('./simulation/chord.ts')).chord() },
    {
      name: 'distrisearch',
      run: async () => (await import('./simulation/distrisearch.ts')).distriSearchGrowth(),
    },
    // The DHT benchmarks keep their original `table-` names.
    { name: 'table-balance', isDrawn: true, run: async () => (await import('./dht/dht.ts')).dhtBalance() },
    { name: 'table-gossip', isDrawn: true, run: async () => (await import('./dht/dht.ts')).dhtGossip() },
    { name: 'table-merkle', isDrawn: true, run: async () => (await import('./dht/dht.ts')).dhtMerkle() },
    { name: 'full-text', run: async () => (await import('./full-text/full-text.ts')).fullText() },
    { name: 'full-text-large', run: async () => (await import('./full-text/full-text.ts')).fullTextLarge() },
    { name: 'exhaustive', run: async () => (await import('./model-checking/exhaustive.ts')).exhaustive() },
    { name: 'shrinking', run: async () => (await import('./simulation/shrinking.ts')).shrinking() },
    { name: 'long-run', run: async () => (await import('./simulation/long-run.ts')).longRun('long-run', 90_000) },
    {
      name: 'million-events',
      run: async () => (await import('./simulation/long-run.ts')).longRun('million-events', 900_000),
    },
    { name: 'sweep-scaling', run: async () => (await import('./simulation/scaling.ts')).sweepScaling() },
    { name: 'transactions', run: async () => (await import('./checks/transactions.ts')).transactions() },
    { name: 'disk', run: async () => (await import('./runtime/disk.ts')).disk() },
    { name: 'runtime', run: async () => (await import('./runtime/runtime.ts')).runtime() },
    { name: 'dht-kv', run: async () => (await import('./dht/dht-requests.ts')).dhtRequests() },
    { name: 'coffee-shop', run: async () => (await import('./coffee-shop/coffee-shop.ts')).coffeeShop() },
    { name: 'runtime-recording', run: async () => (await import('./runtime/runtime-recording.ts')).runtimeRecording() },
    { name: 'growth-raft-kv', run: async () => (await import('./growth/raft-kv.ts')).raftKvGrowth() },
    { name: 'growth-dht-kv', run: async () => (await import('./growth/dht-kv.ts')).dhtKvGrowth() },
    { name: 'growth-distrisearch', run: async () => (await import('./growth/distrisearch.ts')).distriSearchGrowth() },
    {
      name: 'growth-coffee-shop',
      run: async () => (await import('./growth/pipelines.ts')).pipelineGrowth('coffee-shop'),
    },
    {
      name: 'growth-bike-rides',
      run: async () => (await import('./growth/pipelines.ts')).pipelineGrowth('bike-rides'),
    },
    { name: 'start', run: async () => (await import('./runtime/processes.ts')).start() },
    { name: 'memory', run: async () => (await import('./runtime/processes.ts')).memory() },
  ]
}
