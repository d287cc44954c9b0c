import { expect, test } from 'vitest'
import { logOf, node, worldOf } from '../support/world.ts'

/** A timer of zero takes at least a microsecond, so the others are due no later than it. */
const racing = (...others: readonly string[]) =>
  node('n1', {
    start: (ctx) => ctx.setTimer('begin', 1),
    onTimer: (ctx, timer) => {
      if (timer !== 'begin') return
      for (const name of others) ctx.setTimer(name, 0.001)
      ctx.setTimer('zero', 0)
    },
  })

test('two timers of one instant both fire after a pending timer of zero', () => {
  const world = worldOf([racing('a', 'b')])
  world.run(10)
  expect(logOf(world, 'n1')).toEqual(['start', 'timer begin', 'timer zero', 'timer a', 'timer b'])
})

test('a slow node fires a timer that gave way to a timer of zero', () => {
  const world = worldOf([racing('a')])
  world.run(0.5)
  world.inject({ kind: 'slow-process', node: 'n1', byMs: 5, forMs: 1_000 })
  // Counting steps keeps a livelock from hanging the test.
  for (let steps = 0; steps < 20 && logOf(world, 'n1').length < 4; steps++) world.step()
  expect(logOf(world, 'n1')).toEqual(['start', 'timer begin', 'timer zero', 'timer a'])
})
