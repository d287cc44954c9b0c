import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { passiveService } from '../../../runtime/host/services.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import { handlerOf, replayRecording } from '../../../runtime/recording/replay/replay-recording.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { heard, hosted, listener, until, type WordContext, words } from './support/hosted.ts'

/** Says goodbye to `b` and exits, some time after it is told to stop. */
function draining(forMs: number): AnyMachine {
  const onTimer = (ctx: WordContext): void => {
    ctx.disk.append('log', Uint8Array.of(1))
    ctx.disk.sync()
    ctx.send('b', { type: 'stream', n: 1 })
    ctx.exit('drained')
  }
  return {
    ...listener({ start: (ctx) => ctx.send('b', { type: 'stream', n: 0 }), onTimer }),
    onStop: (state: string[], ctx: WordContext) => {
      state.push('stop')
      ctx.setTimer('drained', forMs)
    },
  }
}

describe('stopping a machine that has onStop', () => {
  test('drains the services, tells the machine, and delivers what it says before its exit', async () => {
    const b = await hosted('b')
    const drain = async (): Promise<void> => void a.deliver('web', { type: 'local', n: 7 } as never)
    const options = { peers: { b: b.listening.streams[0]! }, services: { web: { ...passiveService, drain } } }
    const a = await hosted('a', {}, { ...options, machine: () => draining(20) })
    await until(() => heard(a).includes('up b'))
    expect(await a.stop()).toMatchObject({ how: 'stopped' })
    expect(heard(a)).toEqual(['up b', 'local 7 from web', 'stop', 'timer drained'])
    await until(() => heard(b).includes('stream 1 from a'))
  })

  test('kills it if it does not exit in time', async () => {
    const a = await hosted('a', {}, { machine: () => draining(600_000), limits: { stopMs: 50 } })
    expect(await a.stop()).toEqual({ how: 'killed', reason: 'it did not stop in time' })
  })

  test('is recorded and replayed', async () => {
    const recording = join(temporaryFolder(), 'recording')
    const machine = (): AnyMachine => draining(1)
    const a = await hosted('a', {}, { machine, tap: recordTo(recording, { system: 'drain', configuration: null }) })
    await a.stop()
    const handlers: string[] = []
    const { divergence } = replayRecording(recording, {
      codeOf: () => ({ machine, protocol: words }),
      onEvent: (replayed) => void handlers.push(handlerOf(replayed)),
    })
    expect(divergence).toBeUndefined()
    expect(handlers).toEqual(expect.arrayContaining(['the request to stop', 'the timer drained']))
  })
})
