import type { StoreQuery } from '../../../contract/service-provider.ts'

/** Selects the user's objects. Lower ids belong to the server itself. */
const IS_OWN = 'oid >= 16384'
const IS_LASTING = `c.${IS_OWN} AND relpersistence <> 't' AND relnamespace <> 'pg_toast'::regnamespace`

/** Each source has some values, and the rows to take them from. No value has an object id, since those differ between runs. */
const SOURCES: readonly (readonly [values: string, rows: string])[] = [
  [
    `oid::regclass, relkind, relacl, relowner::regrole, reloptions, relrowsecurity, relforcerowsecurity, pg_get_indexdef(oid),
      pg_get_partkeydef(oid), pg_get_expr(relpartbound, oid)`,
    `pg_class c WHERE ${IS_LASTING}`,
  ],
  [
    `attrelid::regclass, attnum, attname, format_type(atttypid, atttypmod), attnotnull, attidentity, attgenerated, attacl,
      attcollation::regcollation`,
    `pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE ${IS_LASTING} AND attnum > 0 AND NOT attisdropped`,
  ],
  ['adrelid::regclass, adnum, pg_get_expr(adbin, adrelid)', 'pg_attrdef'],
  ['conrelid::regclass, contypid::regtype, conname, pg_get_constraintdef(oid)', `pg_constraint WHERE ${IS_OWN}`],
  ['tgrelid::regclass, tgenabled, CASE WHEN NOT tgisinternal THEN pg_get_triggerdef(oid) END', 'pg_trigger'],
  ['ev_enabled, pg_get_ruledef(oid)', `pg_rewrite WHERE ${IS_OWN}`],
  ['proacl, pg_get_functiondef(oid)', `pg_proc WHERE ${IS_OWN} AND prokind <> 'a'`],
  ['p', 'pg_policies p'],
  ['inhrelid::regclass, inhparent::regclass', 'pg_inherits'],
  ['enumtypid::regtype, enumsortorder, enumlabel', 'pg_enum'],
  [
    'oid::regtype, format_type(typbasetype, typtypmod), typnotnull, typdefault',
    `pg_type WHERE ${IS_OWN} AND typtype = 'd'`,
  ],
  ['seqrelid::regclass, seqstart, seqincrement, seqmin, seqmax, seqcache, seqcycle', 'pg_sequence'],
  ['extname, extversion', 'pg_extension'],
  ['encoding, datcollate, datctype', 'pg_database WHERE datname = current_database()'],
  [
    'setrole::regrole, setconfig',
    'pg_db_role_setting WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))',
  ],
  ['name, reset_val', "pg_settings WHERE name ~ '^(server_version_num|default_transaction_.*|.*_timeout|TimeZone)$'"],
]

/** Returns a text that is equal for equal schemas, even on different servers. */
export async function readDefinitions(query: StoreQuery): Promise<string> {
  const selects = SOURCES.map(([values, rows]) => `SELECT ROW(${values})::text AS line FROM ${rows}`)
  const rows = await query<{ line: string }[]>(selects.join(' UNION ALL '))
  const lines = rows.map(({ line }) => line)
  return lines.sort().join('\n')
}
