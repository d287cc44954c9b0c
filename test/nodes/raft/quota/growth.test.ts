import { describe, expect, test } from 'vitest'
import type { StateMachine } from '../../../../nodes/raft/messages/state-machine.ts'
import { countKeys, encodedBytes, growthOf, KEY_OVERHEAD_BYTES } from '../../../../nodes/raft/quota/growth.ts'

interface Data {
  jobs: Map<string, { text: string }>
  due: string[]
  note?: string
}

const newData = (): Data => ({
  jobs: new Map([
    ['a', { text: 'first' }],
    ['b', { text: 'second' }],
  ]),
  due: ['a'],
})
const sizeOf = (data: Data): number => encodedBytes(data) + KEY_OVERHEAD_BYTES * countKeys(data)

function machineOf(change: (data: Data) => unknown): StateMachine {
  const apply = (data: Data): null => (change(data), null)
  return { empty: newData, apply, readOnly: () => false, refusal: () => undefined, sizeBytes: () => 77 }
}

describe('the growth of a command', () => {
  test.each<[string, (data: Data) => unknown]>([
    ['adds a key', ({ jobs }) => jobs.set('c', { text: 'third' })],
    ['inserts a missing key', ({ jobs }) => ['a', 'c'].map((key) => jobs.getOrInsert(key, { text: '' }))],
    ['replaces a value', ({ jobs }) => jobs.set('a', { text: '' })],
    ['mutates a value', ({ jobs }) => (jobs.get('a')!.text += ' and more')],
    ['deletes a key', ({ jobs }) => jobs.delete('b')],
    ['deletes a key and sets it again', ({ jobs }) => jobs.delete('b') && jobs.set('b', { text: `${jobs.size}` })],
    ['clears a Map', ({ jobs }) => jobs.clear()],
    ['deletes while it iterates', ({ jobs }) => jobs.forEach(({ text }, key) => text === 'first' && jobs.delete(key))],
    ['replaces a Map', (data) => (data.jobs = new Map([...data.jobs].slice(1)))],
    ['mutates a list', ({ due }) => due.push('b')],
    ['replaces a list', (data) => (data.due = data.due.filter((job) => job !== 'a'))],
    ['adds a field', (data) => (data.note = 'new')],
    ['only reads', ({ jobs }) => [...jobs.values()]],
  ])('is exact, and leaves the data alone, if it %s', (_what, change) => {
    const [data, changed] = [newData(), newData()]
    change(changed)
    const expected = { bytes: sizeOf(changed) - sizeOf(data), keys: changed.jobs.size - data.jobs.size }
    expect(growthOf(machineOf(change), data, {}, 0)).toEqual(expected)
    expect(data).toEqual(newData())
  })

  test("is the command's size if the draft fails", () => {
    const failing = machineOf(() => JSON.parse('{'))
    expect(growthOf(failing, newData(), {}, 0)).toEqual({ bytes: 77, keys: 1 })
  })
})
