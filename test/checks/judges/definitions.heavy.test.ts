import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { History, Operation } from '../../../checks/history.ts'
import { judgeCounterBounds } from '../../../checks/judges/counter.ts'
import { DeliveryJudge, judgeExactlyOnce } from '../../../checks/judges/deliveries/exactly-once.ts'
import { judgeMonotonic } from '../../../checks/judges/monotonic.ts'
import { judgeMutex } from '../../../checks/judges/locks/mutex.ts'
import { judgeSetFull } from '../../../checks/judges/sets/set-full.ts'
import { judgeTotalQueue } from '../../../checks/judges/deliveries/total-queue.ts'
import { entriesOf } from '../../../checks/linearizability/calls/entry.ts'
import { lock } from '../../../checks/models/lock.ts'
import { hasOrder } from '../support/brute-force.ts'
import { figureIn, shapesIn } from '../support/judgements.ts'

/** Compares each checker with a naive implementation of its definition. */

interface Call {
  readonly input: { readonly action: string; readonly [field: string]: unknown }
  readonly output: unknown
}

type CheckedOperation = Operation<Call['input'], unknown>

/** Histories of three sequential processes. A process gets a new name after an indeterminate operation. */
function histories(anyCall: fc.Arbitrary<Call>, maxLength = 8): fc.Arbitrary<readonly CheckedOperation[]> {
  const drawn = fc.record({
    asked: anyCall,
    process: fc.nat(2),
    waitMs: fc.nat(4),
    lastsMs: fc.nat(6),
    fate: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail'),
  })
  return fc.array(drawn, { minLength: 1, maxLength }).map((calls) => {
    const freeAtMs = [0, 0, 0]
    const names = ['a', 'b', 'c']
    return calls
      .map(({ asked: { input, output }, process, waitMs, lastsMs, fate }, id): CheckedOperation => {
        const invokedAtMs = freeAtMs[process]! + 10 * waitMs + process + 1
        const returnedAtMs = invokedAtMs + 10 * lastsMs + 3
        freeAtMs[process] = returnedAtMs
        const started = { id, process: names[process]!, input, invokedAtMs }
        if (fate === 'info') names[process] += "'"
        if (fate === 'ok') return { ...started, output, returnedAtMs, outcome: 'ok' }
        return { ...started, returnedAtMs: fate === 'info' ? Infinity : returnedAtMs, outcome: fate as 'info' | 'fail' }
      })
      .sort((left, right) => left.invokedAtMs - right.invokedAtMs)
  })
}

const isOk = ({ outcome }: Operation): boolean => outcome === 'ok'
const mayHaveBeen = ({ outcome }: Operation): boolean => outcome !== 'fail'
const withAction = (history: readonly CheckedOperation[], action: string): readonly CheckedOperation[] =>
  history.filter(({ input }) => input.action === action)

async function expectAgreement(
  anyCall: fc.Arbitrary<Call>,
  checker: (history: History) => { readonly verdict: string },
  isGood: (history: readonly CheckedOperation[]) => boolean,
  numRuns = 600,
): Promise<void> {
  const seen = new Set<string>()
  await fc.assert(
    fc.property(histories(anyCall), (history) => {
      const { verdict } = checker(history)
      seen.add(verdict)
      expect(verdict).toBe(isGood(history) ? 'ok' : 'violated')
    }),
    { seed: 1, numRuns },
  )
  expect([...seen].sort()).toEqual(['ok', 'violated'])
}

const values = fc.integer({ min: 1, max: 3 })

