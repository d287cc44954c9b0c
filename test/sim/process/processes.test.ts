import { describe, expect, test } from 'vitest'
import { bytes, events, filesOf, heard, node, worldOf } from '../support/world.ts'

describe('a restarting node', () => {
  const writes = node('n1', {
    start: (ctx) => {
      ctx.disk.append('starts', bytes('s'))
      ctx.disk.sync()
    },
  })

  test('gets its current disk, the disk from its last start, or an empty disk', () => {
    const after = (disk: 'kept' | 'old' | 'empty'): unknown => {
      const world = worldOf([writes], {})
      world.run(20)
      world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 1 })
      world.run(40)
      world.inject({ kind: 'power-loss', node: 'n1', restartAfterMs: 1, disk })
      world.run(60)
      return [filesOf(world.node('n1').disk).starts, world.effects.get(`restart-${disk}-disk`)]
    }
    expect(after('kept')).toEqual(['sss', undefined])
    expect(after('old')).toEqual(['ss', 1])
    expect(after('empty')).toEqual(['s', 1])
  })

  test('crashes during recovery the requested number of times', () => {
    const world = worldOf([writes])
    world.run(20)
    world.inject({ kind: 'crash-in-recovery', node: 'n1', power: false, times: 2, restartAfterMs: 5 })
    world.run(200)
    expect([world.node('n1').up, world.node('n1').incarnation]).toEqual([true, 4])
    expect(world.effects.get('crash-in-recovery')).toBe(2)
    expect(events(world, 'start')).toEqual(['0 n1 start', '25 n1 restart', '45 n1 restart', '65 n1 restart'])
  })

  test('ignores a stale restart scheduled by an earlier crash', () => {
    const world = worldOf([node('n1')])
    world.run(1)
    world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 50 })
    world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 10 })
    world.run(45)
    expect(world.node('n1').incarnation).toBe(2)
    world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 100 })
    world.run(140)
    expect(world.node('n1').up).toBe(false)
    world.run(150)
    expect([world.node('n1').up, world.node('n1').incarnation]).toEqual([true, 3])
  })

  test('stays down after a permanent crash, even with a restart pending', () => {
    const world = worldOf([node('n1')])
    world.run(1)
    world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 30 })
    world.inject({ kind: 'power-loss', node: 'n1', forGood: true })
    world.run(100)
    world.heal()
    world.run(500)
    expect([world.node('n1').up, world.node('n1').incarnation]).toEqual([false, 1])
  })
})

describe('a paused or slow process', () => {
  const chatter = node('n2', {
    start: (ctx) => ctx.setTimer('say', 1),
    onTimer: (ctx) => {
      ctx.send('n1', { type: 'datagram', n: ctx.now })
      if (ctx.now < 30) ctx.setTimer('say', 1)
    },
  })

  test('handles queued events in order when it resumes', () => {
    const world = worldOf([node('n1'), chatter])
    world.run(5.5)
    world.inject({ kind: 'pause', node: 'n1', forMs: 20 })
    world.run(25)
    const before = heard(world, 'n1').length
    expect(before).toBe(4)
    world.run(25.5)
    const at = (entry: string): number => Number(entry.split(' ')[1])
    expect(heard(world, 'n1').map(at)).toEqual(Array.from({ length: 24 }, (_, index) => index + 1))
  })

  test.each([
    [false, ['timer say', 'datagram 1 from n2', 'datagram 2 from n2']],
    [true, ['datagram 1 from n2', 'datagram 2 from n2', 'timer say']],
  ])('with timersLast %s, handles an overdue timer and later messages in the order %j', (timersLast, order) => {
    const world = worldOf([node('n1', { start: (ctx) => ctx.setTimer('say', 1) }), chatter])
    world.run(0.5)
    world.inject({ kind: 'pause', node: 'n1', forMs: 3, timersLast })
    world.run(3.75)
    expect(heard(world, 'n1')).toEqual(order)
  })

  test('stays paused until all overlapping pauses end', () => {
    const world = worldOf([node('n1'), chatter])
    world.run(2.5)
    world.inject({ kind: 'pause', node: 'n1', forMs: 20 })
    world.run(4.5)
    world.inject({ kind: 'pause', node: 'n1', forMs: 5 })
    world.run(22)
    expect(heard(world, 'n1')).toHaveLength(1)
    world.run(22.5)
    expect(heard(world, 'n1').length).toBeGreaterThan(15)
  })

  test('learns of a connection when it resumes, before the first message', () => {
    const world = worldOf([node('n1'), node('n2', { start: (ctx) => ctx.send('n1', { type: 'stream', n: 1 }) })])
    world.step()
    world.inject({ kind: 'pause', node: 'n1', forMs: 20 })
    world.run(19)
    expect(heard(world, 'n1')).toEqual([])
    world.run(50)
    expect(heard(world, 'n1')).toEqual(['up n2', 'stream 1 from n2'])
  })

  test('handles each event byMs late under a slow-process fault', () => {
    const world = worldOf([node('n1'), chatter])
    world.inject({ kind: 'slow-process', node: 'n1', byMs: 5, forMs: 1000 })
    world.run(8)
    const late = world
      .trace!.events.filter(({ kind, node: at }) => kind === 'deliver' && at === 'n1')
      .map(({ atUs }) => atUs / 1000)
    expect(late).toEqual([7, 8])
  })
})

describe('a spawned node', () => {
  test("is created once per index by the scenario's spawn function", () => {
    const world = worldOf([node('n1')], {
      spawn: (index) => node(`late${index}`, { start: (ctx) => ctx.send('n1', { type: 'datagram', n: index }) }),
      faults: [
        { id: 1, kind: 'spawn', atMs: 5, index: 7 },
        { id: 2, kind: 'spawn', atMs: 6, index: 7 },
      ],
    })
    world.run(20)
    expect(world.nodes.map(({ id }) => id)).toEqual(['n1', 'late7'])
    expect(heard(world, 'n1')).toEqual(['datagram 7 from late7'])
    expect(world.effects.get('spawn')).toBe(1)
  })

  test('must have a unique id, and looking up an unknown id lists the known ones', () => {
    const world = worldOf([node('n1'), node('n2')])
    expect(() => world.spawn(node('n1'))).toThrow('A node with the id "n1" already exists')
    expect(() => world.node('n3')).toThrow('there is no node "n3"; available nodes: n1, n2')
  })
})
