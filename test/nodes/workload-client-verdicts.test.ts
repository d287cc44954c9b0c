import { expect, test } from 'vitest'
import { casRegister } from '../../checks/models/cas-register.ts'
import {
  defineScenario,
  executeRun,
  exploreAll,
  linearizable,
  planRun,
  protocol,
  type Machine,
  smallSystem,
  workloadClient,
} from '../../index.ts'

type Input = { action: 'read' } | { action: 'write'; value: number } | { action: 'cas'; expected: Value; next: number }
type Value = number | null
type Answer = { operation: number; outcome: 'ok' | 'fail' | 'info'; observed?: boolean; output?: Value | boolean }
type Message = { type: 'ask'; id: number; input: Input } | { type: 'answer'; reply: Answer }
type Flaw = 'calls unknown writes failed' | 'always reports a mismatch'

/** A register that applies each write, and answers some with an unknown outcome. */
function registerScenario(flaw?: Flaw) {
  const perform = (state: { value: Value }, operation: number, input: Input): Answer => {
    if (input.action === 'read') return { operation, outcome: 'ok', output: state.value }
    if (input.action === 'write') {
      state.value = input.value
      if (operation % 3 !== 0) return { operation, outcome: 'ok' }
      return { operation, outcome: flaw === 'calls unknown writes failed' ? 'fail' : 'info' }
    }
    if (state.value !== input.expected || flaw === 'always reports a mismatch')
      return { operation, outcome: 'fail', observed: true, output: false }
    state.value = input.next
    return { operation, outcome: 'ok', output: true }
  }
  return defineScenario({
    name: 'register',
    about: 'A register that sometimes cannot say whether a write took effect',
    protocol: protocol<Message>({ ask: { transport: 'stream', open: true }, answer: { transport: 'stream' } }),
    defaults: { nodes: 1, clients: 2, operations: 60 },
    server: (): Machine<{ value: Value }, Message> => ({
      start: () => ({ value: null }),
      onMessage: (state, ctx, from, message) => {
        if (message.type === 'ask') ctx.send(from, { type: 'answer', reply: perform(state, message.id, message.input) })
      },
    }),
    client: ({ servers, operations }) =>
      workloadClient<Message, Input>({
        servers,
        operations,
        timeoutMs: 500,
        prepare: (planned, answered) => {
          const lastRead = [...answered].reverse().find(({ input }) => input.action === 'read')
          return planned.action === 'cas' ? { ...planned, expected: (lastRead?.output ?? null) as Value } : planned
        },
        request: ({ id, input }) => ({ type: 'ask', id, input }),
        reply: (message) => (message.type === 'answer' ? message.reply : undefined),
      }),
    operation: (random) => {
      const value = random.integer(0, 1e9)
      return random.pick<Input>([
        { action: 'read' },
        { action: 'write', value },
        { action: 'cas', expected: null, next: value },
      ])
    },
    faults: { kinds: ['delay'] },
    properties: [linearizable(casRegister)],
  })
}

function run(flaw?: Flaw) {
  const scenario = registerScenario(flaw)
  return executeRun(scenario, planRun(scenario, 1, scenario.defaults))
}

test('a correct server passes with unknown outcomes, mismatches, and a compare-and-set on the last read', () => {
  const { verdict, history } = run()
  expect(verdict).toBe('ok')
  const endings = history.map(({ input, outcome }) => `${(input as Input).action} ${outcome}`)
  expect(endings).toEqual(expect.arrayContaining(['write info', 'cas ok', 'cas fail']))
})

test.each<Flaw>(['calls unknown writes failed', 'always reports a mismatch'])('a server that %s fails', (flaw) => {
  expect(run(flaw).verdict).toBe('violated')
})

test('the model checker judges an observed failure', () => {
  const check = (flaw?: Flaw) => {
    const scenario = registerScenario(flaw)
    const operations = [{ id: 0, client: 0, atMs: 0, input: { action: 'cas', next: 1 } }]
    const workload = () => operations
    return exploreAll(smallSystem({ ...scenario, workload }, { ...scenario.defaults, clients: 1 })).verdict
  }
  expect([check(), check('always reports a mismatch')]).toEqual(['ok', 'violated'])
})
