import { describe, expect, test } from 'vitest'
import { compose } from '../../../sim/machine/compose.ts'
import type { AnyMachine, Context } from '../../../sim/machine/machine.ts'
import type { World } from '../../../sim/world.ts'
import { events, worldOf } from '../support/world.ts'

const plain: AnyMachine = { start: () => ({}), onMessage: () => undefined }

/** Exits some time after it is told to stop. */
function draining(forMs: number): AnyMachine {
  return {
    ...plain,
    onStop: (_state, ctx: Context<never, string>) => ctx.setTimer('drained', forMs),
    onTimer: (_state, ctx: Context<never, string>) => ctx.exit('drained'),
  }
}

/** Deploys at 10 ms, with a grace period of 100 ms. */
function deployed(machine: () => AnyMachine): World {
  const world = worldOf([{ id: 'n1', role: 'server', machine }])
  world.run(10)
  world.inject({ kind: 'deploy', node: 'n1', graceMs: 100, restartAfterMs: 5 })
  world.run(500)
  return world
}

describe('a deploy', () => {
  test('ends a machine without onStop at once', () => {
    expect(
      events(
        deployed(() => plain),
        'crash',
      ),
    ).toEqual(['10 n1 terminated'])
  })

  test('lets a machine with onStop handle events until it exits, and then restarts it', () => {
    const world = deployed(() => draining(30))
    expect(events(world, 'timer')).toEqual(['10 n1 SIGTERM', '40 n1 drained'])
    expect(events(world, 'crash')).toEqual(['40 n1 drained after SIGTERM'])
    expect(events(world, 'start')).toEqual(['0 n1 start', '45 n1 restart'])
  })

  test('kills a machine that outlasts the grace period', () => {
    expect(
      events(
        deployed(() => draining(200)),
        'crash',
      ),
    ).toEqual(['110 n1 killed after the grace period'])
  })

  test('tells every part of a composed machine, and the first exit ends the node', () => {
    const world = deployed(() => compose({ plain, slow: draining(50), quick: draining(20) }))
    expect(events(world, 'crash')).toEqual(['30 n1 drained after SIGTERM'])
  })

  test('ends a composed machine at once if no part has onStop', () => {
    expect(
      events(
        deployed(() => compose({ plain })),
        'crash',
      ),
    ).toEqual(['10 n1 terminated'])
  })
})
