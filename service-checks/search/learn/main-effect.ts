/** Evidence that the rows which an operation adds to a table are what it is for, and not a log of it. */
import type { Changes, TrialResult } from '../data/trial.ts'
import { forEachLeaf } from '../data/values.ts'
import { type Comparer, numberIn } from '../judge/comparer.ts'
import type { Profile } from './profile.ts'

/** Whether the response or another table refers to a new row of this table by its id. */
export function isReferredTo(
  { spec }: { readonly spec: Pick<Profile['spec'], 'operations'> },
  comparer: Comparer,
  single: TrialResult,
  table: string,
): boolean {
  const { changes, calls } = single
  const { key } = changes.tables[table] ?? { key: [] as readonly string[] }
  const ownNames = comparer.maskedRows(changes, table).flatMap(({ names }) => names)
  const ids = new Set(ownNames.filter(({ column }) => key.includes(column)).map(({ name }) => name))
  const otherRows = Object.keys(changes.tables).flatMap((other) =>
    other === table ? [] : comparer.maskedRows(changes, other),
  )
  const response = comparer.maskedResponse(spec.operations[calls[0]!.operation]!.name, calls[0]!.body, changes)
  return [response, ...otherRows].some(({ names }) => names.some(({ name }) => ids.has(name)))
}

/** The numbers in the new rows of a table, except those that are generated, and 0 and 1, which match by chance. */
export function amountsIn(comparer: Comparer, changes: Changes, table: string): readonly number[] {
  const amounts: number[] = []
  for (const { value } of comparer.maskedRows(changes, table))
    forEachLeaf(value, '', (leaf) => {
      const number = numberIn(JSON.stringify(leaf))
      if (!Number.isNaN(number) && number !== 0 && number !== 1) amounts.push(Math.abs(number))
    })
  return amounts
}

/** Whether a new row of the table holds the amount by which the operation changes a number elsewhere, as in a ledger. */
export function mirrorsAChange(
  { idle }: Pick<Profile, 'idle'>,
  comparer: Comparer,
  single: TrialResult,
  table: string,
): boolean {
  const amounts = amountsIn(comparer, single.changes, table)
  return comparer
    .differences(single.changes, idle.changes)
    .some(({ now, serial }) => amounts.includes(Math.abs(numberIn(now) - numberIn(serial))))
}
