import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodePlain } from '../../../sim/encoding/encoding.ts'
import { publishedTo } from '../../../nodes/pipeline/batches/outgoing.ts'
import { decodeParcel, encodeParcel, nameOf, readParcel } from '../../../nodes/pipeline/batches/parcel.ts'
import { come, hasCome, isWhole, newProgress } from '../../../nodes/pipeline/batches/progress.ts'
import { confirmed, newConfirms, whenConfirmed } from '../../../nodes/pipeline/worker/confirms.ts'

const batch = { kind: 'batch' as const, session: 's', epoch: 1, from: 'sold', lane: 0, sequence: 3 }

test('rows round-trip through batch encoding', async () => {
  const cell = fc.oneof(
    fc.string({ unit: 'grapheme' }),
    fc.integer(),
    fc.double({ noNaN: true }),
    fc.constant(null),
    fc.boolean(),
  )
  const row = fc.record({ shop: cell, amount: cell })
  await fc.assert(
    fc.property(fc.array(row), (rows) => {
      const parcel = { ...batch, rows: rows.map((one) => ({ ...one })) }
      expect(decodeParcel(encodeParcel(parcel))).toEqual(parcel)
    }),
    { seed: 1, numRuns: 100 },
  )
})

test('1,000 encoded rows take less than a third of their JSON size', () => {
  const rows = Array.from({ length: 1_000 }, (_, place) => ({
    store: place % 10,
    user: place * 7,
    amountThousandths: 500 * place,
  }))
  expect(encodeParcel({ ...batch, rows }).length * 3).toBeLessThan(JSON.stringify(rows).length)
})

test('encoding throws when rows have different fields', () => {
  expect(() => encodeParcel({ ...batch, rows: [{ a: 1 }, { a: 1, b: 2 }] })).toThrow('the same fields')
})

test('decoding rejects random bytes and malformed parcels', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => readParcel(bytes) === undefined),
    { seed: 1, numRuns: 300 },
  )
  const parcel = { ...batch, rows: { fields: ['a'], columns: [[1]] } }
  expect(readParcel(encodePlain(parcel))).toEqual({ ...batch, rows: [{ a: 1 }] })
  const wrong = [{ session: 1 }, { kind: 'other' }, { from: null }, { lane: -1 }, { sequence: 0.5 }, { rows: [] }]
  for (const changed of wrong) expect(readParcel(encodePlain({ ...parcel, ...changed }))).toBeUndefined()
})

test('decoding rejects a column that only has a length field', () => {
  for (const length of [3, 1e9, 1e15])
    expect(readParcel(encodePlain({ ...batch, rows: { fields: ['a'], columns: [{ length }] } }))).toBeUndefined()
})

test('decoding rejects columns of unequal length', () => {
  const rows = { fields: ['a', 'b'], columns: [new Uint8Array(1_000), []] }
  expect(readParcel(encodePlain({ ...batch, rows }))).toBeUndefined()
})

test('the name of a batch depends on its position, not its rows', () => {
  expect(nameOf({ ...batch, rows: [{ a: 1 }] })).toBe(nameOf({ ...batch, rows: [] }))
  expect(nameOf({ ...batch, lane: 1, rows: [] })).not.toBe(nameOf({ ...batch, rows: [] }))
})

test('a sequence of batches is complete once all of them have arrived, in any order', async () => {
  const orders = fc.uniqueArray(fc.integer({ min: 0, max: 9 }), { minLength: 10, maxLength: 10 })
  await fc.assert(
    fc.property(orders, fc.integer({ min: 0, max: 9 }), (order, endAfter) => {
      const progress = newProgress()
      for (const [place, sequence] of order.entries()) {
        if (place === endAfter) progress.batches = 10
        expect(isWhole(progress)).toBe(false)
        expect(hasCome(progress, sequence)).toBe(false)
        come(progress, sequence)
        expect(hasCome(progress, sequence)).toBe(true)
      }
      expect(isWhole(progress)).toBe(true)
      expect(progress.beyond.size).toBe(0)
    }),
    { seed: 1, numRuns: 100 },
  )
})

test('a group of published messages completes when the last is confirmed, even when groups overlap', () => {
  const message = (messageId: string) => ({ exchange: '', routingKey: 'q', messageId, body: new Uint8Array() })
  const confirms = newConfirms<string>()
  whenConfirmed(confirms, ['a', 'b'].map(message), 'first')
  whenConfirmed(confirms, [message('b')], 'second')
  expect(confirmed(confirms, ['a'])).toEqual([])
  expect(confirmed(confirms, ['b', 'unknown'])).toEqual(['first', 'second'])
  expect([confirms.groups.size, confirms.groupsOf.size]).toEqual([0, 0])
})

test('the message id of a batch is deterministic and differs between epochs', () => {
  const idIn = (epoch: number) => publishedTo('sums', { ...batch, epoch, rows: [] }).messageId
  expect(idIn(1)).toBe(idIn(1))
  expect(idIn(2)).not.toBe(idIn(1))
})
