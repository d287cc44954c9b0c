import { describe, expect, test } from 'vitest'
import { range } from './stage.ts'
import { WORLDS } from './worlds.ts'

describe.each(WORLDS)('with %s', (_name, newStage) => {
  test('stream messages sent just before exit arrive before the stream goes down', async () => {
    const stage = newStage()
    await stage.begin({
      b: {},
      a: {
        start: (ctx) => ctx.send('b', { type: 'stream', n: 0 }),
        onPeer: (ctx) => {
          range(50).forEach((n) => ctx.send('b', { type: 'stream', n }))
          ctx.exit('all is said')
        },
      },
    })
    await stage.until(() => stage.heard('b').includes('down a'))
    expect(stage.heard('b')).toEqual([
      'start 1',
      'up a',
      ...[0, ...range(50)].map((n) => `stream ${n} from a`),
      'down a',
    ])
  })

  test('a message sent on restart reaches a peer that knew the previous incarnation', async () => {
    const stage = newStage()
    await stage.begin({
      b: {},
      a: { start: (ctx, _say, incarnation) => ctx.send('b', { type: 'stream', n: incarnation }) },
    })
    await stage.until(() => stage.heard('b').includes('stream 1 from a'))
    await stage.killAndRestart('a')
    await stage.until(() => stage.heard('b').includes('stream 2 from a'))
    expect(stage.heard('b')).toEqual(['start 1', 'up a', 'stream 1 from a', 'down a', 'up a', 'stream 2 from a'])
  })
})
