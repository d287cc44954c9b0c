import { describe, expect, test } from 'vitest'
import { range } from './stage.ts'
import { WORLDS } from './worlds.ts'

describe.each(WORLDS)('with %s', (_name, newStage) => {
  test('the outbox is empty only once the peer has received its messages', async () => {
    const stage = newStage()
    const text = 'x'.repeat(200_000)
    let [sent, received] = [0, 0]
    await stage.begin({
      a: { onMessage: (_ctx, { n }) => (received = n) },
      b: {
        start: (ctx) => ctx.setTimer('look', 0),
        onTimer: (ctx, _timer, say) => {
          if (ctx.outboxLength('a') === 0 && received < sent) say('too early')
          if (ctx.outboxLength('a') === 0 && sent < 20) ctx.send('a', { type: 'stream', n: ++sent, text })
          if (received < 20) ctx.setTimer('look', 0)
        },
      },
    })
    await stage.until(() => received === 20)
    expect(stage.heard('b')).not.toContain('too early')
  })

  test('a reply finds its request gone from the outbox', async () => {
    const stage = newStage()
    await stage.begin({
      a: { onMessage: (ctx, message, from) => ctx.send(from, message) },
      b: {
        start: (ctx) => ctx.send('a', { type: 'stream', n: 1 }),
        onMessage: (ctx, _message, _from, say) => say(`outbox ${ctx.outboxLength('a')}`),
      },
    })
    await stage.until(() => stage.heard('b').length === 4)
    expect(stage.heard('b').at(-1)).toBe('outbox 0')
  })

  test('each of a series of requests gets a later wall clock', async () => {
    const stage = newStage()
    const times: number[] = []
    await stage.begin({
      a: { onMessage: (ctx, message, from) => (times.push(ctx.wallClock), ctx.send(from, message)) },
      b: {
        start: (ctx) => ctx.send('a', { type: 'stream', n: 1 }),
        onMessage: (ctx, { n }) => n < 200 && ctx.send('a', { type: 'stream', n: n + 1 }),
      },
    })
    await stage.until(() => times.length === 200)
    expect(range(199).filter((index) => times[index]! <= times[index - 1]!)).toEqual([])
  })

  test('timers of zero fire in the order of setting, and before a longer one', async () => {
    const names = [...'abcdefgh']
    const stage = newStage()
    await stage.begin({
      a: {
        start: (ctx) => {
          ctx.setTimer('longer', 0.01)
          for (const name of names) ctx.setTimer(name, 0)
        },
        onTimer: (_ctx, timer, say) => say(`fired ${timer}`),
      },
    })
    const fired = () => stage.heard('a').filter((line) => line.startsWith('fired'))
    await stage.until(() => fired().length > names.length)
    expect(fired()).toEqual([...names, 'longer'].map((name) => `fired ${name}`))
  })

  test('a node that polls with timers of zero, or keeps sending to itself, still gets messages', async () => {
    const stage = newStage()
    let hasMessage = false
    await stage.begin({
      a: {
        start: (ctx) => (ctx.setTimer('poll', 0), ctx.send('a', { type: 'datagram', n: 0 })),
        onTimer: (ctx, _timer, say) => (hasMessage ? say('done') : ctx.setTimer('poll', 0)),
        onMessage: (ctx, message, from) => (from === 'b' ? (hasMessage = true) : hasMessage || ctx.send('a', message)),
      },
      b: { start: (ctx) => ctx.send('a', { type: 'stream', n: 1 }) },
    })
    await stage.until(() => stage.heard('a').includes('done'))
    expect(stage.ended('a')).toBeUndefined()
  })

  test('a node cannot have a name of 65 bytes', async () => {
    await expect(newStage().begin({ ['é'.repeat(33)]: {} })).rejects.toThrow('it must be 1 to 64 bytes long')
  })
})
