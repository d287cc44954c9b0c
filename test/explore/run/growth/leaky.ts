import type { BoundedOptions } from '../../../../checks/bounded.ts'
import { bounded } from '../../../../explore/scenario/bounded.ts'
import { defineScenario, type ScenarioDefinition } from '../../../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../../../explore/scenario/scenario.ts'
import { workloadClient } from '../../../../nodes/workload-client.ts'
import type { Context } from '../../../../sim/machine/machine.ts'
import { protocol } from '../../../../sim/machine/protocol.ts'

type Message = { readonly type: 'ask' | 'answer' | 'gossip'; readonly id: number; readonly text?: string }
export type Ctx = Context<Message, string>

export interface State {
  requests: number
  readonly seen: Map<number, string>
  readonly byName: Record<string, number>
  readonly inner: { text: string; list: unknown }
}

/** What a server does for each request. It answers unless this returns false. */
export type Work = (state: State, ctx: Ctx) => unknown

/** One server. A long run has 200 requests, and the run that confirms growth has 800. */
export function leaky(work: Work, options?: BoundedOptions, changes: Partial<ScenarioDefinition> = {}): Scenario {
  const stream = { transport: 'stream' } as const
  return defineScenario({
    name: 'leaky',
    about: 'A server that may keep too much',
    protocol: protocol<Message>({ ask: stream, answer: stream, gossip: stream }),
    real: { socketRules: false },
    defaults: { nodes: 1, clients: 1, operations: 8, durationMs: 1000 },
    faults: { kinds: [] },
    server: ({ timeoutFactor }) => ({
      start: (ctx: Ctx): State => {
        ctx.setTimer('beat', 100 * timeoutFactor)
        return { requests: 0, seen: new Map(), byName: {}, inner: { text: '', list: null } }
      },
      onTimer: (_state: State, ctx: Ctx) => ctx.setTimer('beat', 100 * timeoutFactor),
      onMessage: (state: State, ctx: Ctx, from, { id }: Message) => {
        state.requests++
        if (work(state, ctx) !== false) ctx.send(from, { type: 'answer', id })
      },
    }),
    client: ({ servers, operations, timeoutFactor }) =>
      workloadClient<Message, null>({
        servers,
        operations,
        timeoutMs: 50 * timeoutFactor,
        request: ({ id }) => ({ type: 'ask', id }),
        reply: ({ type, id }) => (type === 'answer' ? { operation: id, outcome: 'ok', output: null } : undefined),
      }),
    operation: () => null,
    properties: [bounded(options)],
    ...changes,
  })
}

export const keepsAll: Work = ({ seen, requests }) => seen.set(requests, 'answer')
