/** What all databases of a server share. A stored function can change it, whatever the statement that calls it says. */
import pg from 'pg'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import type { SharedObjects } from '../../relay.ts'

/**
 * Prepares the query for the server-wide objects. Call this once for each session. Only `pg_authid` shows a new
 * password, and only a superuser may read it.
 */
export async function prepareSharedObjects(query: StoreQuery, database: string, isSuperuser: boolean): Promise<void> {
  const name = pg.escapeLiteral(database)
  await query(
    `PREPARE petrel_shared AS SELECT 'the role ' || rolname AS name, md5(r::text) AS version FROM ${isSuperuser ? 'pg_authid' : 'pg_roles'} r
    UNION ALL SELECT format('the membership of %s in %s', member::regrole, roleid::regrole), m::text FROM pg_auth_members m
    UNION ALL SELECT 'the database ' || datname, concat(datdba, datconnlimit, datacl) FROM pg_database WHERE datname = ${name}
    UNION ALL SELECT 'the settings of ' || concat_ws(' in ', nullif(setrole, 0)::regrole, datname), md5(setconfig::text)
      FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase WHERE setdatabase = 0 OR datname = ${name}`,
  )
}

export async function readSharedObjects(query: StoreQuery): Promise<SharedObjects> {
  const rows = await query<{ name: string; version: string }[]>('EXECUTE petrel_shared')
  return new Map(rows.map(({ name, version }) => [name, version]))
}
