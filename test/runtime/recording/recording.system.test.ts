import { describe, expect, test } from 'vitest'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { recordedWalk, replayWalk, walker, type WalkState } from './support/recorded.ts'

describe('a recording of two machines on the loopback interface', () => {
  test('replays to the end without divergence and preserves shared references in the state', async () => {
    const recording = await recordedWalk(40)
    const sums = new Map<string, WalkState>()
    const { divergence, events, incarnations } = replayWalk(recording, {
      onEvent: ({ self }, _number, node) => void sums.set(self, node.state as WalkState),
    })
    expect(divergence).toBeUndefined()
    expect(events).toBeGreaterThan(100)
    expect(incarnations.map(({ self, ended }) => `${self}: ${ended}`).sort()).toEqual([
      'a: it was asked to stop',
      'b: it was asked to stop',
    ])
    expect(sums.get('a')!.twice.inner).toBe(sums.get('a')!.twice.same)
  })

  test('replays across segments, even after the earliest ones are deleted', async () => {
    const all = replayWalk(await recordedWalk(80, { segmentBytes: 800 }))
    expect(all.divergence).toBeUndefined()
    expect(all.incarnations.every(({ segments }) => segments.length > 1)).toBe(true)
    const bounded = replayWalk(await recordedWalk(80, { segmentBytes: 800, mostBytes: 1 }))
    expect(bounded.divergence).toBeUndefined()
    expect(bounded.incarnations.every(({ segments }) => segments[0]!.head.firstEvent > 1)).toBe(true)
  })
})

describe('a non-deterministic machine', () => {
  test('is detected at the first event that differs', async () => {
    let calls = 0
    const impure = (): number => calls++ % 200
    const recording = await recordedWalk(40, {}, () => walker(40, impure))
    const { divergence } = replayWalk(recording, {}, () => walker(40, impure))
    expect(divergence).toMatchObject({
      self: 'b',
      handler: 'the message step of a',
      difference: 'it writes 2 bytes to log; the recording has different content',
    })
  })
})

test('a machine that depends on the key order of a local message replays without divergence', async () => {
  const serializing = (): AnyMachine => {
    const machine = walker(4)
    return {
      ...machine,
      onMessage: (state, ctx, from, message) => {
        ctx.note('received', JSON.stringify(message))
        machine.onMessage(state, ctx, from, message)
      },
    }
  }
  expect(replayWalk(await recordedWalk(4, {}, serializing), {}, serializing).divergence).toBeUndefined()
})
