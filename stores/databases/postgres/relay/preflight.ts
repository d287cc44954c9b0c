/** Names what keeps Petrel from copying a database, before the server fails in less helpful words. */
import { Obstructed } from '../../../contract/obstacle.ts'
import type { StoreQuery } from '../../../contract/service-provider.ts'
import type { DatabaseAddress } from '../../definition.ts'
import { quoted } from '../catalog.ts'
import { Backend } from './backend.ts'

export const IS_LINKING_EXTENSION = "extname IN ('dblink', 'http')"
/** Earlier versions can neither scan a range of pages nor print the body of every SQL function. */
const OLDEST_MAJOR = 14

const HINDRANCES = `SELECT current_user AS role, pg_is_in_recovery() AS "isStandby",
  (SELECT rolsuper OR rolcreatedb FROM pg_roles WHERE rolname = current_user) AS "mayCreate"`
const LINKS = `SELECT srvname AS name FROM pg_foreign_server UNION SELECT extname FROM pg_extension WHERE ${IS_LINKING_EXTENSION} ORDER BY 1`
const HIDING_ROLE =
  'SELECT current_user AS role FROM pg_class WHERE relrowsecurity AND row_security_active(oid) LIMIT 1'

interface Hindrances {
  readonly role: string
  readonly isStandby: boolean
  readonly mayCreate: boolean
}

/**
 * Whether the address is that of a connection pooler. A pooler makes up the process id of its greeting. It would pass
 * the settings of Petrel's sessions on to the suite.
 */
export async function isPooler(account: DatabaseAddress): Promise<boolean> {
  const { user = '', password = '', database } = account
  const backend = new Backend(account)
  try {
    await backend.logInOrThrow(new Map(Object.entries({ user, database })), password)
    return Number(await backend.run('SELECT pg_backend_pid()')) !== backend.processId
  } finally {
    await backend.close()
  }
}

export async function refuseUncopyable(query: StoreQuery, { host, port }: DatabaseAddress): Promise<void> {
  const [{ role, isStandby, mayCreate }] = await query<[Hindrances]>(HINDRANCES)
  if (isStandby) throw new Obstructed('standby', `${host}:${port}`)
  if (!mayCreate)
    throw new Error(`Petrel cannot make a copy as ${role}. As a superuser, run: ALTER ROLE ${quoted(role)} CREATEDB`)
}

/** Names a way for SQL to reach other data than that of its database. */
export async function findLink(query: StoreQuery): Promise<string | undefined> {
  const [link] = await query<{ name: string }[]>(LINKS)
  return link?.name
}

export async function refuseOldServer(query: StoreQuery): Promise<void> {
  const [{ server_version: version }] = await query<[{ server_version: string }]>('SHOW server_version')
  if (Number.parseInt(version) < OLDEST_MAJOR) throw new Obstructed('old server', `PostgreSQL ${OLDEST_MAJOR}`)
}

export async function refuseRowSecurity(query: StoreQuery): Promise<void> {
  const [hiding] = await query<{ role: string }[]>(HIDING_ROLE)
  if (hiding !== undefined) throw new Obstructed('row security', quoted(hiding.role))
}
