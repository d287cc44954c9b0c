import { describe, expect, test } from 'vitest'
import { linkLimits } from '../../sim/network/link-limits.ts'
import { news, type Handlers, type Stage, type StageContext } from './stage.ts'
import { WORLDS } from './worlds.ts'

/** Sends one message to `b`, samples its clock every 10 ms and records when the stream first goes down. */
class Listener {
  nowMs = 0
  downMs = 0

  start(ctx: StageContext): void {
    ctx.send('b', { type: 'stream', n: 1 })
    this.onTimer(ctx)
  }

  onTimer(ctx: StageContext): void {
    this.nowMs = ctx.now
    ctx.setTimer('look', 10)
  }

  onPeer(ctx: StageContext, _peer: string, status: string): void {
    if (status === 'down' && this.downMs === 0) this.downMs = ctx.now
  }

  get handlers(): Handlers {
    return {
      start: (ctx) => this.start(ctx),
      onTimer: (ctx) => this.onTimer(ctx),
      onPeer: (ctx, peer, status) => this.onPeer(ctx, peer, status),
    }
  }
}

/**
 * The timeout counts from the last keep-alive before the fault. There is no upper bound, because the host may be slow.
 */
const EARLIEST_MS = linkLimits.silenceMs - 2 * linkLimits.keepAliveMs

async function untilConnected(stage: Stage): Promise<void> {
  await stage.until(() => stage.heard('b').includes('stream 1 from a'))
  await stage.until(() => stage.heard('a').includes('up b'))
}

describe.each(WORLDS)('with %s, an idle stream', (_name, newStage) => {
  test('stays up while both ends are running', async () => {
    const stage = newStage()
    const a = new Listener()
    await stage.begin({ b: {}, a: a.handlers })
    await untilConnected(stage)
    const begunMs = a.nowMs
    await stage.until(() => a.nowMs > begunMs + linkLimits.silenceMs + 500)
    expect([news(stage, 'a'), news(stage, 'b')]).toEqual([['up b'], ['up a']])
  })

  test('goes down at both ends in a long partition and reconnects when it heals', async () => {
    const stage = newStage()
    const a = new Listener()
    await stage.begin({ b: {}, a: a.handlers })
    await untilConnected(stage)
    const cutMs = a.nowMs
    stage.change({ kind: 'partition', groups: [['a'], ['b']], id: 1, atMs: 0, forMs: 60_000 })
    await stage.until(() => news(stage, 'a').length === 2 && news(stage, 'b').length === 2)
    expect(a.downMs - cutMs).toBeGreaterThanOrEqual(EARLIEST_MS)
    stage.change()
    await stage.until(() => news(stage, 'a').length === 3 && news(stage, 'b').length === 3)
    expect([news(stage, 'a'), news(stage, 'b')]).toEqual([
      ['up b', 'down b', 'up b'],
      ['up a', 'down a', 'up a'],
    ])
  })

  test('times out when the peer is paused, which learns of it on resuming', async () => {
    const stage = newStage()
    const a = new Listener()
    await stage.begin({ a: a.handlers }, 'b')
    await untilConnected(stage)
    const pausedMs = a.nowMs
    stage.pause()
    await stage.until(() => news(stage, 'a').length === 2)
    expect(a.downMs - pausedMs).toBeGreaterThanOrEqual(EARLIEST_MS)
    expect([news(stage, 'a'), news(stage, 'b')]).toEqual([['up b', 'down b'], ['up a']])
    stage.resume()
    await stage.until(() => news(stage, 'a').at(-1) === 'up b' && news(stage, 'b').length === 3)
    expect(news(stage, 'b')).toEqual(['up a', 'down a', 'up a'])
  })
})