test('counter: every read lies between the certain and the possible sum', async () => {
  const anyCall = fc.oneof(
    fc.integer({ min: -1, max: 2 }).map((amount): Call => ({ input: { action: 'add', amount }, output: null })),
    fc.integer({ min: -1, max: 4 }).map((output): Call => ({ input: { action: 'read' }, output })),
  )
  await expectAgreement(anyCall, judgeCounterBounds, (history) =>
    withAction(history, 'read')
      .filter(isOk)
      .every((read) => {
        const sum = (isCounted: (add: CheckedOperation, amount: number) => boolean): number =>
          withAction(history, 'add').reduce((total, add) => {
            const amount = add.input['amount'] as number
            return isCounted(add, amount) ? total + amount : total
          }, 0)
        const isCertain = (add: CheckedOperation): boolean => isOk(add) && add.returnedAtMs < read.invokedAtMs
        const isPossible = (add: CheckedOperation): boolean => mayHaveBeen(add) && add.invokedAtMs <= read.returnedAtMs
        const least = sum((add, amount) => (amount > 0 ? isCertain(add) : isPossible(add)))
        const most = sum((add, amount) => (amount > 0 ? isPossible(add) : isCertain(add)))
        return least <= (read.output as number) && (read.output as number) <= most
      }),
  )
})

test('set: a known value is lost if a read misses it and no later read has it', async () => {
  const anyCall = fc.oneof(
    values.map((value): Call => ({ input: { action: 'add', value }, output: null })),
    fc.subarray([1, 2, 3]).map((output): Call => ({ input: { action: 'read' }, output })),
  )
  await expectAgreement(
    anyCall,
    (history) => {
      const judgement = judgeSetFull(history)
      return judgement.verdict === 'unknown' ? { verdict: 'ok' } : judgement
    },
    (history) =>
      [1, 2, 3].every((value) => {
        const adds = withAction(history, 'add').filter((add) => mayHaveBeen(add) && add.input['value'] === value)
        const reads = withAction(history, 'read').filter(isOk)
        const has = (read: CheckedOperation): boolean => (read.output as number[]).includes(value)
        const seen = reads.filter(has)
        if (adds.length === 0) return seen.length === 0
        const added = Math.min(...adds.map(({ invokedAtMs }) => invokedAtMs))
        if (seen.some(({ returnedAtMs }) => returnedAtMs < added)) return false
        const known = Math.min(...[...adds.filter(isOk), ...seen].map(({ returnedAtMs }) => returnedAtMs))
        const missed = reads.filter((read) => !has(read) && read.invokedAtMs > known)
        return missed.every((miss) => seen.some((read) => history.indexOf(read) > history.indexOf(miss)))
      }),
  )
})

test('mutex: the history is linearizable against a lock model', async () => {
  const anyCall = fc.constantFrom('acquire', 'release').map((action): Call => ({ input: { action }, output: null }))
  await expectAgreement(anyCall, judgeMutex, (history) =>
    hasOrder(
      entriesOf(
        history.map((operation) => ({ ...operation, input: { ...operation.input, owner: operation.process } })),
      ),
      lock,
    ),
  )
})

test('fencing: tokens increase with every grant, and stale tokens are rejected', async () => {
  const anyCall = fc.oneof(
    values.map((token): Call => ({ input: { action: 'acquire' }, output: { token, leaseMs: 0 } })),
    values.map((token): Call => ({ input: { action: 'write', token }, output: null })),
  )
  await expectAgreement(anyCall, judgeMutex, (history) => {
    const grants = withAction(history, 'acquire').filter(isOk)
    const accepted = withAction(history, 'write').filter(isOk)
    const tokenOf = ({ output }: CheckedOperation): number => (output as { readonly token: number }).token
    const isBefore = (left: CheckedOperation, right: CheckedOperation): boolean => left.returnedAtMs < right.invokedAtMs
    const isKnown = ({ input }: CheckedOperation): boolean => grants.some((grant) => tokenOf(grant) === input['token'])
    return (
      grants.every((left) => grants.every((right) => left === right || tokenOf(left) !== tokenOf(right))) &&
      grants.every((left) => grants.every((right) => !isBefore(left, right) || tokenOf(left) < tokenOf(right))) &&
      accepted.every((left) =>
        accepted.every(
          (right) => !isBefore(left, right) || (left.input['token'] as number) <= (right.input['token'] as number),
        ),
      ) &&
      (grants.length === 0 ||
        withAction(history, 'acquire').some(({ outcome }) => outcome === 'info') ||
        accepted.every(isKnown))
    )
  })
})

