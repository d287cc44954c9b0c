import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { captureEnd } from '../../../explore/playback/capture-segment.ts'
import type { Machine, Tagged } from '../../../sim/machine/machine.ts'
import { dice } from '../support/dice.ts'

const EVENTS = 12_000

/** Captures around an event of a node that ticks every millisecond, and has this many entries. */
function captureTicks(entries: number, end: number): readonly [from: number, to: number] {
  const machine = (): Machine<{ entries: number[] }, Tagged, 'tick'> => ({
    start: (ctx) => {
      ctx.setTimer('tick', 1)
      return { entries: Array.from({ length: entries }, () => 0) }
    },
    onTimer: (_state, ctx) => ctx.setTimer('tick', 1),
    onMessage: () => {},
  })
  const defaults = { nodes: 1, clients: 0, operations: 0, durationMs: EVENTS }
  const topology = () => ({ protocol: {}, nodes: [{ id: 'n1', role: 'server', machine }] })
  const scenario = { ...dice(1, 1), defaults, topology }
  const plan = planRun(scenario, 1, defaults, { nemesis: [] })
  const { from, to } = captureEnd({ scenario, plan, length: EVENTS }, end, 16_000)
  return [from, to]
}

test('small states are captured for the whole run', () => {
  expect(captureTicks(10, 100)).toEqual([0, EVENTS])
})

test.each([
  [100, [0, 2100]],
  [9000, [7000, 11_000]],
])('large states are captured only around a violation at event %i', (end, range) => {
  expect(captureTicks(5000, end)).toEqual(range)
})
