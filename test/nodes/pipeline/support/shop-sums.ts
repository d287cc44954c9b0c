import type { Pipeline, RefusedRows } from '../../../../nodes/pipeline/declaration/pipeline.ts'

interface Shop {
  readonly shop: string
  readonly name: string
}
interface Sale {
  readonly shop: string
  readonly amount: number
}

const shopOf = ({ shop }: Sale | Shop): string => shop
const add = (one: Sale, other: Sale): Sale => ({ shop: one.shop, amount: one.amount + other.amount })

/** The two shops that sold most, by name. Amounts below 0 are returns, and don't count. */
export const shopSums = {
  name: 'shops',
  sources: [
    {
      name: 'shops',
      columns: [
        ['shop', 'text'],
        ['name', 'text'],
      ],
      read: ([shop = '', name = '']): Shop => ({ shop, name }),
    },
    {
      name: 'sales',
      columns: [
        ['shop', 'text'],
        ['amount', 'number'],
      ],
      read: ([shop = '', amount = '']): Sale | string =>
        /^-?\d+$/.test(amount) ? { shop, amount: Number(amount) } : 'amount is no number',
    },
  ],
  stages: {
    sold: { kind: 'filter', from: 'sales', instances: 2, where: ({ amount }: Sale) => amount >= 0 },
    of_batch: { kind: 'group', from: 'sold', by: shopOf, merge: add },
    sums: { kind: 'aggregate', from: 'of_batch', instances: 2, by: shopOf, merge: add },
    named: {
      kind: 'join',
      from: 'sums',
      on: shopOf,
      table: 'shops',
      by: shopOf,
      merge: (one: Shop) => one,
      join: ({ shop, amount }: Sale, entry: Shop | undefined) => ({ shop: entry?.name ?? shop, amount }),
    },
    best: {
      kind: 'top',
      from: 'named',
      count: 2,
      compare: (one: Sale, other: Sale) => other.amount - one.amount || (one.shop < other.shop ? -1 : 1),
    },
  },
  answers: {
    best: { from: 'best', lines: (rows: readonly Sale[]) => rows.map(({ shop, amount }) => [shop, String(amount)]) },
    refused: {
      from: 'refused',
      lines: (rows: readonly RefusedRows[]) => rows.map(({ source, reason, count }) => [source, reason, String(count)]),
    },
  },
} satisfies Pipeline

export const shops: readonly (readonly string[])[] = [
  ['a', 'Old Town'],
  ['b', 'Harbour'],
  ['c', 'Airport'],
]

/** The totals are 40 for shop a, 10 for b and 21 for c. One row is invalid. */
export const sales: readonly (readonly string[])[] = [
  ...['a', 'a', 'a', 'a', 'b'].map((shop) => [shop, '10']),
  ...['c 1', 'c 20', 'c x', 'a -1', 'b -7', 'b 0', 'c 0'].map((text) => text.split(' ')),
]

export const answers = {
  best: [
    ['Old Town', '40'],
    ['Airport', '21'],
  ],
  refused: [['sales', 'amount is no number', '1']],
}
