import { describe, expect, test } from 'vitest'
import type { NetworkOptions } from '../../../sim/network/network.ts'
import type { World } from '../../../sim/world.ts'
import { heard, node, worldOf, type Message } from '../support/world.ts'

const QUIET = { latencyMs: [1, 1], loss: 0, duplication: 0 } as const

/** `n1` sends messages to `n2` and `n3`, which reply. */
function talk(network: Partial<NetworkOptions>, type: 'datagram' | 'stream' = 'datagram', count = 1): World {
  const answers = {
    onMessage: (ctx: { send: (to: string, message: Message) => void }, { n }: Message, from: string) => {
      if (n < 100) ctx.send(from, { type, n: n + 100 })
    },
  }
  const world = worldOf(
    [
      node('n1', {
        start: (ctx) => {
          for (let n = 1; n <= count; n++) for (const to of ['n2', 'n3']) ctx.send(to, { type, n })
        },
      }),
      node('n2', answers),
      node('n3', answers),
    ],
    { network },
  )
  world.run(60_000)
  return world
}

const arrivals = (world: World, at: string, from: string): readonly number[] =>
  world
    .trace!.events.filter(({ kind, node: to, peer }) => kind === 'deliver' && to === at && peer === from)
    .map(({ atUs }) => atUs / 1000)

describe('a network with zones', () => {
  const zones = {
    nodes: [['n1'], ['n2']],
    latencyMs: [
      [
        [1, 1],
        [80, 80],
      ],
      [
        [40, 40],
        [1, 1],
      ],
    ],
  } as const

  test('uses the latency matrix between zones and the default latency for other nodes', () => {
    const world = talk({ ...QUIET, zones })
    expect([arrivals(world, 'n2', 'n1'), arrivals(world, 'n1', 'n2')]).toEqual([[80], [120]])
    expect([arrivals(world, 'n3', 'n1'), arrivals(world, 'n1', 'n3')]).toEqual([[1], [2]])
  })

  test('applies zone latency to streams', () => {
    const world = talk({ ...QUIET, zones }, 'stream')
    // Connecting takes a round trip, and the message takes another one-way trip.
    expect(arrivals(world, 'n2', 'n1')[0]).toBeGreaterThanOrEqual(160)
    expect(heard(world, 'n2')).toEqual(['up n1', 'stream 1 from n1'])
  })

  test.each([
    [{ nodes: [['n1'], ['n1']], latencyMs: zones.latencyMs }, 'n1 is in two zones'],
    [{ nodes: [['n1'], ['n2'], ['n3']], latencyMs: zones.latencyMs }, 'there are 3 zones'],
    [{ nodes: [['n1']], latencyMs: [[[5, 1]]] }, '[min, max]'],
  ] as const)('rejects an invalid zone configuration', (wrong, words) => {
    expect(() => talk({ ...QUIET, zones: wrong })).toThrow(words)
  })
})

describe('a network of limited bandwidth', () => {
  test.each(['datagram', 'stream'] as const)('sends %s messages one at a time per link', (type) => {
    const world = talk({ ...QUIET, bytesPerSecond: 2_000 }, type, 4)
    for (const to of ['n2', 'n3']) {
      const atMs = arrivals(world, to, 'n1')
      expect(atMs.slice(1).map((ms, index) => ms - atMs[index]!)).toEqual([100, 100, 100])
    }
    expect(world.effects.size).toBe(0)
  })

  test('uses the lower rate of a fault and flushes the stream backlog when the fault ends', () => {
    const say = (faultMs: number): World => {
      const start = (ctx: { send: (to: string, message: Message) => void }): void => {
        for (let n = 1; n <= 20; n++) ctx.send('n2', { type: 'stream', n })
      }
      const world = worldOf([node('n1', { start }), node('n2')], { network: { ...QUIET, bytesPerSecond: 20_000 } })
      world.inject({ kind: 'bandwidth', bytesPerSecond: 200, forMs: faultMs })
      world.run(60_000)
      return world
    }
    expect(arrivals(say(1e6), 'n2', 'n1').at(-1)).toBeGreaterThan(20_000)
    const healed = say(5_500)
    expect(arrivals(healed, 'n2', 'n1').filter((ms) => ms < 5_500)).toHaveLength(5)
    expect(arrivals(healed, 'n2', 'n1').at(-1)).toBeLessThan(5_600)
    expect(heard(healed, 'n2').slice(1)).toEqual(Array.from({ length: 20 }, (_, n) => `stream ${n + 1} from n1`))
  })
})

test('omitted network options get their defaults', () => {
  expect(arrivals(talk({ latencyMs: [30, 30] }, 'datagram', 20), 'n2', 'n1')).toEqual(Array(20).fill(30))
  expect(worldOf([], { network: { loss: 0.5 } }).options.network).toEqual({
    latencyMs: [1, 10],
    loss: 0.5,
    duplication: 0,
  })
})