test('queue: dequeues match enqueues, allowing for indeterminate operations', async () => {
  const anyCall = fc.oneof(
    values.map((value): Call => ({ input: { action: 'enqueue', value }, output: null })),
    fc.option(values).map((output): Call => ({ input: { action: 'dequeue' }, output })),
    fc.array(values, { maxLength: 2 }).map((output): Call => ({ input: { action: 'drain' }, output })),
  )
  await expectAgreement(
    anyCall,
    (history) => judgeTotalQueue(history, { allowDuplicates: false }),
    (history) => {
      const taken = history
        .filter(isOk)
        .flatMap(({ input, output }) => (input.action === 'enqueue' ? [] : [output].flat()))
      const count = (value: number): number => taken.filter((one) => one === value).length
      const put = (value: number, isCounted: (operation: Operation) => boolean): number =>
        withAction(history, 'enqueue').filter((enqueue) => isCounted(enqueue) && enqueue.input['value'] === value)
          .length
      const unseen = history.filter(({ input, outcome }) => input.action !== 'enqueue' && outcome === 'info')
      const excused = unseen.some(({ input }) => input.action === 'drain') ? Infinity : unseen.length
      const missing = [1, 2, 3].reduce((total, value) => total + Math.max(0, put(value, isOk) - count(value)), 0)
      return missing <= excused && [1, 2, 3].every((value) => count(value) <= put(value, mayHaveBeen))
    },
  )
})

test('monotonic reads: no read returns less than an earlier one', async () => {
  const anyCall = fc
    .record({ key: fc.constantFrom('x', 'y'), output: values })
    .map(({ key, output }): Call => ({ input: { action: 'read', key }, output }))
  for (const among of ['everyone', 'process'] as const) {
    await expectAgreement(
      anyCall,
      (history) => judgeMonotonic(history, { among }),
      (history) => {
        const reads = history.filter(isOk)
        return reads.every((left) =>
          reads.every(
            (right) =>
              left.input['key'] !== right.input['key'] ||
              (among === 'process' && left.process !== right.process) ||
              left.returnedAtMs >= right.invokedAtMs ||
              (left.output as number) <= (right.output as number),
          ),
        )
      },
    )
  }
})

test('exactly-once: each record is received as often as it was sent', async () => {
  const record = fc.record({ key: fc.constantFrom('x', 'y'), value: values })
  const anyCall = fc.oneof(
    record.map((delivery): Call => ({ input: { action: 'send', ...delivery }, output: null })),
    record.map((output): Call => ({ input: { action: 'receive' }, output })),
  )
  await expectAgreement(
    anyCall,
    (history) => judgeExactlyOnce(history, { order: 'none' }),
    (history) => {
      const unseen = withAction(history, 'receive').filter(({ outcome }) => outcome === 'info').length
      const kinds = ['x', 'y'].flatMap((key) => [1, 2, 3].map((value) => ({ key, value })))
      const counts = kinds.map(({ key, value }) => {
        const isAlike = (fields: unknown): boolean => {
          const delivery = fields as (typeof kinds)[number]
          return delivery.key === key && delivery.value === value
        }
        const sent = withAction(history, 'send').filter(({ input }) => isAlike(input))
        const received = withAction(history, 'receive')
          .filter(isOk)
          .filter(({ output }) => isAlike(output))
        return { certain: sent.filter(isOk).length, most: sent.filter(mayHaveBeen).length, received: received.length }
      })
      const missing = counts.reduce((total, { certain, received }) => total + Math.max(0, certain - received), 0)
      return missing <= unseen && counts.every(({ most, received }) => received <= most)
    },
  )
})

