import { defineConfig, defineScenario, eventually, kv, linearizable, workloadClient } from 'petrel'
import { hermes, hermesProtocol, type Input, type Message } from './hermes.ts'

export const hermesScenario = defineScenario({
  name: 'hermes',
  about: 'Hermes: invalidate all, read locally',
  protocol: hermesProtocol,
  defaults: { nodes: 3, clients: 3, operations: 60 },
  server: ({ servers, bug, timeoutFactor }) => hermes(servers, 60 * timeoutFactor, bug),
  client: ({ servers, operations, bug, timeoutFactor }) =>
    workloadClient<Message, Input>({
      servers,
      operations,
      timeoutMs: 400 * timeoutFactor,
      request: ({ id, input }) => ({ type: 'request', id, input }),
      reply: (message) =>
        message.type === 'reply'
          ? { operation: message.id, outcome: 'ok', output: message.value }
          : message.type === 'aborted' && bug === 'abort-is-failure'
            ? { operation: message.id, outcome: 'fail' }
            : undefined,
    }),
  operation: (random) => {
    const value = `${random.integer(0, 1e6)};`
    return random.pick<Input>([
      { action: 'get', key: 'x' },
      { action: 'put', key: 'x', value },
      { action: 'append', key: 'x', value },
    ])
  },
  faults: {
    kinds: ['loss', 'duplication', 'delay', 'reordering', 'partition', 'kill', 'power-loss', 'pause'],
    lostForGood: 0,
    cutsForGood: false,
  },
  properties: [
    linearizable(kv),
    eventually('every replica is valid', (view) =>
      view.nodes.some((node) => node.role === 'server' && !(node.state as { valid: boolean } | undefined)?.valid)
        ? 'a replica is invalid'
        : undefined,
    ),
  ],
  bugs: [
    {
      id: 'flat-stamps',
      about: 'A concurrent write fits between an RMW and the version that it has read',
      violates: 'linearizable',
      rarity: 'rare',
    },
    {
      id: 'abort-is-failure',
      about: 'An aborted RMW is reported as having no effect',
      violates: 'linearizable',
      rarity: 'common',
    },
    {
      id: 'val-any-stamp',
      about: 'A VAL validates whatever version is stored',
      violates: 'linearizable',
      rarity: 'common',
    },
    {
      id: 'write-plus-one',
      about: 'A write raises the version by one, as an RMW does',
      violates: 'linearizable',
      rarity: 'common',
    },
    {
      id: 'ack-before-sync',
      about: 'A follower acknowledges before its sync',
      violates: 'linearizable',
      rarity: 'common',
    },
  ],
})

export default defineConfig({ scenarios: [hermesScenario] })
