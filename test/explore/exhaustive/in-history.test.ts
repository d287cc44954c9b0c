import { expect, test } from 'vitest'
import { defineScenario, exploreAll, inHistory, smallSystem, workloadClient } from '../../../index.ts'

/** Holds only for a finished history, because ticket 2 can arrive before ticket 1. */
const noGaps = inHistory('tickets 1 and 2 are issued', (history) => {
  const issued = history
    .map(({ output }) => output)
    .sort()
    .join()
  return issued === '1,2' ? undefined : { summary: `the tickets are ${issued}` }
})

/** Each server counts by itself, which is correct only if there is one. */
function tickets(nodes: number) {
  const scenario = defineScenario({
    name: 'tickets',
    about: 'Servers issue tickets',
    protocol: { take: { transport: 'datagram', open: true }, ticket: { transport: 'datagram' } },
    server: () => ({
      start: () => ({ issued: 0 }),
      onMessage: (state, ctx, from, { id }) => ctx.send(from, { type: 'ticket', id, ticket: ++state.issued }),
    }),
    client: ({ operations, servers }) =>
      workloadClient<{ type: string; id: number; ticket?: number }>({
        operations,
        servers,
        timeoutMs: 100,
        request: ({ id }) => ({ type: 'take', id }),
        reply: ({ id, ticket }) => ({ operation: id, outcome: 'ok', output: ticket }),
      }),
    operation: () => null,
    properties: [noGaps],
  })
  return smallSystem(scenario, { ...scenario.defaults, nodes, clients: 2, operations: 2 })
}

test.each([
  ['a scenario', {}, {}],
  ['a scenario with partial-order reduction', {}, { partialOrder: true }],
  ['a model without a list of operations', { operations: undefined }, {}],
])('inHistory is checked on the finished histories of %s', (_, model, bounds) => {
  const explore = (nodes: number) => exploreAll({ ...tickets(nodes), ...model }, { timeouts: 1, ...bounds })
  expect(explore(1)).toMatchObject({ verdict: 'ok', leftOut: [] })
  expect(explore(2)).toMatchObject({ verdict: 'violated', violation: { summary: 'the tickets are 1,1' }, depth: 6 })
})

test('the verdict is unknown if no history finishes within the bounds', () => {
  expect(exploreAll(tickets(2), { timeouts: 1, depth: 5 })).toMatchObject({
    verdict: 'unknown',
    reason: expect.stringContaining('raise --depth'),
    leftOut: [noGaps.name],
  })
})
