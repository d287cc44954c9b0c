/** Changes a new copy so that its rows and counters can be restored, and so that it reaches no other database. */
import type { StoreQuery } from '../../../contract/service-provider.ts'
import { IS_LINKING_EXTENSION } from './preflight.ts'

const IS_OWNER = "pg_has_role(relowner, 'USAGE')"
const ordinaryMode = (mode: string): string => `CASE ${mode} WHEN 'A' THEN 'ENABLE' ELSE 'DISABLE' END`

/** Each query returns statements. */
const ADJUSTMENTS: readonly string[] = [
  // A session would use up its cached values before it sees `setval`.
  `SELECT format('ALTER SEQUENCE %s CACHE 1', seqrelid::regclass) AS sql
    FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE seqcache > 1 AND ${IS_OWNER}`,
  // Rows are restored in the role of a replica, in which triggers and rules marked ALWAYS or REPLICA would fire.
  `SELECT format('ALTER TABLE ONLY %s %s TRIGGER %I', tgrelid::regclass, ${ordinaryMode('tgenabled')}, tgname)
    FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE tgenabled IN ('A', 'R') AND ${IS_OWNER}`,
  `SELECT format('ALTER TABLE %s %s RULE %I', ev_class::regclass, ${ordinaryMode('ev_enabled')}, rulename)
    FROM pg_rewrite JOIN pg_class c ON c.oid = ev_class WHERE ev_enabled IN ('A', 'R') AND ${IS_OWNER}`,
  // No row can be deleted from a published table without a key.
  "SELECT format('DROP PUBLICATION %I', pubname) FROM pg_publication WHERE pg_has_role(pubowner, 'USAGE')",
  `SELECT format('ALTER FOREIGN DATA WRAPPER %I NO HANDLER', fdwname) FROM pg_foreign_data_wrapper
    WHERE fdwhandler <> 0 AND oid IN (SELECT srvfdw FROM pg_foreign_server)`,
  `SELECT format('DROP EXTENSION %I CASCADE', extname) FROM pg_extension WHERE ${IS_LINKING_EXTENSION}`,
]

export async function adjustCopy(query: StoreQuery): Promise<void> {
  const statements = await query<{ sql: string }[]>(ADJUSTMENTS.join(' UNION ALL '))
  // This role keeps event triggers from firing.
  for (const { sql } of statements) await query(`SET LOCAL session_replication_role = replica; ${sql}`)
}
