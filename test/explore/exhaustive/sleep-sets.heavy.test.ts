import { expect, test } from 'vitest'
import { type Bounds, exploreAll, type Machine } from '../../../index.ts'

type Counter = Machine<{ count: number }, { type: 'note'; id: number }, 'tick'>

const counter: Counter = {
  start: (ctx) => {
    ctx.setTimer('tick', 1)
    return { count: 0 }
  },
  onMessage: (state) => void (state.count += 10),
  onTimer: (state, ctx) => {
    state.count++
    ctx.setTimer('tick', 1)
  },
}

const sendsAndExits: Counter = {
  ...counter,
  start: (ctx) => {
    for (const id of [1, 2]) ctx.send('b', { type: 'note', id })
    return counter.start(ctx)
  },
  onTimer: (_state, ctx) => ctx.exit('done'),
}

const notBothOne: Bounds['within'] = ({ nodes }) => nodes.some(({ state }) => (state as { count: number }).count !== 1)

test.each([
  ['an exit ends a stream', sendsAndExits, undefined],
  ['a constraint excludes one ordering', counter, notBothOne],
])('partial-order reduction reaches every state if %s', (_name, first, within) => {
  const nodes = [
    { id: 'a', role: 'server', machine: () => first },
    { id: 'b', role: 'server', machine: () => counter },
  ]
  const system = { protocol: { note: { transport: 'stream' } }, nodes, properties: [] } as const
  const countStates = (partialOrder: boolean): number =>
    exploreAll(system, { timeouts: 2, within, partialOrder }).states
  expect(countStates(true)).toBe(countStates(false))
})
