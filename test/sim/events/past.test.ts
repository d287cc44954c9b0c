import { describe, expect, test } from 'vitest'
import type { NodePast, PastOutput, RunningPast } from '../../../sim/events/past.ts'
import type { NodeSpec } from '../../../sim/node/node.ts'
import { bytes, heard, node, textOf, worldOf, type Message, type Script, type Timer } from '../support/world.ts'

const NOTHING: RunningPast = {
  state: { log: ['before'] },
  monotonicMs: 5_000,
  wallClockMs: 1_800_000_000_000,
  timers: [],
  streams: [],
  said: [],
}

/** A node that resumes from a recorded state, which is cloned for each world. */
function resumedNode(
  id: string,
  past: Partial<RunningPast>,
  script: Script = {},
  more: Partial<NodeSpec> = {},
): NodeSpec {
  const running = (): RunningPast => structuredClone({ ...NOTHING, ...past })
  return node(id, script, { past: (): NodePast => ({ incarnation: 3, running: running() }), ...more })
}

const retry: Timer = { type: 'retry', n: 7 }

function sendOutput(message: Message): PastOutput {
  return { kind: 'send', to: 'b', message }
}

describe('a node resumed from a recorded state', () => {
  test('keeps its state and incarnation without calling start', () => {
    const world = worldOf([resumedNode('a', {})])
    world.run(10)
    expect(heard(world, 'a')).toEqual(['before'])
    expect(world.node('a').incarnation).toBe(3)
    world.inject({ kind: 'kill', node: 'a', restartAfterMs: 1 })
    world.run(20)
    expect(heard(world, 'a')).toEqual([])
    expect(world.node('a')).toMatchObject({ up: true, incarnation: 4 })
  })

  test('keeps its clocks and fires pending timers but not cancelled ones', () => {
    const world = worldOf([
      resumedNode(
        'a',
        {
          timers: [
            { timer: 'tick', leftMs: 20, draws: 4 },
            { timer: 'never', leftMs: undefined, draws: 1 },
            { timer: retry, leftMs: 0, draws: 0 },
          ],
        },
        { onTimer: (ctx, _timer, log) => void log.push(`${ctx.now} ${ctx.wallClock}`) },
      ),
    ])
    world.run(1_000)
    expect(heard(world, 'a')).toEqual([
      'before',
      'timer retry 7',
      // A timer that is already due waits for the next millisecond, as on a real host.
      expect.stringMatching(/^5000\.\d+ 1800000000000\.\d+$/),
      'timer tick',
      '5020 1800000000020',
    ])
  })

  test('replays its pending outputs and respects sync barriers', () => {
    const said: RunningPast['said'] = [
      sendOutput({ type: 'datagram', n: 1 }),
      { kind: 'append', path: 'log', bytes: bytes('two;') },
      { kind: 'sync' },
      sendOutput({ type: 'datagram', n: 2 }),
    ]
    const disk = new Map([['log', bytes('one;')]])
    const open = () => worldOf([resumedNode('a', { said }, {}, { disk }), resumedNode('b', {})])
    const world = open()
    world.run(100)
    expect(heard(world, 'b')).toEqual(['before', 'datagram 1 from a', 'datagram 2 from a'])
    expect(textOf(world.node('a').disk.read('log'))).toBe('one;two;')

    const killed = open()
    killed.run(0)
    killed.inject({ kind: 'power-loss', node: 'a', restartAfterMs: 1 })
    killed.run(100)
    expect(heard(killed, 'b')).toEqual(['before', 'datagram 1 from a'])
    expect(textOf(killed.node('a').disk.read('log'))).toMatch(/^one;/)
  })

  test('keeps a stream known to both ends and is notified of a broken one', () => {
    const onStream = (peer: string, isBroken = false): RunningPast['streams'] => [{ peer, isBroken }]
    const said: RunningPast['said'] = [sendOutput({ type: 'stream', n: 1 })]
    const kept = worldOf([
      resumedNode('a', { streams: onStream('b'), said }),
      resumedNode('b', { streams: onStream('a') }),
    ])
    kept.run(100)
    expect([heard(kept, 'a'), heard(kept, 'b')]).toEqual([['before'], ['before', 'stream 1 from a']])

    const half = worldOf([resumedNode('a', { streams: onStream('b') }), resumedNode('b', {})])
    half.run(100)
    expect([heard(half, 'a'), heard(half, 'b')]).toEqual([['before'], ['before', 'up a']])

    const broken = worldOf([resumedNode('a', { streams: onStream('b', true) }), resumedNode('b', {})])
    broken.run(1_000)
    expect(heard(broken, 'a')).toEqual(['before', 'down b', 'up b'])
  })

  test('restarts if it was down, unless it had exited', () => {
    const down = node('a', {}, { past: () => ({ incarnation: 1, running: undefined }) })
    const ended = node('b', {}, { past: () => ({ incarnation: 1, running: undefined, exitReason: 'done' }) })
    const world = worldOf([down, ended])
    world.run(3_000)
    expect(world.node('a')).toMatchObject({ up: true, incarnation: 2 })
    // Properties that blame a node for exiting must know that this exit predates the simulation.
    expect(world.node('b')).toMatchObject({ up: false, exitReason: 'done', incarnation: 1, diskHarmed: true })
    expect(world.node('a').diskHarmed).toBe(false)
  })

  test('shares no state between worlds', () => {
    const nodes = [resumedNode('a', { timers: [{ timer: 'tick', leftMs: 1, draws: 0 }] })]
    const hashes = [0, 1].map(() => {
      const world = worldOf(nodes)
      world.run(10)
      expect(heard(world, 'a')).toEqual(['before', 'timer tick'])
      return world.hash.hex
    })
    expect(hashes[0]).toBe(hashes[1])
  })
})

describe('operations recorded before the run', () => {
  test('come first in the history, with negative ids', () => {
    const history = [
      { input: 'set', outcome: 'ok', output: null },
      { input: 'set again', outcome: 'info' },
    ] as const
    const world = worldOf([node('a', { start: (ctx) => ctx.history.invoke(0, 'get') })], { history })
    world.run(1)
    const [first, second, third] = world.history.operations
    expect([first!.id, second!.id, third!.id]).toEqual([-1, -2, 0])
    expect(first!.returnedAtMs).toBeLessThan(third!.invokedAtMs)
    expect(second!.returnedAtMs).toBe(Infinity)
    expect(new Set(world.history.operations.map(({ process }) => process)).size).toBe(3)
  })
})
