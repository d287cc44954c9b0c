import type {
  ChangeTracker,
  StoreChanges,
  StoredRow,
  StoreSnapshot,
  StoreState,
  TableDifference,
} from './service-provider.ts'

/** A {@link ChangeTracker} of a service whose data may be impossible to reset. */
export interface StoreTracker extends Pick<ChangeTracker, 'changes'> {
  readonly reset: ChangeTracker['reset'] | undefined
}

/** Follows a service's data from now on. `base` is its current snapshot. Without `track`, whole snapshots are compared. */
export async function trackerOf(state: StoreState, base: StoreSnapshot): Promise<StoreTracker> {
  if (state.track === undefined)
    return { changes: async () => changesBetween(base, await state.snapshot()), reset: await state.save?.() }
  const tracker = await state.track()
  return { changes: () => tracker.changes(), reset: () => tracker.reset() }
}

export function changesBetween(before: StoreSnapshot, after: StoreSnapshot): StoreChanges {
  const [oldTables, newTables] = [new Map(Object.entries(before.tables)), new Map(Object.entries(after.tables))]
  const tables: [string, TableDifference][] = []
  for (const [name, { key = [], expires, lifetimeMs }] of new Map([...oldTables, ...newTables])) {
    const { removed, added } = differenceOf(oldTables.get(name)?.rows ?? [], newTables.get(name)?.rows ?? [])
    const expiry = { ...(expires !== undefined && { expires }), ...(lifetimeMs !== undefined && { lifetimeMs }) }
    if (removed.length + added.length > 0) tables.push([name, { key, removed, added, ...expiry }])
  }
  return { tables: Object.fromEntries(tables), held: after.held ?? 0 }
}

/** Compares two multisets of rows. */
export function differenceOf(
  before: readonly StoredRow[],
  after: readonly StoredRow[],
): Pick<TableDifference, 'removed' | 'added'> {
  if (before === after) return { removed: [], added: [] }
  const unmatched = new Map<string, StoredRow[]>()
  for (const row of before) {
    const text = JSON.stringify(row)
    const equals = unmatched.get(text) ?? []
    equals.push(row)
    unmatched.set(text, equals)
  }
  const added = after.filter((row) => unmatched.get(JSON.stringify(row))?.pop() === undefined)
  return { removed: [...unmatched.values()].flat(), added }
}
