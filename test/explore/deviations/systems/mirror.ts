import { linearizable } from '../../../../checks/linearizability/linearizable.ts'
import { kv } from '../../../../checks/index.ts'
import { defineScenario, type ScenarioDefinition } from '../../../../explore/scenario/define-scenario.ts'
import { workloadClient } from '../../../../nodes/workload-client.ts'
import type { Machine } from '../../../../sim/machine/machine.ts'

export type Input = { action: 'append'; key: string; value: string } | { action: 'get'; key: string }
export const APPEND: Input = { action: 'append', key: 'x', value: 'a' }
export const GET: Input = { action: 'get', key: 'x' }

type Message =
  | { type: 'request'; id: number; input: Input }
  | { type: 'forward'; id: number; input: Input; client: string }
  | { type: 'done'; id: number; value: string; client: string }
  | { type: 'response'; id: number; value: string }

/** The server n1 has the only copy. An append answers with the new value, which the model `kv` ignores. */
function server(bug: string | undefined): Machine<{ text: string }, Message> {
  return {
    start: (ctx) => ({ text: String.fromCharCode(...(ctx.disk.read('text') ?? [])) }),
    onMessage: (state, ctx, from, message) => {
      const { id } = message
      if (message.type === 'request') {
        const isLocal = bug === 'local-reads' && message.input.action === 'get'
        if (isLocal) ctx.send(from, { type: 'response', id, value: state.text })
        else ctx.send('n1', { ...message, type: 'forward', client: from })
      } else if (message.type === 'forward') {
        const added = message.input.action === 'append' ? message.input.value : ''
        state.text += added
        if (added !== '')
          ctx.disk.append(
            'text',
            Uint8Array.from(added, (letter) => letter.charCodeAt(0)),
          )
        if (bug !== 'ack-before-sync') ctx.disk.sync()
        ctx.send(from, { type: 'done', id, value: state.text, client: message.client })
      } else if (message.type === 'done') ctx.send(message.client, { type: 'response', id, value: message.value })
    },
  }
}

const stream = { transport: 'stream' } as const

export function mirror(changes: Partial<ScenarioDefinition> = {}) {
  return defineScenario({
    name: 'mirror',
    about: 'Servers that forward to one of them',
    protocol: { request: { ...stream, open: true }, forward: stream, done: stream, response: stream },
    defaults: { nodes: 3, clients: 2, operations: 20 },
    server: ({ bug }) => server(bug),
    client: ({ servers, operations }) =>
      workloadClient<Message, Input>({
        servers,
        operations,
        timeoutMs: 200,
        request: ({ id, input }) => ({ type: 'request', id, input }),
        reply: (message) =>
          message.type === 'response' ? { operation: message.id, outcome: 'ok', output: message.value } : undefined,
      }),
    operation: (random) => (random.chance(0.5) ? GET : { ...APPEND, value: `${random.integer(0, 1e6)};` }),
    faults: { kinds: ['delay', 'kill', 'power-loss'] },
    properties: [linearizable(kv)],
    ...changes,
  })
}
