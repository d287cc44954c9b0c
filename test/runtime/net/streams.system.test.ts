import { describe, expect, test } from 'vitest'
import type { LinkFaults } from '../../../runtime/net/link-faults.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import { heard, hosted, pair, until, type Word, type WordContext } from '../host/support/hosted.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const periodicSender = (to: string, everyMs: number) => {
  let n = 0
  const sendNext = (ctx: WordContext): void => {
    ctx.send(to, { type: 'stream', n: ++n })
    ctx.setTimer('say', everyMs)
  }
  return { start: sendNext, onTimer: sendNext }
}

const numbers = (entries: readonly string[], from: string): readonly number[] =>
  entries.flatMap((entry) => (entry.startsWith('stream') && entry.endsWith(from) ? [Number(entry.split(' ')[1])] : []))

const peerEvents = (entries: readonly string[]): readonly string[] =>
  entries.filter((entry) => /^(up|down)/.test(entry))

const numberOf = (message: Tagged | undefined): number => (message as Word | undefined)?.n ?? 0

const noFaults: LinkFaults = { datagram: () => [0], frame: () => 0, connects: () => true }

describe('a stream', () => {
  test('notifies both ends of a reset and reconnects without reordering or duplicating messages', async () => {
    const [a, b] = await pair(periodicSender('b', 1), {})
    await until(() => numbers(heard(b), 'a').length > 20)
    expect(a.resetStream('b')).toBe(true)
    await until(
      () => peerEvents(heard(b)).length === 3 && numbers(heard(b), 'a').length > 60,
      () => heard(b),
    )
    expect([peerEvents(heard(a)), peerEvents(heard(b))]).toEqual([
      ['up b', 'down b', 'up b'],
      ['up a', 'down a', 'up a'],
    ])
    const received = numbers(heard(b), 'a')
    expect(received).toEqual([...new Set(received)].sort((x, y) => x - y))
  })

  test('uses a single connection when both ends connect simultaneously', async () => {
    const greet = { onTimer: (ctx: WordContext) => ctx.send(ctx.self === 'a' ? 'b' : 'a', { type: 'stream', n: 1 }) }
    for (let round = 0; round < 15; round++) {
      const start = (ctx: WordContext): void => ctx.setTimer('greet', 5)
      const a = await hosted('a', { ...greet, start })
      const b = await hosted('b', { ...greet, start })
      a.introduce('b', b.listening.streams[0]!)
      b.introduce('a', a.listening.streams[0]!)
      await until(
        () => heard(a).length > 2 && heard(b).length > 2,
        () => [heard(a), heard(b), a.figures, b.figures],
      )
      const words = (entries: readonly string[]): readonly string[] =>
        entries.filter((entry) => !entry.startsWith('timer'))
      expect([words(heard(a)), words(heard(b))]).toEqual([
        ['up b', 'stream 1 from b'],
        ['up a', 'stream 1 from a'],
      ])
      expect([a.figures.connections, b.figures.connections]).toEqual([1, 1])
      await Promise.all([a.kill(), b.kill()])
    }
  })

  test("backs off when two processes with the same id keep replacing each other's connection", async () => {
    const upAtMs: number[] = []
    const b = await hosted('b', { onPeer: (ctx, _peer, status) => void (status === 'up' && upAtMs.push(ctx.now)) })
    const peers = { b: b.listening.streams[0]! }
    await hosted('a', periodicSender('b', 100), { peers })
    await hosted('a', periodicSender('b', 100), { peers })
    // A busy host only lengthens the intervals, and rarely three of them.
    const longTurns = () => upAtMs.filter((atMs, turn) => turn > 0 && atMs - upAtMs[turn - 1]! > 250).length
    await until(() => longTurns() >= 3, longTurns, 60_000)
    expect(longTurns()).toBeGreaterThanOrEqual(3)
  })

  test('drops queued messages and reports the peer down when the first connection attempt fails', async () => {
    const dataDirectory = temporaryFolder()
    const b = await hosted('b', {}, { dataDirectory })
    const address = b.listening.streams[0]!
    await b.kill()
    const a = await hosted('a', periodicSender('b', 2), { peers: { b: address } })
    await until(() => heard(a).includes('down b'))
    const again = await hosted('b', {}, { dataDirectory, listen: [address] })
    await until(() => numbers(heard(again), 'a').length > 5)
    expect(peerEvents(heard(a))).toEqual(['down b', 'up b'])
    expect(numbers(heard(again), 'a')[0]).toBeGreaterThan(1)
    expect(a.figures.drops.get('stream is down')).toBeGreaterThan(0)
  })

  test('stays down after a link fault until connections are allowed again', async () => {
    let isCut = false
    const linkFaults: LinkFaults = { ...noFaults, frame: () => (isCut ? 'cut' : 0), connects: () => !isCut }
    const [a, b] = await pair(periodicSender('b', 2), {}, { a: { linkFaults } })
    await until(() => numbers(heard(b), 'a').length > 5)
    isCut = true
    await until(() => heard(a).includes('down b') && heard(b).includes('down a'))
    const count = heard(b).length
    await until(() => (a.figures.drops.get('stream is down') ?? 0) > 20)
    expect(heard(b)).toHaveLength(count)
    isCut = false
    await until(() => peerEvents(heard(b)).length === 3)
  })

  test('preserves order when a fault delays a frame', async () => {
    const linkFaults: LinkFaults = {
      ...noFaults,
      frame: (_to, message) => (numberOf(message) === 3 ? 40 : 0),
    }
    const [, b] = await pair(periodicSender('b', 1), {}, { a: { linkFaults } })
    await until(() => numbers(heard(b), 'a').length > 20)
    const received = numbers(heard(b), 'a')
    expect(received).toEqual(received.map((_, place) => place + 1))
  })

  test('disconnects when its outbox overflows', async () => {
    const [a, b] = await pair(
      {
        start: (ctx) => {
          for (let n = 0; n < 300; n++) ctx.send('b', { type: 'stream', n })
          ctx.setTimer('more', 50)
        },
        onTimer: (ctx) => {
          for (let n = 0; n < 300; n++) ctx.send('b', { type: 'stream', n })
        },
      },
      {},
      { a: { limits: { outboxMessages: 200 } } },
    )
    await until(
      () => heard(a).includes('down b'),
      () => [heard(a), a.figures],
    )
    expect(heard(b).length).toBeLessThan(602)
  })

  test('goes down after the peer has been silent for too long', async () => {
    const limits = { keepAliveMs: 20, silenceMs: 200 }
    let isMute = false
    const linkFaults: LinkFaults = { ...noFaults, frame: () => (isMute ? 60_000 : 0) }
    const [a] = await pair(
      periodicSender('b', 60_000),
      {},
      { a: { limits }, b: { linkFaults, limits: { ...limits, silenceMs: 60_000 } } },
    )
    await until(() => heard(a).includes('up b'))
    isMute = true
    await until(() => heard(a).includes('down b'))
    expect(a.figures.drops.size).toBe(0)
  })
})

