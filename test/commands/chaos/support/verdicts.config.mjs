// With BUG=1 the server answers every read wrongly. PROPERTY and KNOWN choose what the scenario judges and accepts.
import { defineConfig, defineScenario, linearizable, protocol, workloadClient } from 'petrel'
import { always, register } from 'petrel/checks'

const { BUG, PROPERTY, KNOWN } = process.env

export default defineConfig({
  scenarios: [
    defineScenario({
      name: 'register',
      about: 'One value in memory',
      defaults: { nodes: 1, clients: 1, operations: 20, durationMs: 2000 },
      protocol: protocol({ ask: { transport: 'stream', open: true }, answer: { transport: 'stream' } }),
      server: () => ({
        start: () => ({ value: null }),
        onMessage: (state, ctx, from, { id, input }) => {
          if (input.action === 'write') state.value = input.value
          ctx.send(from, { type: 'answer', id, value: BUG ? -1 : state.value })
        },
      }),
      client: ({ operations, timeoutFactor }) =>
        workloadClient({
          servers: ['n1'],
          operations,
          timeoutMs: 1000 * timeoutFactor,
          request: ({ id, input }) => ({ type: 'ask', id, input }),
          reply: ({ id, value }) => ({ operation: id, outcome: 'ok', output: value }),
        }),
      operation: (random) => ({ action: random.pick(['read', 'write']), value: random.integer(0, 1e9) }),
      properties: [always('inside', () => undefined), ...(PROPERTY === 'none' ? [] : [linearizable(register)])],
      known: KNOWN ? [KNOWN] : [],
      faults: { kinds: [] },
    }),
  ],
})
