import { describe, expect, test } from 'vitest'
import { CONSISTENCIES, consistencyNamed } from '../../../checks/consistency/registry.ts'
import { register } from '../../../checks/models/register.ts'
import { historyOf } from '../support/histories.ts'

const write = (value: number) => ({ action: 'write', value })
const read = { action: 'read' }

test('looks up consistency models by name', () => {
  expect(consistencyNamed('causal')?.about).toMatch(/overwritten/)
  expect(consistencyNamed('no such consistency')).toBeUndefined()
})

describe('violated consistency models', () => {
  const failed = (history: ReturnType<typeof historyOf>): readonly string[] =>
    CONSISTENCIES.filter(({ judge }) => judge(history, register).verdict === 'violated').map(({ name }) => name)

  test('a stale read by another process violates none', () => {
    expect(failed(historyOf(['a', write(1), null, 0, 10], ['b', read, null, 20, 30]))).toEqual([])
  })

  test('missing your own write violates every model that guarantees read-your-writes', () => {
    expect(failed(historyOf(['a', write(1), null, 0, 10], ['a', read, null, 20, 30]))).toEqual([
      'sequential',
      'causal-convergent',
      'causal-memory',
      'causal',
      'sessions',
      'read-your-writes',
    ])
  })

  test('disagreeing on the order of two writes violates the models that need a single order', () => {
    const history = historyOf(
      ['a', write(1), null, 0, 10],
      ['b', write(2), null, 0, 10],
      ['a', read, 2, 20, 30],
      ['b', read, 1, 20, 30],
    )
    expect(failed(history)).toEqual(['sequential', 'causal-convergent', 'sessions', 'read-your-writes'])
  })
})
