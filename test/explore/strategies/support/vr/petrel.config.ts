import { defineConfig, defineScenario, eventually, kv, linearizable, workloadClient } from 'petrel'
import { replica, vrProtocol, type Input, type Message, type State } from './vr.ts'

const agree = eventually('replicas are normal in one view', (view) => {
  const states = view.nodes.filter((n) => n.role === 'server' && n.up).map((n) => n.state as State)
  return states.every((s) => s.status === 'normal' && s.view === states[0]!.view) ? undefined : 'they are not'
})

export const vr = defineScenario({
  name: 'vr',
  about: 'Viewstamped Replication',
  protocol: vrProtocol,
  defaults: { nodes: 3, clients: 3, operations: 60 },
  server: ({ servers, bug, timeoutFactor }) => replica(servers, bug, timeoutFactor),
  client: ({ servers, operations, timeoutFactor }) =>
    workloadClient<Message, Input>({
      servers,
      operations,
      timeoutMs: 100 * timeoutFactor,
      attempts: 3,
      request: ({ id, input }) => ({ type: 'request', id, input }),
      reply: (m) => (m.type === 'reply' ? { operation: m.id, outcome: 'ok', output: m.value } : undefined),
    }),
  operation: (random) =>
    random.pick<Input>([
      { action: 'append', key: 'x', value: `${random.integer(0, 1e9)};` },
      { action: 'get', key: 'x' },
    ]),
  faults: {
    kinds: [
      'loss',
      'duplication',
      'delay',
      'reordering',
      'partition',
      'one-way-partition',
      'clog',
      'pause',
      'kill',
      'power-loss',
      'crash-in-output',
      'slow-sync',
    ],
    cutsForGood: false,
    leads: 'became leader',
    moments: ['changes view'],
  },
  properties: ({ bug }) =>
    bug === 'diskless' || bug === 'view-on-disk' ? [linearizable(kv)] : [linearizable(kv), agree],
  bugs: [
    { id: 'diskless', about: 'Recovery as published: nothing on disk', violates: 'linearizable', rarity: 'rare' },
    { id: 'truncates', about: 'State transfer as published', violates: 'linearizable', rarity: 'rare' },
  ],
  controls: [{ id: 'view-on-disk', about: 'Recovery as published, with the view on disk' }],
})
export default defineConfig({ scenarios: [vr] })
