import { describe, expect, test } from 'vitest'
import { check } from '../../../checks/linearizability/linearizable.ts'
import { dictionary, type DictionaryCommand, MAX_VALUE_LENGTH } from '../../../nodes/dictionary/dictionary.ts'
import { dictionaryCommandSchema } from '../../../nodes/dictionary/schemas.ts'
import { dictionaryModel } from '../../../nodes/dictionary/model.ts'
import { historyOf } from '../../checks/support/histories.ts'

const key = 'x'
const get: DictionaryCommand = { action: 'get', key }
const remove: DictionaryCommand = { action: 'delete', key }
const set = (value: string): DictionaryCommand => ({ action: 'set', key, value })
const cas = (expected: string | null, value: string): DictionaryCommand => ({ action: 'cas', key, expected, value })

/** A sequential history of one client. */
function sequentialHistory(...calls: (readonly [command: DictionaryCommand, found: string | null])[]) {
  return historyOf(...calls.map(([command, found], place) => ['c1', command, found, 2 * place, 2 * place + 1] as const))
}

function answers(...commands: DictionaryCommand[]): unknown[] {
  const data = dictionary.empty()
  return commands.map((command) => dictionary.apply(data, command))
}

describe('a dictionary', () => {
  test('returns the previous value for every command', () => {
    expect(answers(get, set('a'), set('b'), get, remove, remove, get)).toEqual([null, null, 'a', 'b', 'b', null, null])
  })

  test('applies compare-and-set only on a match, where null means no value', () => {
    expect(answers(cas('a', 'b'), get, cas(null, 'a'), get, cas('b', 'c'), get, cas('a', 'd'), get)).toEqual([
      null,
      null,
      null,
      'a',
      'a',
      'a',
      'a',
      'd',
    ])
  })

  test('enforces the length limit on both new and expected values', () => {
    const long = 'v'.repeat(MAX_VALUE_LENGTH + 1)
    for (const command of [set(long), cas(null, long), cas(long, 'a')]) {
      expect(dictionary.refusal(command)).toContain('a value may have at most')
    }
    expect(dictionary.refusal(cas(long.slice(1), long.slice(1)))).toBeUndefined()
    expect(dictionary.refusal(remove)).toBeUndefined()
  })

  test('has a schema that rejects malformed commands', () => {
    expect(dictionaryCommandSchema.safeParse(cas(null, 'a')).success).toBe(true)
    expect(dictionaryCommandSchema.safeParse({ action: 'cas', key, value: 'a' }).success).toBe(false)
    expect(dictionaryCommandSchema.safeParse({ action: 'delete', key, value: 'a' }).success).toBe(false)
  })
})

describe('the model of a dictionary', () => {
  const commands = [get, set('a'), set('b'), remove, cas(null, 'a'), cas('a', 'b'), cas('b', 'a')]

  test('makes the same transitions as the implementation and rejects other results', () => {
    for (const before of [null, 'a', 'b']) {
      for (const command of commands) {
        const data = new Map(before === null ? [] : [[key, before]])
        const found = dictionary.apply(data, command)
        const after = data.get(key) ?? null
        expect(dictionaryModel.step(before, command, found)).toBe(after)
        expect(dictionaryModel.step(before, command, undefined)).toBe(after)
        expect(dictionaryModel.step(before, command, 'other')).toBeUndefined()
        if (dictionaryModel.readOnly!(command, found)) expect(after).toBe(before)
      }
    }
  })

  test('detects a deleted value that reappears', () => {
    const history = (last: string | null) => sequentialHistory([set('a'), null], [remove, 'a'], [set('b'), last])
    expect(check(history('a'), dictionaryModel).verdict).toBe('violated')
    expect(check(history(null), dictionaryModel).verdict).toBe('ok')
  })

  test('detects a compare-and-set that took effect despite a mismatch', () => {
    const history = sequentialHistory([set('a'), null], [cas('b', 'c'), 'a'], [get, 'c'])
    expect(check(history, dictionaryModel)).toMatchObject({ verdict: 'violated' })
  })

  test('describes operations', () => {
    expect(dictionaryModel.describe(cas('a', 'b'), 'c')).toBe('compare and set x from "a" to "b" -> "c"')
    expect(dictionaryModel.describe(remove, null)).toBe('delete x -> null')
  })
})
