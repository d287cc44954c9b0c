import { describe, expect, test } from 'vitest'
import type { Effect } from '../../../runtime/recording/replay/replay-node.ts'
import { RecordedOutputs } from '../../../runner/branch/outputs.ts'

const text = new TextDecoder()
const SYNC: Effect = { kind: 'sync' }

function append(path: string, word: string, offset: number): Effect {
  return { kind: 'write', path, offset, bytes: new TextEncoder().encode(word), append: true }
}

function send(type: string): Effect {
  return { kind: 'send', to: 'b', message: { type } }
}

/** Creates the outputs of a process that has one existing file and has completed its first sync. */
function opened(waiting = 0): { readonly outputs: RecordedOutputs; readonly left: string[] } {
  const left: string[] = []
  const files = new Map([['log', new TextEncoder().encode('0')]])
  const outputs = new RecordedOutputs(files, { atStart: false, waiting }, ({ type }) => void left.push(type))
  return { outputs, left }
}

function log(files: ReadonlyMap<string, Uint8Array>): string {
  return text.decode(files.get('log'))
}

describe('the outputs of a recorded node', () => {
  test('wait for a preceding sync, which makes earlier writes durable', () => {
    const { outputs, left } = opened()
    outputs.emit([send('before'), append('log', '1', 1), SYNC, send('after')])
    expect([left, log(outputs.durableFiles()), log(outputs.filesAfterKill())]).toEqual([['before'], '0', '01'])
    expect(outputs.unfinished().map(({ kind }) => kind)).toEqual(['write', 'sync', 'send'])
    outputs.synced()
    expect([left, log(outputs.durableFiles()), outputs.unfinished()]).toEqual([['before', 'after'], '01', []])
  })

  test('share a sync among queued appends to one file, like the real disk', () => {
    const { outputs, left } = opened()
    outputs.emit([append('log', '1', 1), SYNC, send('one')])
    outputs.emit([append('log', '2', 2), SYNC, send('two')])
    outputs.emit([append('log', '3', 3), SYNC, send('three')])
    outputs.synced()
    expect(left).toEqual(['one'])
    outputs.synced()
    expect([left, log(outputs.durableFiles())]).toEqual([['one', 'two', 'three'], '0123'])
  })

  test('do not share a sync across files', () => {
    const { outputs, left } = opened()
    outputs.emit([append('log', '1', 1), SYNC, send('one')])
    outputs.emit([append('other', '2', 0), SYNC, send('two')])
    outputs.emit([append('log', '3', 2), SYNC, send('three')])
    outputs.synced()
    outputs.synced()
    expect(left).toEqual(['one', 'two'])
    outputs.synced()
    expect(left).toEqual(['one', 'two', 'three'])
  })

  test('keep only the writes before the first sync when a handler throws', () => {
    const { outputs, left } = opened()
    outputs.abandon([append('log', '1', 1), send('never'), SYNC, append('log', '2', 2)])
    expect([left, log(outputs.filesAfterKill())]).toEqual([[], '01'])
  })

  test('are unaffected by later changes to a written buffer', () => {
    const { outputs } = opened()
    const bytes = Uint8Array.of(49)
    outputs.emit([{ kind: 'write', path: 'log', offset: 1, bytes, append: true }])
    bytes[0] = 50
    expect(log(outputs.filesAfterKill())).toBe('01')
  })

  test('count as durable and sent immediately if the queue at the start of the recording is unknown', () => {
    const { outputs, left } = opened(3)
    outputs.emit([append('log', '1', 1), SYNC, send('one')])
    expect([outputs.isKnown, left, log(outputs.durableFiles()), outputs.unfinished()]).toEqual([
      false,
      ['one'],
      '01',
      [],
    ])
  })
})
