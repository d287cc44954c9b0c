import pg from 'pg'
import type { StoreQuery } from '../../contract/service-provider.ts'
import { type Stored, STORED_QUERY } from './catalog.ts'

/** Returns the statement that moves all sequences back to their present values, also in a copy with other ids. */
export async function saveSequences(query: StoreQuery): Promise<string> {
  const sequences = (await query<Stored[]>(STORED_QUERY)).filter(({ isSequence }) => isSequence)
  if (sequences.length === 0) return 'SELECT'
  const selects = sequences.map(
    ({ path }) =>
      `SELECT format('(%L, %s, %s)', ${pg.escapeLiteral(path)}, last_value, is_called::text) AS tuple FROM ${path}`,
  )
  const tuples = (await query<{ tuple: string }[]>(selects.join(' UNION ALL '))).map(({ tuple }) => tuple)
  return `SELECT count(setval(path::regclass, value, is_called)) FROM (VALUES ${tuples.join()}) saved(path, value, is_called)`
}
