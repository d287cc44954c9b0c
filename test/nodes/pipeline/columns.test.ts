import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeCells, encodeCells } from '../../../nodes/pipeline/batches/cells.ts'
import { type Column, packed, unpacked } from '../../../nodes/pipeline/batches/columns.ts'
import { decodePlain, encodePlain } from '../../../sim/encoding/encoding.ts'

const text = fc.string({ unit: 'binary', maxLength: 300 })

test('a packed column round-trips for any values', async () => {
  const number = fc.oneof(fc.integer(), fc.integer({ min: 0, max: 255 }), fc.double(), fc.maxSafeInteger())
  const column = fc.oneof(fc.array(text), fc.array(number), fc.array(fc.oneof(text, number, fc.constant(null))))
  await fc.assert(
    fc.property(column, (values) => {
      const sent = decodePlain(encodePlain(packed(values))) as unknown as Column
      expect(Array.from(unpacked(sent))).toEqual(values)
    }),
    { seed: 1 },
  )
})

test('cells round-trip, and malformed bytes or a wrong width are rejected', async () => {
  const rows = fc.integer({ min: 1, max: 5 }).chain((width) => {
    return fc.array(fc.array(text, { minLength: width, maxLength: width }), { minLength: 1 })
  })
  await fc.assert(
    fc.property(rows, (cells) => {
      expect(decodeCells(encodeCells(cells), cells[0]!.length)).toEqual(cells)
      expect(decodeCells(encodeCells(cells), cells[0]!.length + 1)).toBeUndefined()
    }),
    { seed: 1 },
  )
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => decodeCells(bytes, 1) === undefined),
    { seed: 1 },
  )
  const column = { text: 'abc', lengths: Uint8Array.of(1, 2) }
  expect(decodeCells(encodePlain([column]), 1)).toEqual([['a'], ['bc']])
  for (const wrong of [[1, 2], [{ ...column, text: 'ab' }], [column, { ...column, lengths: Uint8Array.of(3) }]])
    expect(decodeCells(encodePlain(wrong), wrong.length)).toBeUndefined()
})
