import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { RecordingDivergence } from '../../../runtime/recording/replay/replay-recording.ts'
import type { AnyMachine, Context, PlainData } from '../../../sim/machine/machine.ts'
import { protocol } from '../../../sim/machine/protocol.ts'
import { sharedFolder, temporaryFolder } from '../../support/temp-folder.ts'
import { recordedWalk, replayWalk, type Step, steps, walker } from './support/recorded.ts'

const shared = sharedFolder()
const recordedFile = join(shared, 'machines.ts')
writeFileSync(recordedFile, 'export default 0\n')
const recording = await recordedWalk(6, { codeFile: recordedFile }, undefined, join(shared, 'recording'))

type WalkContext = Context<Step, string>

interface Change {
  readonly send?: (ctx: WalkContext, to: string, message: Step) => void
  readonly note?: (ctx: WalkContext, event: string, detail?: PlainData) => void
}

/** Simulates another version of the machine by intercepting its sends and notes. */
function changed(change: Change): () => AnyMachine {
  const through = (ctx: WalkContext): WalkContext =>
    new Proxy(ctx, {
      get: (target, name) => {
        const own = (change as Record<PropertyKey, unknown>)[name]
        if (typeof own === 'function') return (...said: readonly unknown[]) => own(target, ...said)
        const value = Reflect.get(target, name, target) as unknown
        return typeof value === 'function' ? value.bind(target) : value
      },
    })
  return () => {
    const machine = walker(6)
    return {
      start: (ctx) => machine.start(through(ctx)),
      onMessage: (state, ctx, from, message) => machine.onMessage(state, through(ctx), from, message),
      onTimer: (state, ctx, timer) => machine.onTimer!(state, through(ctx), timer),
    }
  }
}

function divergenceOf(machine: () => AnyMachine): RecordingDivergence {
  const codeFile = join(temporaryFolder({ 'machines.ts': 'export default 1\n' }), 'machines.ts')
  const { divergence, otherCode } = replayWalk(recording, { codeFile }, machine)
  expect(otherCode).toMatchObject({ code: expect.stringMatching(/^[0-9a-f]{7}$/), petrel: expect.any(String) })
  return divergence!
}

test('a recording made without a code file is not said to be from different code when the replay has one', async () => {
  expect(replayWalk(await recordedWalk(2), { codeFile: recordedFile }).otherCode).toBeUndefined()
})

describe('a recording made by different code', () => {
  test('replays to the end if the current code behaves the same', () => {
    expect(divergenceOf(() => walker(6))).toBe(undefined)
    expect(replayWalk(recording, { codeFile: recordedFile })).toMatchObject({
      otherCode: undefined,
      divergence: undefined,
    })
  })

  test('diverges at the first differing message, reporting the node, event, field and both values', () => {
    const later = changed({
      send: (ctx, to, message) =>
        ctx.send(to, message.type === 'step' && message.n === 3 ? { ...message, n: 30 } : message),
    })
    expect(divergenceOf(later)).toMatchObject({
      self: expect.stringMatching(/^[ab]$/),
      event: expect.any(Number),
      difference: expect.stringMatching(/^it sends step to [ab]; the recording has different content$/),
      fields: ['"n" is 30 in this code and 3 in the recording'],
    })
  })

  test('names a field of a note that only the current code emits', () => {
    const noted = changed({
      note: (ctx, event, detail) => ctx.note(event, typeof detail === 'object' ? { ...detail, version: 2 } : detail),
    })
    expect(divergenceOf(noted)).toMatchObject({ fields: ['only this code has "version"'] })
  })

  test('diverges when the current protocol rejects a recorded message', () => {
    const refusing = protocol<Step>({
      step: { transport: 'stream', schema: { safeParse: () => ({ success: false, error: { message: 'too old' } }) } },
      durable: { transport: 'local' },
    })
    const { divergence } = replayWalk(recording, { codeOf: () => ({ machine: () => walker(6), protocol: refusing }) })
    expect(steps).not.toBe(refusing)
    expect(divergence).toMatchObject({
      handler: expect.stringMatching(/^the message step of [ab]$/),
      difference: 'its protocol rejects the message: not a step: too old',
    })
  })
})
