/** The files that `petrel init` writes. Imports end in `.js`, which every TypeScript module resolution mode accepts. */

export const SYSTEM = `import {
  appendRecord, casRegister, defineScenario, linearizable, protocol, recoverJournal, syncJournal, workloadClient,
  type Journal, type Machine,
} from 'petrel'

type Input = { readonly action: 'read' } | { readonly action: 'write'; readonly value: string }

/** Clients read and write a single value over a network that drops, duplicates and delays messages. */
export type Message =
  | { readonly type: 'ask'; readonly id: number; readonly input: Input }
  | { readonly type: 'answer'; readonly id: number; readonly output: string | null }

interface State {
  readonly journal: Journal
  /** Ids of applied writes, used to ignore duplicate requests. */
  readonly done: Set<number>
  value: string | null
}

const messages = protocol<Message>({
  ask: { transport: 'datagram', open: true, identity: ({ id }) => id },
  answer: { transport: 'datagram', identity: ({ id }) => id },
})

/** The system under test: replace it with your own. \`skipsSync\` enables a deliberate bug. */
export function registerServer(options: { readonly skipsSync: boolean }): Machine<State, Message> {
  return {
    start: (ctx) => {
      const recovered = recoverJournal(ctx.disk, 'writes')
      const writes = (recovered?.records ?? []) as readonly (readonly [id: number, value: string])[]
      return {
        journal: recovered?.journal ?? { path: 'writes', length: 0, syncedLength: 0 },
        done: new Set(writes.map(([id]) => id)),
        value: writes.at(-1)?.[1] ?? null,
      }
    },
    onMessage: (state, ctx, from, message) => {
      if (message.type !== 'ask') return
      const { id, input } = message
      if (input.action === 'write' && !state.done.has(id)) {
        state.done.add(id)
        state.value = input.value
        appendRecord(state.journal, ctx.disk, [id, state.value])
      }
      // Messages sent after a sync are held back until the earlier writes are durable.
      if (!options.skipsSync) syncJournal(state.journal, ctx.disk)
      ctx.send(from, { type: 'answer', id, output: state.value })
    },
  }
}

/** A scenario defines the servers, the clients, their workload and the properties that every run must satisfy. */
export const register = defineScenario({
  name: 'register',
  about: 'A single-server register that must not lose acknowledged writes',
  protocol: messages,
  defaults: { nodes: 1, clients: 3, operations: 60, durationMs: 5000 },
  server: ({ bug }) => registerServer({ skipsSync: bug === 'skips-sync' }),
  client: ({ servers, operations, timeoutFactor }) => workloadClient<Message, Input>({
    operations,
    servers,
    timeoutMs: 100 * timeoutFactor,
    request: ({ id, input }) => ({ type: 'ask', id, input }),
    reply: (message) =>
      message.type === 'answer' ? { operation: message.id, outcome: 'ok', output: message.output } : undefined,
  }),
  operation: (random, index) =>
    random.chance(0.5) ? { action: 'write', value: \`\${index}-\${random.integer(0, 9999)}\` } : { action: 'read' },
  properties: [linearizable(casRegister)],
  bugs: [{
    id: 'skips-sync',
    about: 'The server acknowledges a write before syncing it to disk',
    violates: 'linearizable',
    rarity: 'common',
  }],
})
`

export const TEST = `import { simulationTest } from 'petrel/vitest'
import { register } from './register.js'

simulationTest('the register never loses an acknowledged write', register)

// Checks that the scenario can catch a bug: this test passes only if the planted bug is found.
simulationTest('a missing disk sync is detected', register, {
  bug: 'skips-sync',
  expectFail: true,
})
`

export const CONFIG = `import { defineConfig } from 'petrel'
import { register } from './simulation/register.js'

/** Makes your scenarios available to \`petrel run\`, \`petrel list\` and \`petrel replay\`. */
export default defineConfig({ scenarios: [register] })
`

export const PACKAGE = `{
  "private": true,
  "type": "module",
  "scripts": {
    "test": "vitest run"
  }
}
`

/** Makes the folder's files ES modules in a project that is CommonJS. */
export const MODULE_FOLDER = `{
  "private": true,
  "type": "module"
}
`
