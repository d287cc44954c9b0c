import { describe, expect, test } from 'vitest'
import { encodePlain } from '../../sim/encoding/encoding.ts'
import { linkLimits } from '../../sim/network/link-limits.ts'
import { news, type Word } from './stage.ts'
import { WORLDS } from './worlds.ts'

/** A datagram also holds a header with the sender's name, `a`, and the message length. */
const MAX_BYTES = { datagram: linkLimits.datagramBytes - 15 - 4, stream: linkLimits.frameBytes }

/** A message with exactly this encoded size. */
function messageOf(type: 'datagram' | 'stream', n: number, bytes: number): Word {
  const around = encodePlain({ type, n, text: 'x'.repeat(bytes - 100) }).length - (bytes - 100)
  return { type, n, text: 'x'.repeat(bytes - around) }
}

describe.each(WORLDS)('with %s', (_name, newStage) => {
  test('a datagram at the size limit arrives, and one byte more is dropped', async () => {
    const stage = newStage()
    await stage.begin({
      b: {},
      a: {
        start: (ctx) => {
          ctx.send('b', messageOf('datagram', 1, MAX_BYTES.datagram + 1))
          ctx.send('b', messageOf('datagram', 2, MAX_BYTES.datagram))
        },
      },
    })
    await stage.until(() => stage.heard('b').length > 1)
    await stage.pass()
    expect(stage.heard('b')).toEqual(['start 1', 'datagram 2 from a'])
  })

  test('a stream message at the size limit arrives', async () => {
    const stage = newStage()
    await stage.begin({ b: {}, a: { start: (ctx) => ctx.send('b', messageOf('stream', 1, MAX_BYTES.stream)) } })
    await stage.until(() => stage.heard('b').length === 3)
    await stage.pass()
    expect([news(stage, 'a'), stage.heard('b')]).toEqual([['up b'], ['start 1', 'up a', 'stream 1 from a']])
  })

  test('an oversized message breaks the stream, so that no later message arrives after a gap', async () => {
    const stage = newStage()
    const tooLarge = messageOf('stream', 2, MAX_BYTES.stream + 1)
    await stage.begin({
      b: {},
      a: {
        start: (ctx) => ctx.send('b', { type: 'stream', n: 1 }),
        onMessage: () => undefined,
        onPeer: (ctx, _peer, status) => {
          if (status === 'up') ctx.setTimer('say', 50)
        },
        onTimer: (ctx) => {
          ctx.send('b', tooLarge)
          ctx.send('b', { type: 'stream', n: 3 })
        },
      },
    })
    await stage.until(() => news(stage, 'a').length > 2 && news(stage, 'b').length > 2)
    expect(news(stage, 'a').slice(0, 3)).toEqual(['up b', 'down b', 'up b'])
    expect(stage.heard('b').slice(0, 5)).toEqual(['start 1', 'up a', 'stream 1 from a', 'down a', 'up a'])
  })

  test('an oversized first message reports the stream as down to the sender', async () => {
    const stage = newStage()
    await stage.begin({ b: {}, a: { start: (ctx) => ctx.send('b', messageOf('stream', 1, MAX_BYTES.stream + 1)) } })
    await stage.until(() => news(stage, 'a').length === 2)
    expect([news(stage, 'a'), stage.heard('b')]).toEqual([
      ['down b', 'up b'],
      ['start 1', 'up a'],
    ])
  })
})
