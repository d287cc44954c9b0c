import { describe, expect, test } from 'vitest'
import { news, range, type StageContext, type Word } from './stage.ts'
import { WORLDS } from './worlds.ts'

const BYTES_PER_SECOND = 100_000

describe.each(WORLDS)('with %s, a low-bandwidth link', (_name, newStage) => {
  test.each(['datagram', 'stream'] as const)('delays each %s message by its size, one at a time', async (type) => {
    const stage = newStage()
    let sentMs = 0
    const tookMs: number[] = []
    const messages = range(3).map((n): Word => ({ type, n, text: 'x'.repeat(20_000) }))
    await stage.begin({
      b: { onMessage: (ctx, { n }, from) => ctx.send(from, { type: 'datagram', n }) },
      a: {
        start: (ctx) => ctx.setTimer('say', 20),
        onTimer: (ctx: StageContext) => {
          sentMs = ctx.now
          for (const message of messages) ctx.send('b', message)
        },
        onMessage: (ctx) => void tookMs.push(ctx.now - sentMs),
      },
    })
    stage.change({ kind: 'bandwidth', bytesPerSecond: BYTES_PER_SECOND, from: ['a'], id: 1, atMs: 0, forMs: 1e6 })
    await stage.until(() => tookMs.length === 3)
    for (const [place, ms] of tookMs.entries()) expect(ms).toBeGreaterThanOrEqual(200 * (place + 1))
  })

  test('delivers a message that takes longer than the idle timeout', async () => {
    const stage = newStage()
    await stage.begin({
      b: {},
      a: {
        start: (ctx) => ctx.setTimer('say', 20),
        onTimer: (ctx) => ctx.send('b', { type: 'stream', n: 1, text: 'x'.repeat(350_000) }),
      },
    })
    stage.change({ kind: 'bandwidth', bytesPerSecond: BYTES_PER_SECOND, from: ['a'], id: 1, atMs: 0, forMs: 1e6 })
    await stage.until(() => stage.heard('b').includes('stream 1 from a'))
    expect([news(stage, 'a'), news(stage, 'b')]).toEqual([['up b'], ['up a']])
  })
})
