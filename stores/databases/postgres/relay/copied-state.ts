/** The state of a database that is both copied and compared, and two ways to notice the use of any other. */
import type { StoreQuery } from '../../../contract/service-provider.ts'
import type { Reach } from '../../sql/reach.ts'
import { words } from '../../sql/tokens.ts'

/** All rows of these relations belong to other relations. */
const KINDS_WITHOUT_ROWS = new Set<string | undefined>(['view', 'partitioned table'])
const LARGE_OBJECT_FUNCTIONS = words(`lo_creat lo_create lo_import lo_from_bytea lo_open lo_get lo_put lo_unlink
  lo_truncate lo_truncate64 lo_manage loread lowrite`)
/** These catalogs change without lasting effect, through temporary tables, TRUNCATE, REFRESH and ANALYZE. */
const BUSY_CATALOGS = words(`pg_class pg_attribute pg_attrdef pg_type pg_depend pg_index pg_constraint pg_namespace
  pg_sequence pg_statistic pg_statistic_ext_data`)
const CATALOGS = `SELECT relname AS name FROM pg_class
  WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r' AND NOT relisshared AND has_table_privilege(oid, 'SELECT')`

/** Names such state by the text of a statement and of the stored code that it may run. */
export function findUncopiedState({ relations, scripts }: Reach): string | undefined {
  for (const { kind, name, table } of relations)
    if (table === null && !KINDS_WITHOUT_ROWS.has(kind)) return `the ${kind} ${name}`
  for (const { calls, keywords } of scripts) {
    if ([...calls].some((name) => LARGE_OBJECT_FUNCTIONS.has(name))) return 'large objects'
    // Sequences count as sources of ids, so their positions are not compared.
    const altersSequence = keywords.has('alter') && keywords.has('restart')
    if (calls.has('setval') || altersSequence) return 'the position of a sequence'
  }
  return undefined
}

/** Returns a version of each system catalog. These show what dynamic SQL or native code has stored outside tables. */
export async function readCatalogVersions(query: StoreQuery): Promise<ReadonlyMap<string, string>> {
  const catalogs = await query<{ name: string }[]>(CATALOGS)
  const selects = catalogs
    .filter(({ name }) => !BUSY_CATALOGS.has(name))
    .map(({ name }) => `SELECT '${name}' AS name, sum(xmin::text::bigint)::text AS version FROM pg_catalog.${name}`)
  const rows = await query<{ name: string; version: string }[]>(selects.join(' UNION ALL '))
  return new Map(rows.map(({ name, version }) => [name, version]))
}
