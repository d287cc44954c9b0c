import type { Random } from '../../sim/machine/machine.ts'
import { amountText } from '../tables/cells.ts'
import type { MadeTable } from '../tables/made-table.ts'
import { randomUuid } from '../uuid.ts'
import { ITEM_COLUMNS, ODDITIES, TRANSACTION_COLUMNS, withOddity, type Sale } from './made-oddities.ts'
import { PRODUCTS, STORE_COUNT } from './made-catalogues.ts'

/** The sales of a month. */
export interface SalesPlan {
  /** For example `2024-02`. */
  readonly month: string
  readonly transactions: number
  /** The highest user id. */
  readonly users: number
}

/** Generates transactions. Give `madeItems` an identically seeded stream to get the matching items. */
export function madeTransactions(plan: SalesPlan, random: Random): MadeTable {
  return {
    columns: TRANSACTION_COLUMNS,
    rows: (function* () {
      for (const { transaction } of madeSales(plan, random)) yield transaction
    })(),
  }
}

export function madeItems(plan: SalesPlan, random: Random): MadeTable {
  return {
    columns: ITEM_COLUMNS,
    rows: (function* () {
      for (const { items } of madeSales(plan, random)) yield* items
    })(),
  }
}

/** The years that the queries cover, plus one month on each side. */
export const MONTHS: readonly string[] = [
  '2023-12',
  ...['2024', '2025'].flatMap((year) => Array.from({ length: 12 }, (_, index) => `${year}-${twoDigits(index + 1)}`)),
  '2026-01',
]

/** Returns one month's share of `all` rows, spread evenly over the months. */
export function shareOf(month: number, all: number): number {
  const { length } = MONTHS
  return Math.floor((all * (month + 1)) / length) - Math.floor((all * month) / length)
}

const DAYS_OF_MONTH = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]
/** Two popular products with the same price that always sell together, so they tie for first place. */
const TWINS = [3, 4]
const OTHERS = PRODUCTS.map((_, index) => index + 1).filter((id) => !TWINS.includes(id))
const TWO_DIGITS = Array.from({ length: 60 }, (_, value) => twoDigits(value))

const SALES_PER_EDGE_CASE = 8

/**
 * Generates sales in the format of the real data set: user ids are floats or missing, and amounts have up to three
 * decimals. The first two fall on the first and last second of the month, and every eighth is an edge case.
 */
function* madeSales({ month, transactions, users }: SalesPlan, random: Random): Generator<Sale> {
  const days = DAYS_OF_MONTH[Number(month.slice(5)) - 1]!
  const firstOddity = random.integer(0, ODDITIES - 1)
  let last: Sale | undefined
  for (let index = 0; index < transactions; index++) {
    const date = `${month}-${TWO_DIGITS[random.integer(1, days)]!}`
    const clock = [random.integer(5, 23), random.integer(0, 59), random.integer(0, 59)].map((part) => TWO_DIGITS[part]!)
    const time =
      index === 0 ? `${month}-01 00:00:00` : index === 1 ? `${month}-${days} 23:59:59` : `${date} ${clock.join(':')}`
    const sale = madeSale(time, users, random)
    const isOdd = last !== undefined && index % SALES_PER_EDGE_CASE === SALES_PER_EDGE_CASE - 1
    last = isOdd
      ? withOddity(firstOddity + Math.floor(index / SALES_PER_EDGE_CASE), { sale, last: last!, date, users })
      : sale
    yield last
  }
}

function madeSale(time: string, users: number, random: Random): Sale {
  const id = randomUuid(random)
  const sold = random.chance(0.4) ? TWINS : Array.from({ length: random.integer(1, 3) }, () => random.pick(OTHERS))
  const quantity = random.integer(1, 3)
  let originalThousandths = 0
  const items = sold.map((item) => {
    const priceThousandths = PRODUCTS[item - 1]![1]
    const subtotalThousandths = priceThousandths * quantity
    originalThousandths += subtotalThousandths
    return [id, String(item), String(quantity), amountText(priceThousandths), amountText(subtotalThousandths), time]
  })
  const hasVoucher = random.chance(0.05)
  // Prices are multiples of 0.5, so 7 % of them are whole thousandths.
  const discountThousandths = hasVoucher ? (originalThousandths * 7) / 100 : 0
  const transaction = [
    id,
    String(random.integer(1, STORE_COUNT)),
    String(random.integer(1, 5)),
    hasVoucher ? '1.0' : '',
    random.chance(0.3) ? '' : `${random.integer(1, users)}.0`,
    amountText(originalThousandths),
    amountText(discountThousandths),
    amountText(originalThousandths - discountThousandths),
    time,
  ]
  return { transaction, items }
}

/** The users with these ids, who registered in one month; a few birthdates are malformed. */
export function madeUsers(month: string, first: number, count: number, random: Random): MadeTable {
  return {
    columns: ['user_id', 'gender', 'birthdate', 'registered_at'],
    rows: (function* () {
      for (let id = first; id < first + count; id++) {
        const birthdate = `${random.integer(1950, 2009)}-${TWO_DIGITS[random.integer(1, 12)]!}-${TWO_DIGITS[random.integer(1, 28)]!}`
        const gender = random.chance(0.5) ? 'female' : 'male'
        yield [String(id), gender, id % 50 === 0 ? 'unknown' : birthdate, `${month}-01 09:00:00`]
      }
    })(),
  }
}

function twoDigits(value: number): string {
  return String(value).padStart(2, '0')
}
