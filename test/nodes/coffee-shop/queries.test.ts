import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  addToCatalogue,
  answerText,
  comparePurchases,
  profitRows,
  purchaseRow,
  quantityRows,
  tpvRows,
  userRows,
} from '../../../nodes/coffee-shop/answers.ts'
import {
  addTo,
  halfYearOf,
  highest,
  isInHours,
  isInYears,
  isLarge,
  monthOf,
} from '../../../nodes/coffee-shop/queries.ts'

const at = (createdAt: string) => ({ createdAt })

describe('filter boundaries', () => {
  test.each([
    ['2023-12-31 23:59:59', false],
    ['2024-01-01 00:00:00', true],
    ['2025-12-31 23:59:59.9', true],
    ['2026-01-01 00:00:00', false],
  ])('%s is in 2024 or 2025: %s', (time, isIn) => {
    expect(isInYears(at(time))).toBe(isIn)
  })

  test.each([
    ['2024-05-01 05:59:59.999', false],
    ['2024-05-01 06:00:00', true],
    ['2024-05-01 23:00:00', true],
    ['2024-05-01 23:00:00.001', false],
    ['2024-05-01 23:00:01', false],
    ['2024-05-01 00:00:00', false],
  ])('%s is between 06:00 and 23:00: %s', (time, isIn) => {
    expect(isInHours(at(time))).toBe(isIn)
  })

  test('an amount of 75 is large, one of 74.999 is not', () => {
    expect([74_999, 75_000, 75_001].map((amountThousandths) => isLarge({ amountThousandths }))).toEqual([
      false,
      true,
      true,
    ])
  })

  test('June ends the first half of a year', () => {
    expect(halfYearOf(at('2024-06-30 23:00:00'))).toBe('2024-H1')
    expect(halfYearOf(at('2024-07-01 06:00:00'))).toBe('2024-H2')
    expect(monthOf(at('2025-12-31 23:59:59'))).toBe('2025-12')
  })
})

describe('ranking', () => {
  test('breaks ties by the numerically lower id', () => {
    const totals = new Map([
      [10, 5],
      [9, 5],
      [1, 4],
      [100, 7],
    ])
    expect(highest(totals, 1)).toEqual([[100, 7]])
    expect(highest(totals, 3)).toEqual([
      [100, 7],
      [9, 5],
      [10, 5],
    ])
    expect(highest(totals, 9)).toHaveLength(4)
  })

  test('matches a full sort', async () => {
    const totals = fc.uniqueArray(fc.tuple(fc.nat(50), fc.integer({ min: -2, max: 5 })), { selector: ([id]) => id })
    await fc.assert(
      fc.property(totals, fc.integer({ min: 1, max: 6 }), (entries, count) => {
        const sorted = [...entries].sort(([a, one], [b, other]) => other - one || a - b)
        expect(highest(new Map(entries), count)).toEqual(sorted.slice(0, count))
      }),
      { seed: 1 },
    )
  })
})

describe('query results', () => {
  const stores = new Map([
    [2, 'Harbour'],
    [10, '=HYPERLINK("x")'],
  ])

  test('query 1 sorts purchases by id and keeps duplicates', () => {
    const purchases = ['b', 'a', 'b'].map((transactionId) => ({ transactionId, amountThousandths: 79_515 }))
    expect(answerText('query_1', purchases.sort(comparePurchases).map(purchaseRow))).toBe(
      'transaction_id,final_amount\na,79.515\nb,79.515\nb,79.515\n',
    )
  })

  test('query 2 sorts by month and takes product names from the menu', () => {
    const byMonth = new Map<string, Map<number, number>>()
    for (const [month, item, value] of [
      ['2024-02', 1, 4],
      ['2024-01', 3, 2],
      ['2024-02', 8, 3],
      ['2024-02', 8, 1],
    ] as const)
      addTo(byMonth, month, item, value)
    const menu = new Map([
      [1, 'Espresso'],
      [3, 'Latte'],
    ])
    expect(quantityRows(byMonth, menu, 1)).toEqual([
      ['2024-01', 'Latte', '2'],
      ['2024-02', 'Espresso', '4'],
    ])
    expect(profitRows(byMonth, menu, 2)).toEqual([
      ['2024-01', 'Latte', '0.002'],
      ['2024-02', 'Espresso', '0.004'],
      ['2024-02', '', '0.004'],
    ])
  })

  test('query 3 sums without floating-point error and escapes formulas in store names', () => {
    const byHalfYear = new Map()
    for (let count = 0; count < 10; count++) addTo(byHalfYear, '2024-H1', 10, 100)
    addTo(byHalfYear, '2024-H1', 2, 79_515)
    const rows = tpvRows(byHalfYear, stores)
    expect(rows.map(([, , tpv]) => tpv)).toEqual(['79.515', '1.0'])
    expect(answerText('query_3', rows)).toContain(`2024-H1,"'=HYPERLINK(""x"")",1.0\n`)
  })

  test('query 4 lists three users per store, with no birthdate for unknown users', () => {
    const byStore = new Map([
      [10, new Map([[5, 1]])],
      [2, new Map([1, 2, 3, 4].map((user) => [user, 6]))],
    ])
    expect(userRows(byStore, stores, new Map([[2, '1991-12-08']]))).toEqual([
      ['Harbour', '', '6'],
      ['Harbour', '1991-12-08', '6'],
      ['Harbour', '', '6'],
      ['=HYPERLINK("x")', '', '1'],
    ])
  })

  test('an id with several labels gets the same one regardless of input order', () => {
    const labelOf = (labels: readonly string[]) => {
      const catalogue = new Map()
      for (const label of labels) addToCatalogue(catalogue, { id: 1, label })
      return catalogue.get(1)
    }
    expect([labelOf(['b', '', 'a']), labelOf(['', 'a', 'b']), labelOf(['a', 'b', ''])]).toEqual(['a', 'a', 'a'])
  })

  test('a sum beyond the safe integer range throws', () => {
    const groups = new Map([['x', new Map([[1, Number.MAX_SAFE_INTEGER]])]])
    expect(() => addTo(groups, 'x', 1, 1)).toThrow('too large to be exact')
  })
})
