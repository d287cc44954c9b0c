import { expect, test } from 'vitest'
import { kv } from '../../../checks/models/kv.ts'
import {
  defineScenario,
  executeRun,
  linearizable,
  type Machine,
  planRun,
  protocol,
  workloadClient,
} from '../../../index.ts'
import { foldSlice } from '../../../reports/trace/fold.ts'
import { listValueCarriers } from '../../../reports/trace/value-path.ts'

type Input = { action: 'get' | 'append'; key: 'x'; value?: string }
type Message =
  | { type: 'ask'; id: number; input: Input }
  | { type: 'answer'; id: number; outcome: 'ok' | 'fail'; output: string }
  | { type: 'copy'; text: string }

/** A chain of three. Its head says that the first append has failed, and passes it on all the same. */
function server(next: string | undefined): Machine<{ text: string }, Message> {
  return {
    start: () => ({ text: '' }),
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'answer') return
      const text = message.type === 'copy' ? message.text : state.text + (message.input.value ?? '')
      if (text !== state.text && next !== undefined) ctx.send(next, { type: 'copy', text })
      state.text = text
      if (message.type === 'ask')
        ctx.send(from, { type: 'answer', id: message.id, outcome: text === 'a' ? 'fail' : 'ok', output: text })
    },
  }
}

const OPERATIONS = [
  { id: 0, atMs: 0, input: { action: 'append', key: 'x', value: 'a' }, server: 'n1' },
  { id: 1, atMs: 100, input: { action: 'append', key: 'x', value: 'b' }, server: 'n1' },
  { id: 2, atMs: 200, input: { action: 'get', key: 'x' }, server: 'n3' },
]

const scenario = defineScenario({
  name: 'chain',
  about: 'A chain of replicas',
  protocol: protocol<Message>({
    ask: { transport: 'stream', open: true },
    answer: { transport: 'stream' },
    copy: { transport: 'stream' },
  }),
  defaults: { nodes: 3, clients: 1, operations: 3 },
  server: ({ id, servers }) => server(servers[servers.indexOf(id) + 1]),
  client: ({ servers }) =>
    workloadClient<Message, Input>({
      servers,
      operations: OPERATIONS,
      timeoutMs: 90,
      request: ({ id, input }) => ({ type: 'ask', id, input }),
      reply: (message) => (message.type === 'answer' ? { ...message, operation: message.id } : undefined),
    }),
  operation: () => null,
  properties: [linearizable(kv)],
})

test('a trace shows how the value that was read came to the server, from the request that made it', () => {
  const { trace, violations } = executeRun(scenario, planRun(scenario, 2, scenario.defaults, { nemesis: [] }), {
    trace: true,
  })
  const carriers = listValueCarriers(trace!, violations[0]!)
  expect(carriers.map(({ label, peer, node }) => `${label} ${peer} ${node}`)).toEqual([
    'copy n2 n3',
    'copy n1 n2',
    'ask c1 n1',
  ])
  expect(carriers[0]!.body).toMatchObject({ text: 'ab' })

  // A known cause folds the traffic of all other operations.
  const repair = { kind: 'failed', operation: 0 } as const
  const evidence = { kind: 'written', arrival: { node: 'n1', event: 1 } } as const
  const { rows } = foldSlice(trace!, violations[0]!, {
    repairs: [repair],
    supported: [{ repair, evidence }],
    related: [],
  })
  expect(rows.flatMap(({ events }) => events)).toEqual(expect.arrayContaining([...carriers]))
})
