import { expect, test } from 'vitest'
import { perform } from '../../../runner/sweep/perform.ts'
import { repeat, type Runner } from '../../../runner/sweep/task.ts'
import { verify } from '../../../runner/sweep/verify.ts'
import type { Machine, Tagged } from '../../../sim/machine/machine.ts'
import { dice } from '../../explore/support/dice.ts'

const TICKS = 200

interface State {
  ticks: number
  mark: number
  entries: number[]
}

/** One node with 5,000 entries ticks every millisecond. `onTick` may change its state. */
function ticking(onTick: (state: State) => void) {
  const machine = (): Machine<State, Tagged, 'tick'> => ({
    start: (ctx) => {
      ctx.setTimer('tick', 1)
      return { ticks: 0, mark: 0, entries: Array.from({ length: 5_000 }, () => 0) }
    },
    onTimer: (state, ctx) => {
      if (++state.ticks < TICKS) ctx.setTimer('tick', 1)
      onTick(state)
    },
    onMessage: () => {},
  })
  const settings = { nodes: 1, clients: 0, operations: 0, durationMs: 2 * TICKS }
  const scenario = {
    ...dice(1, 1),
    defaults: settings,
    topology: () => ({ protocol: {}, nodes: [{ id: 'n1', role: 'server', machine }] }),
  }
  return { scenario, request: { settings, nemesis: [] } }
}

function repeatTicks(onTick: (state: State) => void) {
  const { scenario, request } = ticking(onTick)
  return repeat(scenario, request, { seed: 1 })
}

test('a seed with a large state repeats', () => {
  expect(repeatTicks((state) => state.mark++)).toEqual({})
})

test('a difference in a large state is named by its first event, although that state is only sampled', () => {
  let runs = 0
  const { diverged } = repeatTicks((state) => {
    if (state.ticks === 7) state.mark = ++runs
  })
  // The node's start is the first event.
  expect(diverged).toMatchObject({ event: 8, handler: 'n1 handling timer tick' })
})

test('a difference in the last event of a large state is found', () => {
  let runs = 0
  const { diverged } = repeatTicks((state) => {
    if (state.ticks === TICKS) state.mark = ++runs
  })
  // The node's start and the end of the fault phase are events too.
  expect(diverged).toMatchObject({ event: TICKS + 2, handler: 'n1 handling timer tick' })
})

test('a difference that only the first run has is reported too', () => {
  let runs = 0
  const { diverged } = repeatTicks((state) => {
    if (state.ticks === 7 && ++runs === 1) state.mark = 1
  })
  expect(diverged?.event).toBeGreaterThanOrEqual(8)
})

test('verification also names the first event of a difference in a large state', async () => {
  let runs = 0
  const { scenario, request } = ticking((state) => {
    if (state.ticks === 7) state.mark = ++runs
  })
  const run: Runner['run'] = (task) => Promise.resolve(perform(scenario, task))
  const task = { kind: 'print', scenario: scenario.name, order: request, input: { firstSeed: 1, count: 1 } } as const
  const { diverged } = await verify(task, { run }, run)
  expect(diverged).toEqual([{ seed: 1, event: 8, handler: 'n1 handling timer tick' }])
})
