import { defineScenario, dictionary, linearizable, nodeClient, nodeProgram, type Scenario } from '../../../index.ts'

/** A TCP server that stores values in a file. `sync` selects whether it syncs before responding. */
export function tcpStore(sync: 'yes' | 'no'): Scenario {
  return defineScenario({
    name: 'tcp-store',
    about: 'An ordinary TCP server that keeps values in a file',
    protocol: {},
    defaults: { nodes: 1, clients: 2, operations: 24, durationMs: 2000 },
    server: () => nodeProgram('../apps/store.ts', { env: { SYNC: sync } }),
    client: nodeClient('../apps/store-client.ts'),
    operation: (random, index) => ({
      action: random.pick(['get', 'set']),
      key: random.pick(['x', 'y']),
      value: `${index}/${random.integer(0, 999)}`,
    }),
    properties: [linearizable(dictionary)],
    faults: { kinds: ['delay', 'partition', 'kill', 'power-loss', 'pause', 'slow-sync', 'stream-reset'] },
  })
}
