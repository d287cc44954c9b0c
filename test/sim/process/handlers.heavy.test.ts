import { describe, expect, test } from 'vitest'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { heard, node, worldOf } from '../support/world.ts'

const machine: AnyMachine = {
  start: (ctx) => {
    ctx.setTimer('tick', 1)
    ctx.send('n2', { type: 'stream', n: 1 })
    return {}
  },
  onTimer: () => {},
  onMessage: () => {},
}
const later = async (): Promise<never> => {
  throw new Error('nobody hears of this')
}

describe('rejects an async handler:', () => {
  test.each(['start', 'onTimer', 'onMessage', 'onPeer'] as const)('%s', (name) => {
    const world = worldOf([node('n2'), node('n1')])
    world.spawn(node('n3', {}, { machine: () => ({ ...machine, [name]: later }) }))
    world.spawn(node('n4', { start: (ctx) => ctx.send('n3', { type: 'stream', n: 1 }) }))
    expect(() => world.run(1000)).toThrow(`${name} of n3 returned a promise: handlers must not be async`)
  })

  test('the machine factory', () => {
    const world = worldOf([node('n1', {}, { machine: (async () => machine) as unknown as () => AnyMachine })])
    expect(() => world.run(10)).toThrow('start of n1 returned a promise')
  })
})

test('a factory that throws stops its node and is reported like a throwing handler', () => {
  const broken = node('n1', {}, { machine: () => (undefined as unknown as () => AnyMachine)() })
  const world = worldOf([broken, node('n2')])
  world.run(10)
  expect(world.findings.map(({ node: at, property }) => [at, property])).toEqual([['n1', 'no machine throws']])
  expect(world.node('n2').up).toBe(true)
})

test('reports the timer that fires on a machine without onTimer', () => {
  const world = worldOf([node('n1', {}, { machine: () => ({ ...machine, onTimer: undefined }) }), node('n2')])
  world.run(10)
  expect(world.findings[0]!.summary).toBe('TypeError: the timer tick has come, and there is no onTimer')
})

describe('a zero-delay loop', () => {
  test('of a timer lets time pass, as on a real host', () => {
    const loops = node('n1', {
      start: (ctx) => ctx.setTimer('tick', 1),
      onTimer: (ctx) => ctx.setTimer('tick', 0),
    })
    const world = worldOf([loops, node('n2', { start: (ctx) => ctx.setTimer('later', 50) })], { trace: false })
    world.run(100)
    expect(world.findings).toEqual([])
    expect([world.node('n1').up, heard(world, 'n2')]).toEqual([true, ['timer later']])
  })

  test('is reported in an exchange of messages', () => {
    const echoes = (id: string, to: string) =>
      node(id, {
        start: (ctx) => ctx.send(to, { type: 'datagram', n: 1 }),
        onMessage: (ctx) => ctx.send(to, { type: 'datagram', n: 1 }),
      })
    const network = { latencyMs: [0, 0], loss: 0, duplication: 0 } as const
    const world = worldOf([echoes('n1', 'n2'), echoes('n2', 'n1')], { network, trace: false })
    world.run(100)
    expect(world.findings[0]!.summary).toMatch(/the message datagram$/)
  })

  test('is not reported for a node that catches up after a long pause', () => {
    const sender = node('n1', {
      start: (ctx) => ctx.setTimer('tick', 1),
      onTimer: (ctx) => {
        for (let n = 0; n < 1000; n++) ctx.send('n2', { type: 'datagram', n })
        ctx.setTimer('tick', 1)
      },
    })
    const faults = [{ id: 1, kind: 'pause', node: 'n2', atMs: 1, forMs: 250 }] as const
    const world = worldOf([sender, node('n2')], { faults, trace: false })
    world.run(260)
    expect([world.findings, heard(world, 'n2').length > 200_000]).toEqual([[], true])
  })
})
