import { describe, expect, test } from 'vitest'
import { entriesOf } from '../../../../checks/linearizability/calls/entry.ts'
import { fifoQueue } from '../../../../checks/linearizability/specialists/collections/queue.ts'
import type { History } from '../../../../checks/history.ts'
import { queue } from '../../../../checks/models/queue.ts'
import type { QueueInput } from '../../../../checks/models/queue.ts'
import { brokenHistory, diceOf, playedHistory } from '../../support/dice.ts'
import type { Dice } from '../../support/dice.ts'
import { historyOf } from '../../support/histories.ts'
import { holdAgainstBruteForce } from '../../support/hold-against.ts'
import { judgedBy } from '../../support/judged.ts'
import { queueing } from '../../support/plays.ts'
import { sized } from '../../../support/extended.ts'

const enqueue = (value: unknown): QueueInput => ({ action: 'enqueue', value })
const dequeue: QueueInput = { action: 'dequeue' }

const checkHistory = (history: History<QueueInput, unknown>) => judgedBy(fifoQueue, queue, history)

test('agrees with brute force on small histories and gives valid evidence', () => {
  const count = sized(3000, 12_000)
  const tally = holdAgainstBruteForce(fifoQueue, queueing, { seed: 1, count, length: 9 })
  expect(tally.violated).toBeGreaterThan(count / 6)
  expect(tally.left).toBeLessThan(count / 40)
})

describe('rejects', () => {
  test('a value that was never enqueued', () => {
    expect(checkHistory(historyOf(['c1', enqueue(1), null, 0, 10], ['c2', dequeue, 2, 20, 30]))).toEqual([
      'violated',
      1,
    ])
  })

  test('a value dequeued twice', () => {
    const history = historyOf(
      ['c1', enqueue(1), null, 0, 10],
      ['c1', dequeue, 1, 20, 30],
      ['c2', dequeue, 1, 25, 35],
      ['c2', enqueue(2), null, 40, 50],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2])
  })

  test('two values dequeued out of order', () => {
    const history = historyOf(
      ['c1', enqueue(1), null, 0, 10],
      ['c1', enqueue(2), null, 20, 30],
      ['c2', dequeue, 2, 40, 50],
      ['c2', dequeue, 1, 60, 70],
    )
    // The violation is certain once 2 is dequeued: 1 was enqueued first and no other dequeue has started.
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2])
  })

  test('a lost value when a later one is dequeued', () => {
    const history = historyOf(
      ['c1', enqueue(1), null, 0, 10],
      ['c1', enqueue(2), null, 20, 30],
      ['c2', dequeue, undefined, 35],
      ['c3', enqueue(3), null, 40, 50],
      ['c4', dequeue, 3, 60, 70],
    )
    // The crashed dequeue may have taken 1 or 2, but not both.
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2, 3, 4])
  })

  test('an empty result when the queue held some value throughout the call', () => {
    const history = historyOf(
      ['c1', enqueue(1), null, 0, 10],
      ['c2', dequeue, null, 20, 100],
      ['c1', enqueue(2), null, 30, 40],
      ['c3', dequeue, 1, 50, 60],
      ['c3', dequeue, 2, 110, 120],
    )
    expect(checkHistory(history)).toEqual(['violated', 0, 1, 2, 3])
  })
})

describe('accepts', () => {
  test('an empty result that fits between two values', () => {
    const history = historyOf(
      ['c1', enqueue(1), null, 0, 10],
      ['c2', dequeue, null, 20, 100],
      ['c1', enqueue(2), null, 30, 70],
      ['c3', dequeue, 1, 50, 60],
      ['c3', dequeue, 2, 110, 120],
    )
    expect(checkHistory(history)).toEqual(['ok', 0, 3, 1, 2, 4])
  })

  test('crashed enqueues whether or not their values are dequeued', () => {
    const history = historyOf(
      ['c1', enqueue(1), undefined, 0],
      ['c2', enqueue(2), undefined, 5],
      ['c3', dequeue, 2, 10, 20],
      ['c3', dequeue, null, 30, 40],
    )
    expect(checkHistory(history)).toEqual(['ok', 1, 2, 3])
  })

  test('as many missing values as crashed dequeues', () => {
    const history = historyOf(
      ['c1', enqueue(1), null, 0, 10],
      ['c2', dequeue, undefined, 15],
      ['c1', enqueue(2), null, 20, 30],
      ['c3', dequeue, 2, 40, 50],
    )
    expect(checkHistory(history)).toEqual(['ok', 0, 2, 1, 3])
  })

  test('a value that is enqueued twice and never dequeued', () => {
    const history = historyOf(['c1', enqueue(1), null, 0, 10], ['c1', enqueue(1), null, 20, 30])
    expect(checkHistory(history)).toEqual(['ok', 0, 1])
  })
})

describe('falls back to the general search for', () => {
  test('a dequeued value that was enqueued twice, unless other operations already fail', () => {
    const twice = [
      ['c1', enqueue(1), null, 0, 10],
      ['c2', enqueue(1), null, 0, 10],
      ['c2', dequeue, 1, 20, 30],
    ] as const
    expect(checkHistory(historyOf(...twice))).toEqual(['left'])
    expect(checkHistory(historyOf(...twice, ['c2', dequeue, 3, 40, 50]))).toEqual(['violated', 3])
  })

  test('another collection type, or an enqueue of null, which stands for empty', () => {
    expect(fifoQueue([], { ...queue, collection: { ...queue.collection!, kind: 'stack' } })).toBe(undefined)
    expect(checkHistory(historyOf(['c1', enqueue(null), null, 0, 10]))).toEqual(['left'])
  })
})

test('checks long valid and invalid histories in a linear number of steps', () => {
  const unique = {
    ...queueing,
    ask: (dice: Dice, serial: number) => (dice(2) === 0 ? enqueue(serial) : dequeue),
  }
  const history = playedHistory(unique, diceOf(3), 20_000, 2000)
  expect(fifoQueue(entriesOf(history), queue)).toMatchObject({ verdict: 'ok', steps: history.length })
  const broken = fifoQueue(entriesOf(brokenHistory(unique, history, diceOf(4))), queue)!
  expect(broken.verdict).toBe('violated')
  expect(broken.steps).toBeLessThan(30 * history.length)
})