test('exactly-once: records are out of order if any pair is inverted', async () => {
  // Records are identified by number, so that their send order and receive order can be compared.
  const anyCall = fc
    .record({ at: fc.nat(9), isSend: fc.boolean() })
    .map(({ at, isSend }): Call =>
      isSend
        ? { input: { action: 'send', key: 'k', value: at }, output: null }
        : { input: { action: 'receive' }, output: at },
    )
  await fc.assert(
    fc.property(histories(anyCall, 10), (history) => {
      const sent = new Map(
        withAction(history, 'send')
          .filter(isOk)
          .map((send) => [send.input['value'], send]),
      )
      const received = new Map(
        withAction(history, 'receive')
          .filter(isOk)
          .map((receive) => [receive.output, receive]),
      )
      fc.pre(
        sent.size === withAction(history, 'send').length && received.size === withAction(history, 'receive').length,
      )
      const passed = [...received.keys()].filter((value) => sent.has(value))
      const isBefore = (left: CheckedOperation, right: CheckedOperation): boolean =>
        left.returnedAtMs < right.invokedAtMs
      const overtakes = passed.some((left) =>
        passed.some(
          (right) => isBefore(sent.get(left)!, sent.get(right)!) && isBefore(received.get(right)!, received.get(left)!),
        ),
      )
      expect(shapesIn(judgeExactlyOnce(history)).includes('out of order')).toBe(overtakes)
    }),
    { seed: 1, numRuns: 600 },
  )
})

describe('a corrupted stream', () => {
  const tampered = fc.record({
    length: fc.integer({ min: 2, max: 30 }),
    keys: fc.integer({ min: 1, max: 4 }),
    lost: fc.uniqueArray(fc.nat(29), { maxLength: 3 }),
    doubled: fc.uniqueArray(fc.nat(29), { maxLength: 3 }),
    altered: fc.uniqueArray(fc.nat(29), { maxLength: 3 }),
  })

  test('gets exact counts of lost, duplicated and altered records', async () => {
    await fc.assert(
      fc.property(tampered, ({ length, keys, lost, doubled, altered }) => {
        const checker = new DeliveryJudge()
        const isIn = (places: readonly number[], id: number): boolean => places.includes(id) && !lost.includes(id)
        for (let id = 0; id < length; id++) checker.expect({ id, key: id % keys, value: `v${id}` })
        for (let id = 0; id < length; id++) {
          if (lost.includes(id)) continue
          checker.receive({ id, key: id % keys, value: isIn(altered, id) ? 'other' : `v${id}` })
          if (isIn(doubled, id)) checker.receive({ id, key: id % keys, value: `v${id}` })
        }
        const judgement = checker.verdict()
        const count = (places: readonly number[]): number => places.filter((id) => id < length).length
        expect(figureIn(judgement, 'lost')).toBe(count(lost))
        expect(figureIn(judgement, 'doubled')).toBe(count(doubled.filter((id) => !lost.includes(id))))
        expect(figureIn(judgement, 'altered')).toBe(count(altered.filter((id) => !lost.includes(id))))
        expect(figureIn(judgement, 'out of order')).toBe(0)
      }),
      { seed: 1, numRuns: 300 },
    )
  })

  test('is out of order when two adjacent records of a key are swapped', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 2, max: 30 }), fc.nat(28), (length, place) => {
        fc.pre(place + 1 < length)
        const order = Array.from({ length }, (_, id) => (id === place ? id + 1 : id === place + 1 ? id - 1 : id))
        const checker = new DeliveryJudge()
        for (let id = 0; id < length; id++) checker.expect({ key: 'k', value: id })
        for (const id of order) checker.receive({ key: 'k', value: id })
        expect(shapesIn(checker.verdict())).toEqual(['out of order'])
      }),
      { seed: 1, numRuns: 100 },
    )
  })
})
