import type { StoreQuery } from '../../contract/service-provider.ts'
import { type Stored, STORED_QUERY } from './catalog.ts'

/** Returns the statement that moves all sequences back to their present values. */
export async function saveSequences(query: StoreQuery): Promise<string> {
  const sequences = (await query<Stored[]>(STORED_QUERY)).filter(({ isSequence }) => isSequence)
  if (sequences.length === 0) return 'SELECT'
  const selects = sequences.map(
    ({ id, path }) => `SELECT format('(${id}, %s, %s)', last_value, is_called::text) AS tuple FROM ${path}`,
  )
  const tuples = (await query<{ tuple: string }[]>(selects.join(' UNION ALL '))).map(({ tuple }) => tuple)
  return `SELECT count(setval(id::oid, value, is_called)) FROM (VALUES ${tuples.join()}) saved(id, value, is_called)`
}
