import { amountText } from '../tables/cells.ts'
import type { MadeTable } from '../tables/made-table.ts'

/** The products, with ids starting at 1. Some names need CSV quoting or escaping. */
export const PRODUCTS: readonly (readonly [name: string, priceThousandths: number])[] = [
  ['Espresso', 6_000],
  ['Filter, large', 7_000],
  ['Latte', 8_000],
  ['Cappuccino', 8_000],
  ['The "Works"', 10_000],
  ['Café Crème', 9_500],
  ['=2+2 Cookies', 6_500],
  ['Tea', 5_500],
]

const STORES = [
  'Harbour',
  'Station, Platform 2',
  'The "Old" Mill',
  '+1 Rooftop',
  'Näckrosen',
  'Market Hall',
  'Library',
  'Museum',
  'Airport',
  'Market Hall',
]

export const STORE_COUNT = STORES.length

export function madeMenu(): MadeTable {
  return {
    columns: ['item_id', 'item_name', 'category', 'price', 'is_seasonal', 'available_from', 'available_to'],
    rows: PRODUCTS.map(([name, price], index) => [String(index + 1), name, 'bar', amountText(price), 'False', '', '']),
  }
}

export function madeStores(): MadeTable {
  return {
    columns: ['store_id', 'store_name', 'street', 'postal_code', 'city', 'state', 'latitude', 'longitude'],
    rows: STORES.map((name, index) => {
      const id = String(index + 1)
      return [id, name, `${id} Main Street, "${name}"`, `100${id}`, 'Springfield', '', `3.${id}`, `101.${id}`]
    }),
  }
}
