// The fault model names a note that no node ever makes. The server forgets everything when it is killed.
import { defineConfig, defineScenario, linearizable, protocol, workloadClient } from 'petrel'
import { register } from 'petrel/checks'
export default defineConfig({
  scenarios: [
    defineScenario({
      name: 'forgetful',
      about: 'One value in memory',
      defaults: { nodes: 3, clients: 1, operations: 30, durationMs: 3000 },
      protocol: protocol({ ask: { transport: 'stream', open: true }, answer: { transport: 'stream' } }),
      server: () => ({
        start: (ctx) => (ctx.self === 'n1' && ctx.note('is leader'), { value: null }),
        onMessage: (state, ctx, from, { id, input }) => {
          if (input.action === 'write') state.value = input.value
          ctx.send(from, { type: 'answer', id, value: state.value })
        },
      }),
      client: ({ operations, timeoutFactor }) =>
        workloadClient({
          servers: ['n1'],
          operations,
          timeoutMs: 300 * timeoutFactor,
          request: ({ id, input }) => ({ type: 'ask', id, input }),
          reply: (m) => ({ operation: m.id, outcome: 'ok', output: m.value }),
        }),
      operation: (random) => ({
        action: random.pick(['read', 'read', 'read', 'write']),
        value: random.integer(0, 1e9),
      }),
      properties: [linearizable(register)],
      faults: { kinds: ['kill', 'partition', 'pause'], leads: process.env.NOTE ?? 'became leader' },
    }),
  ],
})
