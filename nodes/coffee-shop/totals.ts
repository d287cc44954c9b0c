import { preferredLabel } from './answers.ts'
import { exactSum, halfYearOf, monthOf } from './queries.ts'
import type { CatalogueEntry, Transaction, TransactionItem } from './rows.ts'

/** A sum or count for one `id` (a product, store or user) in one `group` (a month, half-year or store). */
export interface Total {
  readonly group: string | number
  readonly id: number
  readonly total: number
}

/** A total with the label of its id. */
export interface NamedTotal extends Total {
  readonly label: string
}

/** A user's total with the name of the store. */
export interface Buyer extends NamedTotal {
  readonly store: string
}

export function quantityOf(item: TransactionItem): Total {
  return { group: monthOf(item), id: item.itemId, total: item.quantity }
}

export function profitOf(item: TransactionItem): Total {
  return { group: monthOf(item), id: item.itemId, total: item.subtotalThousandths }
}

export function paymentOf(transaction: Transaction): Total {
  return { group: halfYearOf(transaction), id: transaction.storeId, total: transaction.amountThousandths }
}

export function hasUser({ userId }: Transaction): boolean {
  return userId !== null
}

/** One purchase of a user. */
export function visitOf({ storeId, userId }: Transaction): Total {
  return { group: storeId, id: userId!, total: 1 }
}

export function idOf({ id }: Total | CatalogueEntry): number {
  return id
}

export function groupOf({ group }: Total): string | number {
  return group
}

export function groupAndId({ group, id }: Total): string {
  return `${group} ${id}`
}

export function sum({ group, id, total }: Total, other: Total): Total {
  return { group, id, total: exactSum(id, total, other.total) }
}

/** Orders by descending total, then by ascending id. */
export function byRank(one: Total, other: Total): number {
  return other.total - one.total || one.id - other.id
}

export function byGroupAndRank(one: Total, other: Total): number {
  return byGroup(one, other) || byRank(one, other)
}

export function byGroupAndId(one: Total, other: Total): number {
  return byGroup(one, other) || one.id - other.id
}

function byGroup(one: Total, other: Total): number {
  return one.group < other.group ? -1 : one.group > other.group ? 1 : 0
}

/** Picks between two catalogue entries with the same id. */
export function preferred(one: CatalogueEntry, other: CatalogueEntry): CatalogueEntry {
  return preferredLabel(one.label, other.label) === one.label ? one : other
}

export function named(total: Total, entry: CatalogueEntry | undefined): NamedTotal {
  return { ...total, label: entry?.label ?? '' }
}

export function inStore(total: NamedTotal, entry: CatalogueEntry | undefined): Buyer {
  return { ...total, store: entry?.label ?? '' }
}
