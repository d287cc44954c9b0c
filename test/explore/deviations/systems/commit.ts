import { eventually } from '../../../../checks/property.ts'
import { defineScenario } from '../../../../explore/scenario/define-scenario.ts'
import { workloadClient } from '../../../../nodes/workload-client.ts'
import type { Context, Machine } from '../../../../sim/machine/machine.ts'

interface Message {
  readonly type: 'begin' | 'done' | 'prepare' | 'yes' | 'decision' | 'ask'
  readonly id: number
}
interface State {
  /** The client of each transaction that the coordinator has begun since its start. */
  readonly clients: Map<number, string>
  readonly inDoubt: Set<number>
}

const ASK_EVERY_MS = 50

/** A coordinator and one participant, which asks for a decision that it has missed. */
function server(bug: string | undefined): Machine<State, Message, 'ask'> {
  const askLater = ({ inDoubt }: State, ctx: Context<Message, 'ask'>): void => {
    if (inDoubt.size > 0) ctx.setTimer('ask', ASK_EVERY_MS)
  }
  return {
    start: (ctx) => {
      const state = { clients: new Map(), inDoubt: new Set(ctx.disk.list().map(Number)) }
      if (bug !== 'forgets-to-ask') askLater(state, ctx)
      return state
    },
    onTimer: (state, ctx) => {
      for (const id of state.inDoubt) ctx.send('n1', { type: 'ask', id })
      askLater(state, ctx)
    },
    onMessage: (state, ctx, from, { type, id }) => {
      const client = state.clients.get(id)
      if (type === 'begin') {
        state.clients.set(id, from)
        ctx.send('n2', { type: 'prepare', id })
      } else if (type === 'prepare') {
        state.inDoubt.add(id)
        ctx.disk.append(String(id), Uint8Array.of(1))
        ctx.disk.sync()
        ctx.send(from, { type: 'yes', id })
        askLater(state, ctx)
      } else if (type === 'decision') {
        if (state.inDoubt.delete(id)) ctx.disk.remove(String(id))
        ctx.disk.sync()
      } else if (client !== undefined || bug !== 'never-presumes') {
        ctx.send(from, { type: 'decision', id })
        if (type === 'yes' && client !== undefined) ctx.send(client, { type: 'done', id })
      }
    },
  }
}

const datagram = { transport: 'datagram' } as const

export const commit = defineScenario({
  name: 'commit',
  about: 'Two-phase commit with presumed abort',
  protocol: {
    begin: { ...datagram, open: true },
    done: datagram,
    prepare: datagram,
    yes: datagram,
    decision: datagram,
    ask: datagram,
  },
  defaults: { nodes: 2, clients: 1, operations: 1 },
  server: ({ bug }) => server(bug),
  client: ({ operations }) =>
    workloadClient<Message, null>({
      servers: ['n1'],
      operations,
      timeoutMs: 200,
      request: ({ id }) => ({ type: 'begin', id }),
      reply: ({ id }) => ({ operation: id, outcome: 'ok' }),
    }),
  operation: () => null,
  faults: { kinds: ['loss', 'delay', 'duplication', 'partition', 'kill', 'power-loss'] },
  properties: [
    eventually(
      'no participant stays in doubt',
      (view) => ((view.node('n2')!.state as State | undefined)?.inDoubt.size === 0 ? undefined : 'n2 is in doubt'),
      { atEnd: true },
    ),
  ],
})
