import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  amountText,
  dateOf,
  isMissing,
  textOf,
  thousandthsOf,
  timeOf,
  wholeNumberOf,
} from '../../../nodes/tables/cells.ts'

describe('cell parsing', () => {
  test.each(['', 'NULL', 'null', '\\N'])('“%s” is a missing value', (cell) => {
    expect(isMissing(cell)).toBe(true)
    expect(textOf(cell)).toBe('')
  })

  test.each(['0', 'NULLS', ' ', 'N'])('“%s” is not treated as missing', (cell) => {
    expect(isMissing(cell)).toBe(false)
  })

  test.each([
    ['29454', 29454],
    ['29454.0', 29454],
    ['-3', -3],
    ['007', 7],
    ['999999999999999', 999_999_999_999_999],
  ])('%s is a whole number', (cell, value) => {
    expect(wholeNumberOf(cell)).toBe(value)
  })

  test.each(['', 'NULL', '1.5', '1e6', '1,000', ' 1', '0x10', '1000000000000000', '٣'])(
    '“%s” is not a whole number',
    (cell) => {
      expect(wholeNumberOf(cell)).toBeUndefined()
    },
  )

  test.each([
    ['79.515', 79_515],
    ['75', 75_000],
    ['79.51499999999999', 79_515],
    ['0.30000000000000004', 300],
    ['75.0', 75_000],
    ['75.', 75_000],
    ['.5', 500],
    ['75.0000', 75_000],
    ['-0.25', -250],
    ['999999999.999', 999_999_999_999],
  ])('the amount %s is exact in thousandths', (cell, thousandths) => {
    expect(thousandthsOf(cell)).toBe(thousandths)
  })

  test.each(['', '.', '-', 'NULL', '79.5151', '1,5', '1e3', 'NaN', 'Infinity', '1000000000', '$5'])(
    '“%s” is not an amount',
    (cell) => {
      expect(thousandthsOf(cell)).toBeUndefined()
    },
  )

  test('amounts round-trip through text', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -999_999_999_999, max: 999_999_999_999 }), (thousandths) => {
        expect(thousandthsOf(amountText(thousandths))).toBe(thousandths)
      }),
      { seed: 1 },
    )
    expect([75_000, 79_515, 82_250, 5, 0, -1_500].map(amountText)).toEqual([
      '75.0',
      '79.515',
      '82.25',
      '0.005',
      '0.0',
      '-1.5',
    ])
  })

  test.each([
    ['2024-02-29 23:00:00', '2024-02-29 23:00:00'],
    ['2024-02-29T23:00:00Z', '2024-02-29 23:00:00'],
    ['2024-02-29T23:00:00.000+08:00', '2024-02-29 23:00:00'],
    ['2024-02-29 23:00:00.500', '2024-02-29 23:00:00.5'],
    ['2024-02-29 23:00', '2024-02-29 23:00:00'],
  ])('%s is the time %s', (cell, time) => {
    expect(timeOf(cell)).toBe(time)
  })

  test.each([
    '',
    'NULL',
    '2024-02-29',
    '2023-02-29 10:00:00',
    '2024-13-01 10:00:00',
    '2024-00-10 10:00:00',
    '2024-04-31 10:00:00',
    '2024-01-01 24:00:00',
    '2024-01-01 10:60:00',
    '2024-01-01 10:00:60',
    '01/02/2024 10:00:00',
    '2024-01-01 10:00:00 or so',
  ])('“%s” is not a time', (cell) => {
    expect(timeOf(cell)).toBeUndefined()
  })

  test('only valid calendar dates are accepted', () => {
    expect(['2024-02-29', '2000-02-29', '1999-12-31'].map(dateOf)).toEqual(['2024-02-29', '2000-02-29', '1999-12-31'])
    expect(['1900-02-29', '2024-06-31', '2024-6-1', '2024-01-01 00:00:00'].map(dateOf)).toEqual(
      Array.from({ length: 4 }),
    )
  })

  test('never throws or hangs on arbitrary input', async () => {
    const cell = fc.oneof(fc.string(), fc.stringMatching(/^[-+0-9.:TZ ]{0,40}$/))
    await fc.assert(
      fc.property(cell, (text) => {
        expect(wholeNumberOf(text) ?? 0).toBeTypeOf('number')
        expect(Number.isSafeInteger(thousandthsOf(text) ?? 0)).toBe(true)
        const time = timeOf(text)
        expect(time === undefined || timeOf(time) === time).toBe(true)
      }),
      { seed: 1, numRuns: 2000 },
    )
    const long = `2024-01-01 10:00:00.${'0'.repeat(1_000_000)}x`
    expect([timeOf(long), thousandthsOf(long.slice(11)), wholeNumberOf(`1.${long}`)]).toEqual(Array.from({ length: 3 }))
  })
})
