import { describe, expect, test } from 'vitest'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { words, type Word } from './stage.ts'
import { WORLDS } from './worlds.ts'

/** The next version adds two message types and removes one. */
const { datagram: _gone, ...kept } = words
const next: Protocol = { ...kept, news: { transport: 'stream' }, hint: { transport: 'datagram' } }

const say = (type: string, n: number): Word => ({ type, n }) as unknown as Word

describe.each(WORLDS)('with %s, two versions of a protocol', (_name, newStage) => {
  test('exchange shared message types and drop unknown ones without breaking the stream', async () => {
    const stage = newStage()
    await stage.begin({
      old: {
        onMessage: (ctx, { n }, from) => {
          ctx.send(from, say('datagram', n))
          ctx.send(from, say('stream', n + 10))
        },
      },
      new: {
        protocol: next,
        start: (ctx) => {
          ctx.send('old', say('hint', 1))
          ctx.send('old', say('news', 2))
          ctx.send('old', say('stream', 3))
        },
      },
    })
    await stage.until(() => stage.heard('new').includes('stream 13 from old'))
    await stage.pass()
    expect(stage.heard('old')).toEqual(['start 1', 'up new', 'stream 3 from new'])
    expect(stage.heard('new')).toEqual(['start 1', 'up old', 'stream 13 from old'])
  })
})
