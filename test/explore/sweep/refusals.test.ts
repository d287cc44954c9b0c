import { expect, test } from 'vitest'
import { z } from 'zod'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { type Context, defineScenario, type Protocol, workloadClient } from '../../../index.ts'

const PROTOCOL: Protocol = {
  ask: { transport: 'datagram', open: true },
  answer: { transport: 'datagram' },
  extra: { transport: 'datagram' },
}
const CLOSED: Protocol = { ask: { transport: 'datagram' } }

interface Variant {
  readonly protocol?: Protocol
  readonly atStart?: (ctx: Context<object>) => void
  readonly clientsArePeers?: boolean
}

/** The failures of two runs without faults, of which the first decodes its messages. */
function failuresOf({ protocol, atStart, clientsArePeers = false }: Variant): readonly string[] {
  const scenario = defineScenario({
    name: 'echo',
    about: 'Servers answer each request',
    protocol: { ...PROTOCOL, ...protocol },
    defaults: { nodes: 2, clients: 1, operations: 4 },
    real: { clientsArePeers },
    server: () => ({
      start: (ctx) => (atStart?.(ctx), {}),
      onMessage: (_state, ctx, from, { type, id }) => void (type === 'ask' && ctx.send(from, { type: 'answer', id })),
    }),
    client: ({ operations, servers }) =>
      workloadClient<{ type: string; id: number }>({
        operations,
        servers,
        timeoutMs: 100,
        request: ({ id }) => ({ type: 'ask', id }),
        reply: ({ id }) => ({ operation: id, outcome: 'ok' }),
      }),
    operation: () => null,
    properties: [],
  })
  const merge = new SweepMerge(scenario, scenario.defaults)
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults, nemesis: [] }, 1, 2))
  const { failures, warnings = [] } = merge.totals()
  expect(warnings).toEqual([])
  return failures.map(({ violation }) => violation.summary)
}

const sends = (to: string, message: object): Variant => ({
  atStart: (ctx) => ctx.send(to, { type: 'extra', ...message }),
})
const answerSchema = (fields: z.ZodRawShape): Variant => ({
  protocol: { answer: { transport: 'datagram', schema: z.object({ type: z.string(), ...fields }) } },
})

test.each<[string, Variant, RegExp]>([
  ['a request that is not open', { protocol: CLOSED }, /"ask" from the client c1.*open: true/],
  ['an undeclared type', sends('n2', { type: 'other' }), /the protocol has no message "other"/],
  ['a message to a client whose address is unknown', sends('c1', {}), /"extra" to the client c1/],
  ['an oversized datagram', sends('n2', { text: 'x'.repeat(70_000) }), /too large for a datagram/],
  ['a class instance', sends('n2', { at: new Date(0) }), /class instance cannot be encoded/],
  ['a message that its schema rejects', answerSchema({ id: z.string() }), /"answer".*expected string/],
  [
    'a client that was introduced without an address',
    { protocol: CLOSED, atStart: (ctx) => ctx.introduce('c1') },
    /open: true/,
  ],
  ['a Buffer', sends('n2', { file: { bytes: Buffer.from('hi') } }), /another value or class in its field "file.bytes"/],
  ['a value that a schema transforms', answerSchema({ id: z.int().transform(String) }), /another value.*"id"/],
  ['a field that a schema strips', answerSchema({}), /without its field "id"/],
])('a sweep fails for %s', (_, variant, fix) => {
  expect(failuresOf(variant)[0]).toMatch(fix)
})

test.each<[string, Variant]>([
  ['a correct protocol', { ...answerSchema({ id: z.int() }), ...sends('n2', {}) }],
  ['a default that a schema adds', answerSchema({ id: z.int(), more: z.int().default(1) })],
  ['clients that are peers', { protocol: CLOSED, clientsArePeers: true, ...sends('c1', {}) }],
])('a sweep passes with %s', (_, variant) => {
  expect(failuresOf(variant)).toEqual([])
})
