import { describe, expect, test } from 'vitest'
import type { History } from '../../../../checks/history.ts'
import { startingAs } from '../../../../checks/initial.ts'
import { textOfPieces } from '../../../../checks/linearizability/specialists/texts/text.ts'
import { kv } from '../../../../checks/models/kv.ts'
import type { KvInput } from '../../../../checks/models/kv.ts'
import { holdAgainstBruteForce } from '../../support/hold-against.ts'
import { historyOf } from '../../support/histories.ts'
import { howMany } from '../../support/how-many.ts'
import { judgedBy } from '../../support/judged.ts'
import { scribbling, textWriting } from '../../support/repeated-plays.ts'

const get: KvInput = { action: 'get', key: 'k' }
const put = (value: string): KvInput => ({ action: 'put', key: 'k', value })
const append = (value: string): KvInput => ({ action: 'append', key: 'k', value })

function checkHistory(history: History<KvInput, unknown>): readonly (string | number)[] {
  return judgedBy(textOfPieces, kv, history)
}

describe('the checker for strings whose chunks have known writers', () => {
  test('agrees with brute force and gives valid orders and cores', () => {
    const tally = holdAgainstBruteForce(textOfPieces, textWriting, { seed: 1, count: 3000, length: 8 })
    expect(Math.min(tally.ok, tally.violated)).toBeGreaterThan(500)
    expect(tally.left).toBeLessThan(1000)
  })

  test.each([
    ['a string that is never written', 'z', textWriting],
    ['a chunk that is also written', 'a', textWriting],
    ['a concatenation of two chunks', 'ab', textWriting],
    ['a chunk in a history with deletes', 'a', scribbling],
  ])('agrees with brute force when the initial value is %s', (_, initial, play) => {
    const count = howMany(1000)
    const begun = { ...play, model: startingAs(kv, initial) }
    const tally = holdAgainstBruteForce(textOfPieces, begun, { seed: 2, count, length: 8 })
    expect(Math.min(tally.ok, tally.violated)).toBeGreaterThan(count / 50)
  })

  test('uses timing to choose between two writers of a chunk', () => {
    const twice = [
      ['c1', append('a'), null, 0, 10],
      ['c1', put('b'), null, 20, 30],
      ['c1', append('a'), null, 40, 50],
    ] as const
    expect(checkHistory(historyOf(...twice, ['c2', get, 'ba', 60, 70]))).toEqual(['ok', 0, 1, 2, 3])
    expect(checkHistory(historyOf(...twice, ['c2', get, 'aa', 60, 70]))[0]).toBe('violated')
  })

  test('keeps the operations that identify the writer of a chunk in the core', () => {
    const history = historyOf(
      ['c1', put('a'), null, 0, 10],
      ['c1', put('b'), null, 20, 30],
      ['c1', append('a'), null, 40, 70],
      ['c2', get, 'a', 50, 60],
    )
    // Without the put of b, the first a could have been read.
    expect(checkHistory(history)).toEqual(['violated', 0, 1, '2 open', 3])
  })

  test('falls back to the general search when both writers are possible', () => {
    const twice = [
      ['c1', append('a'), null, 0, 10],
      ['c1', append('a'), null, 20, 30],
    ] as const
    expect(checkHistory(historyOf(...twice, ['c2', get, 'a', 5, 40]))).toEqual(['left'])
  })

  test('orders an unobserved append after the read that missed it', () => {
    const history = historyOf(
      ['c1', append('a'), null, 0, 10],
      ['c2', append('b'), null, 20, 90],
      ['c1', get, 'a', 30, 40],
    )
    expect(checkHistory(history)).toEqual(['ok', 0, 2, 1])
  })

  test('rejects two chunks that are read in both orders', () => {
    const history = historyOf(
      ['c1', append('a'), null, 0, 50],
      ['c2', append('b'), null, 0, 50],
      ['c3', get, 'ab', 60, 70],
      ['c3', get, 'ba', 80, 90],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2, 3])
  })
})