describe('datagrams', () => {
  test('are dropped, delayed and duplicated by link faults', async () => {
    const linkFaults: LinkFaults = {
      ...noFaults,
      datagram: (_to, message) => [[], [0, 0], [30], [0]][numberOf(message)]!,
    }
    const [, b] = await pair(
      { start: (ctx) => [0, 1, 2, 3].forEach((n) => ctx.send('b', { type: 'datagram', n })) },
      {},
      { a: { linkFaults } },
    )
    await until(() => heard(b).length === 4)
    expect(heard(b)).toEqual([1, 1, 3, 2].map((n) => `datagram ${n} from a`))
  })

  test('reach IPv6 and IPv4 addresses from a node that has both', async () => {
    const echo = {
      onMessage: (ctx: WordContext, { n }: { n: number }, from: string) =>
        ctx.send(from, { type: 'datagram', n } as const),
    }
    const four = await hosted('four', echo)
    const six = await hosted('six', echo, { listen: [{ host: '::1', port: 0 }] })
    const both = await hosted(
      'both',
      { start: (ctx) => ['four', 'six'].forEach((to, n) => ctx.send(to, { type: 'datagram', n })) },
      {
        listen: [
          { host: '127.0.0.1', port: 0 },
          { host: '::1', port: 0 },
        ],
        peers: { four: four.listening.datagrams[0]!, six: six.listening.datagrams[0]! },
      },
    )
    await until(
      () => heard(both).length === 2,
      () => [both.figures, six.figures],
    )
    expect([...heard(both)].sort()).toEqual(['datagram 0 from four', 'datagram 1 from six'])
  })

  test('are dropped and counted instead of truncated when too large', async () => {
    const [a, b] = await pair(
      {
        start: (ctx) => {
          ctx.send('b', { type: 'datagram', n: 1, more: 'x'.repeat(70_000) } as never)
          ctx.send('b', { type: 'datagram', n: 2, more: 'x'.repeat(60_000) } as never)
        },
      },
      {},
    )
    await until(() => heard(b).length === 1)
    expect(heard(b)).toEqual(['datagram 2 from a'])
    expect(a.figures.drops).toEqual(new Map([['too large for a datagram', 1]]))
  })
})
